import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The rows of {@link OverloadBench} in which more streams of HTTP/2 than a node can serve ask again as soon as they have a response or a
 * rejection. Each storm begins when the nodes have just started. Their capacity is measured afterwards, with few streams.
 */
final class StormBench {
    static final List<Row> ROWS = List.of(
            new Row("storm", 1, 80, 0),
            new Row("storm-streams", 1, 400, 0),
            new Row("storm-uploads", 1, 80, 32 * 1024),
            new Row("storm-cluster", 3, 80, 0));

    private static final int STREAMS = 100;
    private static final int CALM_CONNECTIONS = 6;
    private static final int CALM_STREAMS = 32;
    private static final int RECOVERY_SECONDS = 2;

    /** @param connections to each node */
    record Row(String name, int nodes, int connections, int bodyBytes) {}

    /** Responses a second. */
    private record Rates(double served, double failed) {}

    private final Lab lab;
    private final Report report;
    private final int stormSeconds;
    private final int measuredSeconds;

    StormBench(Lab lab, Report report) {
        this.lab = lab;
        this.report = report;
        this.stormSeconds = lab.options.quick() ? 20 : 60;
        this.measuredSeconds = lab.options.quick() ? 5 : 10;
    }

    void measure(Row row) throws IOException, InterruptedException {
        lab.reserve("BACKEND", "HAPROXY");
        Process backend = lab.nginx("backend", "backend.conf");
        Rates storm;
        Rates calm;
        try (Fleet fleet = new Fleet(lab, "weir-storm.yaml", "", List.of("access-log.output=off"))) {
            fleet.seeds = fleet.seeds.subList(0, row.nodes());
            fleet.add(row.nodes(), 120);
            List<Integer> ports = fleet.nodes.stream().map(Fleet.Node::port).toList();
            storm = load(row, ports, row.connections(), STREAMS, stormSeconds);
            calm = load(row, ports, CALM_CONNECTIONS / row.nodes(), CALM_STREAMS, RECOVERY_SECONDS);
        }
        String haproxy = "";
        if (row.nodes() == 1 && !lab.options.onlyWeir()) {
            Process process = lab.haproxy("haproxy-storm.cfg");
            Thread.sleep(1000);
            haproxy = ClusterBench.amount(
                    load(row, List.of(lab.port("HAPROXY")), row.connections(), STREAMS, RECOVERY_SECONDS).served(), "/s");
            lab.end(process);
        }
        lab.end(backend);

        print(row, "served", storm.served(), ">= half of the capacity", storm.served() >= calm.served() / 2, haproxy);
        print(row, "rejected", storm.failed(), "", true, "");
        print(row, "capacity", calm.served(), "", true, "");
        print(row, "rejected from 2 s after the storm", calm.failed(), "0", calm.failed() == 0, "");
    }

    private void print(Row row, String what, double perSecond, String target, boolean holds, String haproxy) {
        report.judge(holds);
        report.row(
                "row", row.name(),
                "measured", what,
                "target", target,
                "weir", ClusterBench.amount(perSecond, "/s"),
                "haproxy", haproxy,
                "status", target.isEmpty() ? "" : holds ? "holds" : "MISSED");
    }

    /** The sum over all ports, counted after {@code skippedSeconds}. */
    private Rates load(Row row, List<Integer> ports, int connections, int streams, int skippedSeconds) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "h2load", "-t1", "-c" + connections, "-m" + streams, "--warm-up-time=" + skippedSeconds, "-D" + measuredSeconds,
                "-H", "accept-encoding: gzip"));
        if (row.bodyBytes() > 0) {
            command.addAll(List.of("-d", Files.write(lab.work.resolve("upload"), new byte[row.bodyBytes()]).toString()));
        }
        List<CompletableFuture<String>> outputs = ports.stream()
                .map(port -> CompletableFuture.supplyAsync(() -> h2load(command, port), task -> new Thread(task).start()))
                .toList();
        double served = 0;
        double failed = 0;
        for (CompletableFuture<String> output : outputs) {
            served += Lab.number(output.join(), "(\\d+) 2xx");
            failed += Lab.number(output.join(), "(\\d+) failed");
        }
        return new Rates(served / measuredSeconds, failed / measuredSeconds);
    }

    private static String h2load(List<String> command, int port) {
        List<String> whole = new ArrayList<>(command);
        whole.add("http://127.0.0.1:" + port + "/");
        try {
            return Lab.output(whole.toArray(String[]::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new CompletionException(e);
        }
    }
}
