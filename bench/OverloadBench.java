import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Failing, slow and overloaded servers behind three nodes, three HAProxy and three nginx instances. The three products
 * run at the same time, each with servers of its own and the same arrivals. The situations are in {@link OverloadRow}.
 */
final class OverloadBench {
    static final List<String> ROWS =
            Stream.concat(StormBench.ROWS.stream().map(StormBench.Row::name), ofThreeNodes()).toList();

    private final Options options;
    private final Report report;
    private final EventLoop serverLoop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
    private final EventLoop clientLoop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();

    /** Three instances of a product, and their servers. */
    private record Balancer(Servers servers, List<Integer> ports) {}

    OverloadBench(Options options) {
        this.options = options;
        this.report = new Report(options).about("java", Runtime.version().feature());
    }

    void run() throws InterruptedException {
        try (Lab lab = new Lab(options, "BACKEND")) {
            lab.word("RATE", "1");
            for (StormBench.Row row : StormBench.ROWS) {
                if (isWanted(row.name())) {
                    new StormBench(lab, report).measure(row);
                }
            }
            if (ofThreeNodes().anyMatch(this::isWanted)) {
                measureThreeNodes(lab);
            }
            report.write("-overload");
        } catch (IOException e) {
            System.err.println("weir bench: " + e.getMessage());
            report.judge(false);
        }
        report.exit();
    }

    private static Stream<String> ofThreeNodes() {
        return Stream.concat(OverloadRow.ALL.stream().map(OverloadRow::name), Stream.of("node"));
    }

    private boolean isWanted(String row) {
        return options.rows().isEmpty() || options.rows().contains(row);
    }

    private void measureThreeNodes(Lab lab) throws IOException, InterruptedException {
        try (Fleet fleet = new Fleet(lab)) {
            fleet.add(3, 120);
            warmUp(lab, fleet);
            for (OverloadRow row : OverloadRow.ALL) {
                if (isWanted(row.name())) {
                    measure(lab, fleet, row);
                }
            }
            if (isWanted("node")) {
                overloadNode(lab, fleet);
            }
        }
    }

    /** Until the request path of the nodes, the servers and the clients is compiled. */
    private void warmUp(Lab lab, Fleet fleet) throws IOException, InterruptedException {
        try (Servers servers = new Servers(serverLoop, List.of(Servers.Kind.taking(1)))) {
            List<Integer> ports = weir(lab, fleet, "warm-up", "", servers);
            for (int perSecond : new int[] {300, 1500}) {
                OpenLoad load = new OpenLoad(clientLoop);
                OverloadRow.even(perSecond).accept(load, ports);
                Thread.sleep(perSecond < 1000 ? 2000 : options.quick() ? 4000 : 12_000);
                load.stop();
            }
        }
    }

    private void measure(Lab lab, Fleet fleet, OverloadRow row) throws IOException, InterruptedException {
        Map<String, Balancer> balancers = new LinkedHashMap<>();
        List<Process> processes = new ArrayList<>();
        Servers own = new Servers(serverLoop, row.servers());
        try {
            balancers.put("weir", new Balancer(own, weir(lab, fleet, row.name(), row.weir(), own)));
        } catch (IOException rejected) {
            System.err.println("weir bench: " + row.name() + ": " + rejected.getMessage());
            own.close();
        }
        List<String> products = options.onlyWeir() ? List.of("weir") : List.of("weir", "haproxy", "nginx");
        for (String product : products.subList(1, products.size())) {
            balancers.put(product, start(lab, product, row, processes));
        }
        int seconds = options.quick() ? Math.min(row.seconds(), 13) : row.seconds();
        Map<String, OverloadRow.Outcome> outcomes = balancers.isEmpty() ? Map.of() : load(row, balancers, seconds);
        processes.forEach(lab::end);
        balancers.values().forEach(balancer -> balancer.servers().close());
        for (OverloadRow.Figure figure : row.figures()) {
            Map<String, Double> results = new LinkedHashMap<>();
            outcomes.forEach((product, outcome) -> results.put(product, figure.value().applyAsDouble(outcome)));
            print(row.name(), figure, products, results);
        }
    }

    private Map<String, OverloadRow.Outcome> load(OverloadRow row, Map<String, Balancer> balancers, int seconds)
            throws InterruptedException {
        Map<String, OpenLoad> loads = new LinkedHashMap<>();
        balancers.forEach((product, balancer) -> {
            loads.put(product, new OpenLoad(clientLoop));
            row.load().accept(loads.get(product), balancer.ports());
        });
        Thread.sleep(OverloadRow.SETTLE_SECONDS * 1000);
        balancers.values().forEach(balancer -> balancer.servers().take());
        Thread.sleep((seconds - OverloadRow.SETTLE_SECONDS) * 1000L);
        Map<String, Servers.Counts> counts = new LinkedHashMap<>();
        balancers.forEach((product, balancer) -> counts.put(product, balancer.servers().take()));
        Map<String, OverloadRow.Outcome> outcomes = new LinkedHashMap<>();
        for (String product : balancers.keySet()) {
            outcomes.put(product, new OverloadRow.Outcome(loads.get(product).stop(), counts.get(product), seconds));
        }
        if (outcomes.containsKey("weir")) {
            System.err.println(row.name() + ": " + timeline(outcomes.get("weir").all()));
        }
        return outcomes;
    }

    /**
     * One node gets three times what it can serve. Compression keeps its capacity low enough for the clients to exceed it, and it is
     * confined to one CPU, so that they do not take its time. That is not undone, so this comes last.
     */
    private void overloadNode(Lab lab, Fleet fleet) throws IOException, InterruptedException {
        Fleet.Node node = fleet.nodes.get(0);
        try (Servers servers = new Servers(serverLoop, List.of(Servers.Kind.taking(0)))) {
            lab.word("SERVERS", servers.addresses().get(0));
            node.apply(lab.conf("weir-overload-node.yaml"));
            OpenLoad.Request usual = new OpenLoad.Request(node.port(), 0, "/text");
            OpenLoad.Request critical = new OpenLoad.Request(node.port(), 0, "/text/critical");
            throughput(usual, 8);
            String status = Files.readString(Path.of("/proc/self/status"));
            double first = Lab.number(status, "Cpus_allowed_list:\\s+(\\d+)");
            double last = Lab.number(status, "Cpus_allowed_list:.*?(\\d+)\\n");
            pin(ProcessHandle.current().pid(), last);
            for (Fleet.Node one : fleet.nodes) {
                pin(one.process.pid(), one.equals(node) ? first : last);
            }
            double capacity = throughput(usual, 6);

            int seconds = options.quick() ? 20 : 35;
            OpenLoad load = new OpenLoad(clientLoop)
                    .arrivals(3 * capacity, random -> random.nextInt(20) == 0 ? critical : usual);
            int unhealthy = 0;
            for (long end = System.nanoTime() + seconds * 1_000_000_000L; System.nanoTime() - end < 0; ) {
                Thread.sleep(1000);
                unhealthy += node.isReady() && fleet.nodes.get(1).seesUp(node) ? 0 : 1;
            }
            OverloadRow.Outcome outcome = new OverloadRow.Outcome(load.stop(), servers.take(), seconds);
            System.err.println("node: " + timeline(outcome.all()));
            for (OverloadRow.Figure figure : OverloadRow.ofNode(capacity, unhealthy, critical)) {
                print("node", figure, List.of("weir"), Map.of("weir", figure.value().applyAsDouble(outcome)));
            }
        }
    }

    private static void pin(long pid, double cpu) throws IOException, InterruptedException {
        Lab.output("taskset", "-apc", Integer.toString((int) cpu), Long.toString(pid));
    }

    /** Responses a second for clients that wait for them, after the first second. */
    private double throughput(OpenLoad.Request request, int seconds) throws InterruptedException {
        OpenLoad load = new OpenLoad(clientLoop).closedLoop(16, request);
        Thread.sleep(seconds * 1000L);
        return load.stop().stream()
                        .filter(result -> result.status() == 200 && result.second() >= 1 && result.second() < seconds)
                        .count()
                / (seconds - 1.0);
    }

    /** Shows how quickly Weir reacts. */
    static String timeline(List<OpenLoad.Result> results) {
        return results.stream()
                .collect(Collectors.groupingBy(result -> (int) result.second(), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(second -> {
                    var served = second.stream().filter(result -> result.status() == 200).toList();
                    return "%d/%d/%.0f".formatted(served.size(), second.size() - served.size(), OverloadRow.millis(served, 95));
                })
                .collect(Collectors.joining(" ", "served/failed/p95 in ms of each second: ", ""));
    }

    private void print(String row, OverloadRow.Figure figure, List<String> products, Map<String, Double> results) {
        boolean holds = results.containsKey("weir") && figure.holds(results.get("weir"));
        boolean judged = !figure.relation().isEmpty();
        report.judge(holds);
        String target = judged ? figure.relation() + " " + ClusterBench.amount(figure.target(), figure.unit()) : "";
        List<Object> cells = new ArrayList<>(List.of("row", row, "measured", figure.what(), "target", target));
        for (String product : products) {
            Double result = results.get(product);
            cells.add(product);
            cells.add(result == null ? "rejected" : result.isNaN() ? "none" : ClusterBench.amount(result, figure.unit()));
        }
        cells.addAll(List.of("status", !judged ? "" : holds ? "holds" : "MISSED"));
        report.row(cells.toArray());
    }

    private static List<Integer> weir(Lab lab, Fleet fleet, String row, String settings, Servers servers)
            throws IOException {
        lab.word("ROW", row);
        lab.word("SETTINGS", settings);
        lab.word("SERVERS", String.join(", ", servers.addresses()));
        fleet.nodes.get(0).apply(lab.conf("weir-overload.yaml"));
        return fleet.nodes.stream().map(Fleet.Node::port).toList();
    }

    private Balancer start(Lab lab, String product, OverloadRow row, List<Process> processes)
            throws IOException, InterruptedException {
        boolean nginx = product.equals("nginx");
        OverloadRow.Settings settings = nginx ? row.nginx() : row.haproxy();
        Servers servers = new Servers(serverLoop, row.servers());
        lab.word("SETTINGS", settings.upstream());
        lab.word(
                "SERVERS",
                servers.addresses().stream()
                        .map(address -> nginx
                                ? "server %s %s;".formatted(address, settings.server())
                                : "server %s %s %s".formatted(address, address, settings.server()))
                        .collect(Collectors.joining("\n")));
        int first = Fleet.freePorts(3);
        List<Integer> ports = List.of(first, first + 1, first + 2);
        for (int port : ports) {
            lab.word("PORT", Integer.toString(port));
            Process process = nginx ? lab.nginx("nginx", "nginx-overload.conf") : lab.haproxy("haproxy-overload.cfg");
            processes.add(process);
            awaitListener(process, port, lab.work.resolve(product + ".out"));
        }
        return new Balancer(servers, ports);
    }

    private static void awaitListener(Process process, int port, Path log) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < 500 && process.isAlive(); attempt++) {
            try {
                new Socket("127.0.0.1", port).close();
                return;
            } catch (IOException notYet) {
                Thread.sleep(20);
            }
        }
        throw new IOException("nothing listens on port " + port + ": " + Files.readString(log));
    }
}
