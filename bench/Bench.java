/**
 * {@code ./weir bench}: Weir beside nginx and HAProxy. {@code usage.txt} has the options.
 *
 * <p>{@code cluster} and {@code overload} are different: see {@link ClusterBench} and {@link OverloadBench}.
 *
 * <p>All run at the same time, in front of the same backend; rounds alternate between them, so that whatever else the
 * machine does meets all alike. What counts is CPU (user and system time of all of a proxy's processes, from /proc):
 * requests per second on a machine that also runs the load generator and the backend say less. Only loopback is used. The
 * launcher compiles these files with the libraries of the node, of which the load generator for handshakes is made.
 */
final class Bench {
    private Bench() {}

    public static void main(String[] args) throws Exception {
        Options options = Options.read(args);
        switch (options.kind()) {
            case "websocket" -> new WebSocketBench(options).run();
            case "cache" -> new CacheBench(options).run();
            case "auth" -> new AuthBench(options).run();
            case "policies" -> new PolicyBench(options).run();
            case "protection" -> new ProtectionBench(options).run();
            case "rule-set" -> new RuleSetBench(options).run();
            case "cluster" -> new ClusterBench(options).run();
            case "budget" -> new BudgetBench(options).run();
            case "customers" -> new CustomersBench(options).run();
            case "warm-up" -> new WarmUpBench(options).run();
            case "steady" -> new SteadyBench(options).run();
            case "sessions" -> new SessionBench(options).run();
            case "changes" -> new ChangeBench(options).run();
            case "loops" -> new LoopsBench(options).run();
            case "kubernetes" -> new KubernetesBench(options).run();
            case "overload" -> new OverloadBench(options).run();
            default -> new RequestBench(options).run();
        }
    }
}
