import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * {@code ./weir bench steady}: the delays of one node and of HAProxy under the same ordinary work. Both have many routes, TLS, tokens of
 * many users, a rate limit for each user, an access log, idle connections, and a change of a route every 10 s. They take turns, and get
 * the same rate: half of the lower capacity.
 */
final class SteadyBench {
    private static final int TURNS = 4;
    private static final int CHANGE_SECONDS = 10;
    private static final int BURST = 5_000;
    private static final int MAX_BACKLOG_SECONDS = 300;

    /** Of CPU time in a second. */
    private static final int QUIET_MICROS = 50_000;

    private final Options options;
    private final int routes;
    private final int users;
    private final int idleConnections;
    private final int turnSeconds;
    private final Report report;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(Lab.trustingAnybody()).build();

    private Lab lab;
    private SteadyWork work;
    private Stops stops;
    private int changes;
    private int rejectedChanges;
    private long failed;

    /** A proxy with its load, and what was measured. */
    private final class Proxy implements AutoCloseable {
        final Subject subject;
        final SteadyLoad load;
        final TlsClients idleClients;
        final List<int[]> delays = new ArrayList<>();
        double capacity;
        double cpuMicros;

        Proxy(Subject subject) throws IOException, InterruptedException {
            this.subject = subject;
            requireRejection(subject);
            idleClients = new TlsClients(options);
            load = work.load(subject);
        }

        @Override
        public void close() {
            load.close();
            idleClients.close();
        }
    }

    SteadyBench(Options options) {
        this.options = options;
        int share = options.quick() ? 10 : 1;
        routes = 20_000 / share;
        users = 100_000 / share;
        idleConnections = Math.min(10_000 / share, TlsClients.maxIdle());
        turnSeconds = options.quick() ? CHANGE_SECONDS : 3 * CHANGE_SECONDS;
        report = new Report(options)
                .about("rounds", TURNS)
                .about("seconds", turnSeconds)
                .about("java", Runtime.version().feature())
                .about("java options", Lab.JAVA_OPTIONS)
                .about("routes", routes)
                .about("users", users)
                .about("idle connections", idleConnections);
    }

    void run() throws IOException, InterruptedException {
        try (Lab own = new Lab(options, "BACKEND", "STEADY", "STEADY-ADMIN", "HAPROXY", "HAPROXY-ADMIN")) {
            lab = own;
            work = new SteadyWork(lab, routes, users, idleConnections);
            try {
                measure();
            } finally {
                lab.printWarnings();
            }
        }
        report.writeAndExit("-steady");
    }

    private void measure() throws IOException, InterruptedException {
        Subject node = startNode();
        double capacity;
        try (Proxy weir = new Proxy(node);
                Proxy haproxy = new Proxy(started("haproxy", lab.haproxy("haproxy-steady.cfg"), "HAPROXY"))) {
            for (Proxy proxy : List.of(weir, haproxy)) {
                awaitQuiet(node);
                proxy.idleClients.hold(proxy.subject, idleConnections);
                saturate(proxy, proxy == weir ? 2 * turnSeconds : 1); // only the JVM needs to warm up
                proxy.capacity = saturate(proxy, CHANGE_SECONDS);
                System.out.printf("%s: at most %.0f requests a second%n", proxy.subject.name(), proxy.capacity);
            }
            capacity = weir.capacity;
            compare(weir, haproxy, Math.min(weir.capacity, haproxy.capacity) / 2);
        }
        lab.end(node.process());
        restart("always", "after a warm-up", capacity / 2, 250);
        report.target("failed requests", failed, 0, "");
        report.target("rejected changes", rejectedChanges, 0, "");
        failed = 0;
        restart("never", "without a warm-up", capacity / 2, 1000);
        report.row("rejected or failed without a warm-up", failed);
    }

    private void restart(String warmUp, String label, double perSecond, double targetMillis) throws IOException, InterruptedException {
        lab.setWarmUp(warmUp);
        Subject node = startNode();
        try (SteadyLoad load = work.load(node)) {
            int[] delays = await(load.arrivals(perSecond, turnSeconds));
            report.target("p99 in the first " + turnSeconds + " s at half of its capacity, " + label, millis(delays, 0.99), targetMillis, "ms");
        }
        lab.end(node.process());
    }

    private void compare(Proxy weir, Proxy haproxy, double perSecond) throws IOException, InterruptedException {
        report.about("requests a second", Math.round(perSecond));
        DoubleSummaryStatistics stopped = new DoubleSummaryStatistics();
        for (int turn = 0; turn < TURNS; turn++) {
            System.out.println("turn " + (turn + 1) + " of " + TURNS);
            stops.take();
            takeTurn(weir, perSecond);
            stopped.combine(stops.take());
            awaitQuiet(weir.subject);
            takeTurn(haproxy, perSecond);
        }
        double ratio = summarize(weir) / summarize(haproxy);
        report.row("stops of all loops", stopped.getCount(), "mean, ms", stopped.getAverage(), "time stopped, %", stopped.getSum() / (10 * TURNS * turnSeconds));
        report.target("p99.9 against HAProxy's", ratio, 2, "x");
        report.target("longest stop of all loops", Math.max(0, stopped.getMax()), 40, "ms");
    }

    private Subject startNode() throws IOException, InterruptedException {
        stops = new Stops(lab.work.resolve("safepoints.log"));
        String accessLog = lab.work.resolve("access.log").toString();
        Process node = lab.weir("STEADY", "weir-steady.yaml", accessLog, stops.javaOptions());
        lab.awaitReady(node, "STEADY");
        return started(Subject.WEIR, node, "STEADY");
    }

    private Subject started(String name, Process process, String port) throws IOException, InterruptedException {
        Subject subject = work.subject(name, process, port);
        lab.awaitAnswer(subject);
        return subject;
    }

    /** Otherwise the proxy would do less than the other. */
    private void requireRejection(Subject subject) throws IOException, InterruptedException {
        String other = work.tokens.text(1);
        String forged = work.tokens.text(0).replaceFirst("[^.]*$", other.substring(other.lastIndexOf('.') + 1));
        HttpRequest request = HttpRequest.newBuilder(URI.create(subject.url())).header("Authorization", "Bearer " + forged).build();
        int status = client.send(request, BodyHandlers.discarding()).statusCode();
        if (status != 401) {
            throw new IOException(subject.name() + " responds to a wrong signature with " + status + " (expected 401)");
        }
    }

    /** Keeps all connections busy, and returns the requests a second. */
    private double saturate(Proxy proxy, int seconds) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        long requests = 0;
        while (System.nanoTime() - begun < seconds * 1e9) {
            requests += await(proxy.load.burst(BURST)).length;
        }
        return requests * 1e9 / (System.nanoTime() - begun);
    }

    private void takeTurn(Proxy proxy, double perSecond) throws IOException, InterruptedException {
        double before = proxy.subject.cpuMicros();
        double stolenBefore = Subject.stolenMicros();
        long begun = System.nanoTime();
        CompletableFuture<SteadyLoad.Round> round = proxy.load.arrivals(perSecond, turnSeconds);
        for (int second = CHANGE_SECONDS / 2; second < turnSeconds; second += CHANGE_SECONDS) {
            TimeUnit.NANOSECONDS.sleep(begun + TimeUnit.SECONDS.toNanos(second) - System.nanoTime());
            addRoute(proxy.subject, "added-" + ++changes);
        }
        int[] delays = await(round);
        proxy.cpuMicros += proxy.subject.cpuMicros() - before;
        proxy.delays.add(delays);
        report.row(
                "turn of", proxy.subject.name(),
                "p99, ms", millis(delays, 0.99),
                "p99.9, ms", millis(delays, 0.999),
                "CPU stolen by the host, ms", Math.round((Subject.stolenMicros() - stolenBefore) / 1e3));
    }

    /** After its load, a node still compiles and writes. That must not delay HAProxy. */
    private static void awaitQuiet(Subject node) throws IOException, InterruptedException {
        for (int second = 0; second < MAX_BACKLOG_SECONDS; second++) {
            double before = node.cpuMicros();
            Thread.sleep(1000);
            if (node.cpuMicros() - before < QUIET_MICROS) {
                return;
            }
        }
        throw new IOException("the node stays busy without load");
    }

    /** HAProxy gets an entry of its map, since a reload would close its idle connections. */
    private void addRoute(Subject subject, String name) throws IOException, InterruptedException {
        String refusal;
        if (subject.isWeir()) {
            HttpResponse<String> response = client.send(work.newRoute("STEADY", name), BodyHandlers.ofString());
            refusal = response.statusCode() < 300 ? "" : response.statusCode() + " " + response.body();
        } else {
            try (Socket admin = new Socket("127.0.0.1", lab.port("HAPROXY-ADMIN"))) {
                admin.getOutputStream().write(("add map " + lab.work.resolve("routes.map") + " /" + name + "/ backend\n").getBytes(StandardCharsets.UTF_8));
                refusal = new String(admin.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            }
        }
        if (!refusal.isEmpty()) {
            rejectedChanges++;
            System.out.println(subject.name() + " rejects a new route: " + refusal);
        }
    }

    /** Returns the delays, sorted. */
    private int[] await(CompletableFuture<SteadyLoad.Round> started) throws IOException, InterruptedException {
        try {
            SteadyLoad.Round round = started.get(MAX_BACKLOG_SECONDS, TimeUnit.SECONDS);
            failed += round.failed();
            Arrays.sort(round.micros());
            return round.micros();
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the requests of a round were not all answered", e);
        }
    }

    /** Returns the p99.9. */
    private double summarize(Proxy proxy) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/proc/" + proxy.subject.process().pid() + "/fd"))) {
            if (files.count() < idleConnections) {
                throw new IOException(proxy.subject.name() + " has closed idle connections");
            }
        }
        int[] delays = proxy.delays.stream().flatMapToInt(Arrays::stream).sorted().toArray();
        report.row(
                "name", proxy.subject.name(),
                "capacity, /s", Math.round(proxy.capacity),
                "CPU, µs", proxy.cpuMicros / delays.length,
                "p50, ms", millis(delays, 0.5),
                "p99, ms", millis(delays, 0.99),
                "p99.9, ms", millis(delays, 0.999),
                "longest, ms", delays[delays.length - 1] / 1e3);
        return millis(delays, 0.999);
    }

    private static double millis(int[] sortedMicros, double share) {
        return sortedMicros[(int) (sortedMicros.length * share)] / 1e3;
    }
}
