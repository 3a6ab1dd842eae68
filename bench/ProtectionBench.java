import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * {@code ./weir bench protection}: what bans, lists, countries and the firewall cost on one node, with the engine's processes. Rounds
 * alternate with a plain route that gets the same request. The load generator is a trusted proxy, which names each client in a header.
 */
final class ProtectionBench {
    private static final int NETWORKS = 1_000_000;
    private static final int CLIENTS = 20_000;
    private static final String BANNED = "198.51.100.7";
    private static final String SATURATED = "saturated";
    private static final int PACED_PER_SECOND = 500;

    /** @param body and {@code clients} are files in the folder of the run */
    private record Row(String name, String route, String body, String clients, boolean denied) {
        static Row get(String name) {
            return new Row(name, name, "-", "clients.txt", false);
        }
    }

    private static final Row WAF_JSON = new Row("waf-json", "waf", "order.json", "clients.txt", false);
    private static final List<Row> ROWS =
            List.of(Row.get("ban"), new Row("banned", "ban", "-", "banned.txt", true), Row.get("list"), Row.get("country"), Row.get("waf"), WAF_JSON);

    static final List<String> NAMES = Stream.concat(ROWS.stream().map(Row::name), Stream.of(SATURATED)).toList();

    private final Options options;
    private final Path database;
    private final Report report;
    private Lab lab;
    private Process node;
    private long unexpected;

    ProtectionBench(Options options) {
        this.options = options;
        database = options.root()
                .resolve(System.getenv().getOrDefault("COUNTRY_DATABASE", "features/geo/src/test/resources/mmdb/GeoLite2-Country-Test.mmdb"));
        report = new Report(options).about("java", Runtime.version().feature()).about("database", database.getFileName());
    }

    void run() throws IOException, InterruptedException {
        List<String> wanted = options.rows().isEmpty() ? NAMES : options.rows();
        try (Lab own = new Lab(options, "BACKEND", "PROTECTION", "PROTECTION-ADMIN")) {
            lab = own;
            start();
            for (Row row : ROWS) {
                if (wanted.contains(row.name())) {
                    measure(row);
                }
            }
            if (wanted.contains(SATURATED)) {
                measureSaturated();
            }
            lab.printWarnings();
        }
        report.target("unexpected responses", unexpected, 0, "");
        report.writeAndExit("-protection");
    }

    private void start() throws IOException, InterruptedException {
        Files.writeString(lab.work.resolve("order.json"), PolicyBench.ORDER);
        Files.writeString(lab.work.resolve("banned.txt"), BANNED);
        Files.write(lab.work.resolve("networks.txt"), IntStream.range(0, NETWORKS).mapToObj(i -> network(i, 0) + "0/24").toList());
        Files.write(lab.work.resolve("clients.txt"), new Random(1).ints(CLIENTS, 0, NETWORKS).mapToObj(i -> network(i, 1) + "9").toList());
        lab.word("ORDER", PolicyBench.ORDER);
        lab.word("DATABASE", database.toString());
        lab.nginx("backend", "backend-policies.conf");
        lab.setting("WEIR_NODE_MAX_LAG", "0");
        node = lab.weir("PROTECTION", "weir-protection.yaml", "off");
        lab.awaitAnswer(new Subject("weir", node, url("plain"), List.of()));
        // Each policy must be in force before it is measured.
        awaitDenial("missing", BANNED);
        awaitDenial("list", network(NETWORKS - 1, 0) + "9");
        awaitDenial("waf?file=../../etc/passwd", "198.51.100.8");
    }

    /** The first three bytes. Every twelfth network is listed, so that they cannot be merged, and clients lie between them. */
    private static String network(int index, int offset) {
        int prefix = (1 << 16) + index * 12 + offset;
        return (prefix >> 16) + "." + (prefix >> 8 & 255) + "." + (prefix & 255) + ".";
    }

    private String url(String route) {
        return "http://127.0.0.1:" + lab.port("PROTECTION") + "/" + route;
    }

    private void awaitDenial(String route, String client) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < 300; attempt++) {
            HttpURLConnection request = (HttpURLConnection) URI.create(url(route)).toURL().openConnection();
            request.setRequestProperty("X-Forwarded-For", client);
            if (request.getResponseCode() == 403) {
                return;
            }
            Thread.sleep(50);
        }
        throw new IOException(url(route) + " does not deny " + client);
    }

    private Subject subject(String route) {
        return new Subject(route, node, url(route), List.of("Host: shop.test", "User-Agent: bench", "Accept: */*", "Content-Type: application/json"));
    }

    private void measure(Row row) throws IOException, InterruptedException {
        PolicyBench.warmUp(subject("plain"), () -> {
            round("plain", row, 1);
            round(row.route(), row, 1);
        });
        List<Double> without = new ArrayList<>();
        List<Wrk.Round> with = new ArrayList<>();
        for (int i = 0; i < options.rounds(); i++) {
            without.add(round("plain", row, options.seconds()).cpuMicros());
            with.add(round(row.route(), row, options.seconds()));
        }
        double micros = Lab.median(with.stream().map(Wrk.Round::cpuMicros).toList());
        double ratio = micros / Lab.median(without);
        System.out.printf("%s: %.2f times the CPU%n", row.name(), ratio);
        report.row(
                "row", row.name(),
                "CPU, µs", micros,
                "plain, µs", Lab.median(without),
                "ratio", ratio,
                "requests/s", Math.round(Lab.median(with.stream().map(Wrk.Round::perSecond).toList())),
                "target", row.denied() ? "< 1" : "",
                "met", row.denied() ? report.judge(ratio < 1) : "");
    }

    private Wrk.Round round(String route, Row row, int seconds) throws IOException, InterruptedException {
        List<String> script = List.of(
                options.root().resolve("bench/conf/policies.lua").toString(),
                row.body().equals("-") ? "-" : lab.work.resolve(row.body()).toString(),
                "X-Forwarded-For",
                lab.work.resolve(route.equals("plain") ? "clients.txt" : row.clients()).toString());
        Wrk.Round round = Wrk.round(subject(route), seconds, script);
        unexpected += Math.abs(round.errors() - (row.denied() && !route.equals("plain") ? round.requests() : 0));
        if (route.equals("waf")) {
            // This request waits behind the queued checks, which must not count for the next round.
            awaitDenial("waf?file=../../etc/passwd", "198.51.100.8");
        }
        return round;
    }

    /** The connections of wrk are many more than the workers, so checks always wait. */
    private void measureSaturated() throws IOException, InterruptedException {
        PolicyBench.warmUp(subject("plain"), () -> round("plain", Row.get("plain"), 1));
        round("waf", WAF_JSON, 1);
        int seconds = options.rounds() * options.seconds();
        measureDelays("idle", () -> Thread.sleep(seconds * 1000L));
        measureDelays(SATURATED, () -> round("waf", WAF_JSON, seconds));
    }

    private void measureDelays(String firewall, PolicyBench.Load meanwhile) throws IOException, InterruptedException {
        PacedLoad load = new PacedLoad();
        for (int i = 0; i < 10; i++) {
            load.client("/plain", "paced", PACED_PER_SECOND / 10.0, () -> lab.port("PROTECTION"));
        }
        meanwhile.run();
        List<PacedLoad.Result> results = load.stop();
        unexpected += results.stream().filter(result -> result.status() != 200).count();
        double[] millis = results.stream().mapToDouble(result -> (result.doneNanos() - result.sentNanos()) / 1e6).sorted().toArray();
        report.row("firewall", firewall, "plain requests", millis.length, "median, ms", millis[millis.length / 2], "p99, ms", millis[millis.length * 99 / 100]);
    }
}
