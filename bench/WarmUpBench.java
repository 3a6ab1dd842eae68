import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * {@code ./weir bench warm-up}: what a proxy serves in its first seconds, as a share of what it serves later. It has the {@link
 * SteadyWork} with few routes: TLS, tokens, a rate limit for each user, and an access log. The load begins when the proxy is ready, and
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
    private SteadyWork work;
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
            work = new SteadyWork(lab, ROUTES, USERS, 0);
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

    private Subject haproxy() throws IOException, InterruptedException {
        Subject subject = work.subject("haproxy", lab.haproxy("haproxy-steady.cfg"), "HAPROXY");
        lab.awaitAnswer(subject);
        return subject;
    }

    private Subject node(String name, String port, String warmUp) throws IOException, InterruptedException {
        lab.setWarmUp(warmUp);
        Process process = lab.weir(port, "weir-steady.yaml", lab.work.resolve("access.log").toString());
        lab.awaitReady(process, port);
        return work.subject(name, process, port);
    }

    /** Keeps all connections busy, and ends the proxy. */
    private Start measure(Subject subject, int laterSeconds, boolean reported) throws IOException, InterruptedException {
        long inFirstSecond = 0;
        long inFirstFive = 0;
        double cpuAtStart = subject.cpuMicros();
        long begun = System.nanoTime();
        try (SteadyLoad load = work.load(subject)) {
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
