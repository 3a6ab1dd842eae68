import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * {@code ./weir bench warm-up}: what a proxy serves in its first seconds, as a share of what it serves later. The work is that of {@link
 * SteadyBench} with few routes: TLS, tokens, a rate limit for each user, and an access log. The load begins when the proxy is ready, and
 * includes its handshakes.
 */
final class WarmUpBench {
    private static final int ROUTES = 20;

    /** Enough to keep each of them far below its limit. */
    private static final int USERS = 2_000;

    private static final int BLOCK = 50_000;
    private static final int BURST = 5_000;
    private static final int MEASURED_SECONDS = 5;
    private static final int TIMEOUT_SECONDS = 120;

    private final Options options;
    private final Report report;
    private final int settleSeconds;
    private Lab lab;
    private UserTokens tokens;
    private long failed;

    /** Shares of the later rate in percent, and the CPU of the first requests as a multiple of that of later ones. */
    private record Start(double firstSecond, double firstFive, double cpu) {}

    WarmUpBench(Options options) {
        this.options = options;
        settleSeconds = options.quick() ? 20 : 60;
        report = new Report(options)
                .about("rounds", 1)
                .about("seconds", settleSeconds)
                .about("java", Runtime.version().feature())
                .about("java options", Lab.JAVA_OPTIONS)
                .about("users", USERS);
    }

    void run() throws IOException, InterruptedException {
        try (Lab own = new Lab(options, "BACKEND", "WARM", "WARM-ADMIN", "COLD", "COLD-ADMIN", "HAPROXY", "HAPROXY-ADMIN")) {
            lab = own;
            prepare();
            try {
                // The first load warms up this JVM.
                measure(haproxy(), settleSeconds / 2, false);
                if (!options.onlyWeir()) {
                    measure(haproxy(), MEASURED_SECONDS, true);
                    measure(node("weir without a warm-up", "COLD", "never"), settleSeconds, true);
                }
                Start warm = measure(node(Subject.WEIR, "WARM", "always"), settleSeconds, true);
                report.target("rate in the first second", warm.firstSecond, -60, "%");
                report.target("rate in the first five seconds", warm.firstFive, -80, "%");
                report.target("CPU of the first " + BLOCK + " requests, against later ones", warm.cpu, 1.5, "x");
                report.target("failed requests", failed, 0, "");
            } finally {
                lab.printWarnings();
            }
        }
        report.writeAndExit("-warm-up");
    }

    private void prepare() throws IOException, InterruptedException {
        tokens = new UserTokens(lab, USERS);
        TestIdentity.write(lab.work);
        lab.word("ROUTES", eachRoute("  - { name: r#, match: { path: /r#/** }, policies: [token, limit], to: backend }"));
        lab.word("MAXCONN", "" + 4 * SteadyLoad.CONNECTIONS);
        Files.writeString(lab.work.resolve("routes.map"), eachRoute("/r#/ backend"));
        lab.nginx("backend", "backend.conf");
    }

    private static String eachRoute(String line) {
        return IntStream.range(0, ROUTES).mapToObj(route -> line.replace("#", "" + route) + "\n").collect(Collectors.joining());
    }

    private Subject haproxy() throws IOException, InterruptedException {
        Subject subject = subject("haproxy", lab.haproxy("haproxy-steady.cfg"), "HAPROXY");
        lab.awaitAnswer(subject);
        return subject;
    }

    private Subject node(String name, String port, String warmUp) throws IOException, InterruptedException {
        lab.setWarmUp(warmUp);
        Process process = lab.weir(port, "weir-steady.yaml", lab.work.resolve("access.log").toString());
        lab.awaitReady(process, port);
        return subject(name, process, port);
    }

    private Subject subject(String name, Process process, String port) {
        return new Subject(name, process, "https://127.0.0.1:" + lab.port(port) + "/r0/a", List.of("Authorization: Bearer " + tokens.text(0)));
    }

    /** Keeps all connections busy, and ends the proxy. */
    private Start measure(Subject subject, int laterSeconds, boolean reported) throws IOException, InterruptedException {
        long inFirstSecond = 0;
        long inFirstFive = 0;
        double cpuAtStart = subject.cpuMicros();
        long begun = System.nanoTime();
        try (SteadyLoad load = new SteadyLoad(URI.create(subject.url()).getPort(), request -> {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            request.writeCharSequence(
                    "GET /r" + random.nextInt(ROUTES) + "/a HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer ", StandardCharsets.US_ASCII);
            tokens.write(random.nextInt(USERS), request);
            request.writeCharSequence("\r\n\r\n", StandardCharsets.US_ASCII);
        })) {
            double firstCpu = 0;
            for (long sent = 0; sent < BLOCK || secondsSince(begun) < laterSeconds; sent += BURST) {
                double offset = secondsSince(begun);
                for (int micros : burst(load)) {
                    double at = offset + micros / 1e6;
                    inFirstSecond += at < 1 ? 1 : 0;
                    inFirstFive += at < 5 ? 1 : 0;
                }
                if (sent + BURST == BLOCK) {
                    firstCpu = (subject.cpuMicros() - cpuAtStart) / BLOCK;
                }
            }
            double cpuBefore = subject.cpuMicros();
            long laterBegun = System.nanoTime();
            long later = 0;
            while (later < BLOCK || secondsSince(laterBegun) < MEASURED_SECONDS) {
                later += burst(load).length;
            }
            double rate = later / secondsSince(laterBegun);
            double laterCpu = (subject.cpuMicros() - cpuBefore) / later;
            Start start = new Start(100 * inFirstSecond / rate, 100 * inFirstFive / 5.0 / rate, firstCpu / laterCpu);
            if (reported) {
                report.row(
                        "name", subject.name(),
                        "first second, %", start.firstSecond,
                        "first five, %", start.firstFive,
                        "later, /s", Math.round(rate),
                        "CPU at first, µs", firstCpu,
                        "CPU later, µs", laterCpu);
            }
            return start;
        } finally {
            lab.end(subject.process());
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    /** Returns when each response came, from the start of the burst. */
    private int[] burst(SteadyLoad load) throws IOException, InterruptedException {
        try {
            SteadyLoad.Round round = load.burst(BURST).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            failed += round.failed();
            return round.micros();
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the requests of a burst were not all answered", e);
        }
    }
}
