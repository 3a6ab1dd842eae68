import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * {@code ./weir bench budget}: what a budget and an idempotency key add to the median request. One client sends 2 KiB to three nodes in
 * turn, and changes between the routes after each 30 requests.
 */
final class BudgetBench {
    private static final List<String> ROUTES = List.of("key", "budget", "once");
    private static final String BODY = "{\"model\":\"m\",\"messages\":[{\"role\":\"user\",\"content\":\"" + "text ".repeat(400) + "\"}]}";
    private static final int TURN = 30;

    private final Options options;
    private long sent;
    private long failed;

    BudgetBench(Options options) {
        this.options = options;
    }

    void run() throws IOException, InterruptedException {
        double[] medians;
        try (Lab lab = new Lab(options, "BACKEND");
                Fleet fleet = new Fleet(lab, "weir-budget.yaml", "", List.of())) {
            lab.nginx("backend", "model.conf");
            fleet.add(Fleet.CORES, 120);
            List<PacedLoad.Connection> connections =
                    fleet.nodes.stream().map(node -> new PacedLoad.Connection(node.port())).toList();
            int count = options.quick() ? 1_500 : 6_000;
            medianMillis(connections, count);
            medians = medianMillis(connections, count);
            lab.printWarnings();
        }
        Report report = new Report(options).about("failed", failed);
        double[] targets = {0, 1, 10};
        boolean met = failed == 0;
        for (int route = 0; route < ROUTES.size(); route++) {
            double added = medians[route] - medians[0];
            report.row("route", ROUTES.get(route), "median, ms", medians[route], "added", added, "target", targets[route]);
            met &= added <= targets[route];
        }
        report.write("-budget");
        System.out.println("failed requests: " + failed);
        System.exit(met ? 0 : 1);
    }

    private double[] medianMillis(List<PacedLoad.Connection> connections, int count) {
        long[][] nanos = new long[ROUTES.size()][count];
        for (int first = 0; first < count; first += TURN) {
            for (int route = 0; route < ROUTES.size(); route++) {
                for (int i = first; i < first + TURN; i++) {
                    byte[] request = request(ROUTES.get(route));
                    long begun = System.nanoTime();
                    failed += connections.get(i % connections.size()).exchange(request) == 200 ? 0 : 1;
                    nanos[route][i] = System.nanoTime() - begun;
                }
            }
        }
        return Arrays.stream(nanos)
                .mapToDouble(times -> Arrays.stream(times).sorted().toArray()[count / 2] / 1e6)
                .toArray();
    }

    private byte[] request(String route) {
        return ("POST /" + route + "/chat/completions HTTP/1.1\r\nHost: bench\r\nX-API-Key: demo-key\r\nIdempotency-Key: request-" + ++sent
                        + "\r\nContent-Type: application/json\r\nContent-Length: " + BODY.length() + "\r\n\r\n" + BODY)
                .getBytes(StandardCharsets.US_ASCII);
    }
}
