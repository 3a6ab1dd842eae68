import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code ./weir bench cluster scale}: what a request that an edge node serves costs the core nodes, which get no traffic. That cost bounds
 * what added nodes can serve. Each row has a new cluster, so its result does not depend on the rows before it.
 */
final class ScaleBench {
    private static final double NO_TARGET = Double.POSITIVE_INFINITY;

    private static final List<Row> ALL = List.of(
            new Row("scale", "plain", 2, 1, 0.3),
            new Row("scale", "credit", 2, 6, 0.3),
            new Row("scale", "burst20", 2, 15, 2),
            new Row("scale", "burst5", 2, 15, 2),
            new Row("scale", "minute", 2, 15, 2),
            new Row("scale", "quota", 2, 15, 0.5),
            new Row("scale", "sticky", 2, 12, 0.4),
            new Row("scale9", "burst20", 6, NO_TARGET, NO_TARGET),
            new Row("scale9", "quota", 6, NO_TARGET, NO_TARGET));

    private static final String OWNER_ROW = "scale-owner";

    static final List<String> ROWS = Stream.concat(
                    ALL.stream()
                            .flatMap(row -> Stream.of(row.group, row.name()))
                            .distinct(),
                    Stream.of(OWNER_ROW))
            .toList();

    private static final int CLIENTS = 20_000;

    /** Of all edge nodes together. With a mean pause of 16 ms, they send 8,000 requests a second if responses are immediate. */
    private static final int CONNECTIONS = 128;

    private static final int MAX_PAUSE_MILLIS = 32;

    /** Owners stop their pings 10 s after the last request. */
    private static final int REST_SECONDS = 12;

    private final Options options;
    private final Report report;
    private final Lab lab;
    private int seed;

    /** @param route in {@code weir-scale.yaml} */
    private record Row(String group, String route, int edges, double maxCoreMicros, double maxMedianMillis) {
        String name() {
            return group + "-" + route;
        }

        /** 95 % of what the connections send if each response takes the median's target. */
        double minPerSecond() {
            return 0.95 * CONNECTIONS * 1000 / (MAX_PAUSE_MILLIS / 2.0 + maxMedianMillis);
        }

        String target() {
            return maxCoreMicros == NO_TARGET
                    ? "none"
                    : String.format(
                            Locale.ROOT, "%.0f us, %.1f ms, %.0f/s", maxCoreMicros, maxMedianMillis, minPerSecond());
        }
    }

    /** The delays are the means of those of the edge nodes. */
    private record Load(double requests, double perSecond, double medianMillis, double p99Millis, long failed) {}

    ScaleBench(Options options, Report report, Lab lab) {
        this.options = options;
        this.report = report;
        this.lab = lab;
    }

    void run() throws IOException, InterruptedException {
        List<String> wanted = options.rows();
        if (wanted.isEmpty() || wanted.contains("scale") || wanted.contains(OWNER_ROW)) {
            measureOwner();
        }
        List<Row> rows = ALL.stream()
                .filter(row -> wanted.isEmpty() || wanted.contains(row.group) || wanted.contains(row.name()))
                .toList();
        if (rows.isEmpty()) {
            return;
        }
        lab.reserve("BACKEND", "SECOND");
        lab.nginx("backend-scale", "backend-scale.conf");
        for (Row row : rows) {
            try (Fleet fleet = new Fleet(lab, "weir-scale.yaml", "", List.of())) {
                fleet.add(Fleet.CORES, 120);
                fleet.role = "edge";
                fleet.add(row.edges, 120);
                if (row.route.equals("quota")) {
                    fleet.importConsumers(CLIENTS);
                }
                measure(row, fleet);
            } catch (IOException e) {
                System.err.println("weir bench: " + e.getMessage());
                report.row("row", row.name(), "the cluster runs to the end", report.judge(false));
            }
            lab.printWarnings();
        }
    }

    /** The tests use the same simulation. It is compiled here, so that it measures the classes of any distribution. */
    private void measureOwner() throws IOException, InterruptedException {
        Path source = options.root().resolve("features/limits/src/test/java/io/weir/node/limits/OwnerLoad.java");
        String classes = lab.work.resolve("owner-load").toString();
        String classPath = classes + ":" + options.home().resolve("lib") + "/*";
        Lab.output(Lab.tool("javac"), "-nowarn", "-proc:none", "-d", classes, "-cp", classPath, source.toString());
        List<String> command = new ArrayList<>(List.of(
                Lab.tool("java"),
                "-XX:+UseSerialGC",
                "-Xmx1g",
                "-Xmn200m",
                "-cp",
                classPath,
                "io.weir.node.limits.OwnerLoad"));
        command.addAll(options.quick() ? List.of("5", "200") : List.of("5", "20", "50", "200"));
        for (String line :
                Lab.output(command.toArray(String[]::new)).lines().skip(1).toList()) {
            String[] cells = line.split("  +");
            double ratio = Double.parseDouble(cells[5]);
            report.row(
                    "row", OWNER_ROW,
                    "limit", cells[0],
                    "nodes", Integer.parseInt(cells[1]),
                    "on credit", cells[2],
                    "allocated bytes", Integer.parseInt(cells[3]),
                    "with edge nodes, us", Double.parseDouble(cells[4]),
                    "against 5", ratio,
                    "alone, us", Double.parseDouble(cells[6]),
                    "alone against 5", Double.parseDouble(cells[7]),
                    "target", "1.5",
                    "met", report.judge(ratio <= 1.5));
        }
    }

    private void measure(Row row, Fleet fleet) throws IOException, InterruptedException {
        List<Fleet.Node> cores = fleet.nodes.subList(0, Fleet.CORES);
        List<Fleet.Node> edges = fleet.nodes.subList(Fleet.CORES, fleet.nodes.size());
        int warmUpSeconds = options.quick() ? 15 : 45;
        int seconds = options.quick() ? 5 : 20;
        messagesSent(fleet); // the first call loads classes
        double idleBefore = idleMillis(cores);
        if (options.recordsFlight()) {
            record(fleet.leader(), row.name() + "-core", warmUpSeconds, seconds);
            record(edges.get(0), row.name() + "-edge", warmUpSeconds, seconds);
        }
        long failedBefore = load(edges, row, warmUpSeconds).failed;

        // Requests for the metrics are outside of the time in which CPU counts.
        Map<String, Double> messagesBefore = messagesSent(fleet);
        ThreadTimes coresBefore = ThreadTimes.ofNodes(cores);
        ThreadTimes edgesBefore = ThreadTimes.ofNodes(edges);
        Load load = load(edges, row, seconds);
        ThreadTimes coresAfter = ThreadTimes.ofNodes(cores);
        ThreadTimes edgesAfter = ThreadTimes.ofNodes(edges);
        Map<String, Double> sent = messagesSent(fleet);
        sent.replaceAll((type, count) -> (count - messagesBefore.getOrDefault(type, 0.0)) / seconds);
        double messages =
                seconds * sent.values().stream().mapToDouble(count -> count).sum();
        printParts(row.name() + ": messages a second", sent);
        printParts(row.name() + ": core nodes, ms/s by thread", coresAfter.byPoolSince(coresBefore));
        printParts(row.name() + ": edge nodes, ms/s by thread", edgesAfter.byPoolSince(edgesBefore));

        // Cold code raises the first figure, and work that the load has left raises the second. The lower one does not
        // flatter the result.
        Thread.sleep(REST_SECONDS * 1000);
        double idleMillis = Math.min(idleBefore, idleMillis(cores));
        double coreMillis = coresAfter.since(coresBefore);
        double coreMicros = Math.max(0, coreMillis - idleMillis) * 1000 / load.perSecond;
        boolean met = coreMicros <= row.maxCoreMicros
                && load.medianMillis <= row.maxMedianMillis
                && load.perSecond >= row.minPerSecond()
                && load.failed == 0;
        report.row(
                "row", row.name(),
                "edge, us", edgesAfter.since(edgesBefore) * 1000 / load.perSecond,
                "core, us", coreMicros,
                "core, ms/s", Math.round(coreMillis),
                "idle, ms/s", Math.round(idleMillis),
                "messages per 1,000", Math.round(1000 * messages / load.requests),
                "reached, /s", Math.round(load.perSecond),
                "median, ms", load.medianMillis,
                "p99, ms", load.p99Millis,
                "not 200", load.failed,
                "in the warm-up", failedBefore,
                "target", row.target(),
                "met", report.judge(met));
    }

    private double idleMillis(List<Fleet.Node> cores) throws IOException, InterruptedException {
        ThreadTimes before = ThreadTimes.ofNodes(cores);
        Thread.sleep(options.quick() ? 2000 : 5000);
        return ThreadTimes.ofNodes(cores).since(before);
    }

    private static Map<String, Double> messagesSent(Fleet fleet) throws IOException {
        Map<String, Double> byType = new HashMap<>();
        for (Fleet.Node node : fleet.nodes) {
            node.addMessagesSent(byType);
        }
        return byType;
    }

    /** One wrk for each edge node. */
    private Load load(List<Fleet.Node> edges, Row row, int seconds) throws IOException, InterruptedException {
        String script = lab.conf("scale.lua").toString();
        List<Process> clients = new ArrayList<>();
        for (int i = 0; i < edges.size(); i++) {
            int connections = (CONNECTIONS + i) / edges.size();
            String url = "http://127.0.0.1:" + edges.get(i).port() + "/" + row.route;
            clients.add(new ProcessBuilder(
                            "wrk",
                            "-t1",
                            "-c" + connections,
                            "-d" + seconds + "s",
                            "--timeout",
                            "10s",
                            "-s",
                            script,
                            url,
                            "--",
                            "" + ++seed,
                            "" + CLIENTS,
                            "" + MAX_PAUSE_MILLIS)
                    .redirectErrorStream(true)
                    .start());
        }
        List<String> outputs = new ArrayList<>();
        for (Process client : clients) {
            outputs.add(new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            if (client.waitFor() != 0) {
                throw new IOException("wrk has failed: " + outputs);
            }
        }
        return new Load(
                sum(outputs, "(\\d+) requests in"),
                sum(outputs, "Requests/sec:\\s+([0-9.]+)"),
                sum(outputs, "median (\\d+) us") / 1000 / edges.size(),
                sum(outputs, "p99 (\\d+) us") / 1000 / edges.size(),
                outputs.stream().mapToLong(Wrk::errors).sum());
    }

    private static double sum(List<String> outputs, String pattern) {
        return outputs.stream().mapToDouble(text -> Lab.number(text, pattern)).sum();
    }

    /** The recorder starts before the warm-up, because its start discards compiled code. */
    private void record(Fleet.Node node, String name, int delaySeconds, int seconds)
            throws IOException, InterruptedException {
        Path file = Files.createDirectories(options.root().resolve("bench/results/tmp"))
                .resolve(name + ".jfr");
        Lab.output(
                Lab.tool("jcmd"),
                "" + node.process.pid(),
                "JFR.start",
                "settings=profile",
                "delay=" + (delaySeconds + 1) + "s",
                "duration=" + seconds + "s",
                "filename=" + file);
        System.err.println(name + ": recording to " + file);
    }

    private static void printParts(String what, Map<String, Double> parts) {
        System.err.println(parts.entrySet().stream()
                .filter(part -> part.getValue() >= 1)
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .map(part -> part.getKey() + " " + Math.round(part.getValue()))
                .collect(Collectors.joining(", ", what + ": ", "")));
    }
}
