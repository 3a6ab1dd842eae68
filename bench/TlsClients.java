import com.sun.management.UnixOperatingSystemMXBean;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.net.URI;

/** Runs {@link TlsLoad} in one process for all rounds, so that its code is compiled, and measures the other side. */
final class TlsClients implements AutoCloseable {
    private static final int AT_ONCE = 32;
    private static final int MAX_IDLE = 100_000;

    private final Process process;
    private final PrintStream commands;
    private final BufferedReader results;
    private long failures;

    TlsClients(Options options) throws IOException {
        process = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java", "-XX:+UseSerialGC", "-Xmx1g", "-XX:TieredStopAtLevel=1",
                        "-cp", System.getProperty("java.class.path"),
                        "-Dlogback.configurationFile=" + options.root().resolve("bench/conf/quiet.xml"), "TlsLoad")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        commands = new PrintStream(process.getOutputStream(), true);
        results = process.inputReader();
    }

    /** The limit on descriptors, which the JVM has raised as far as it may. */
    static int maxFiles() {
        long limit = ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getMaxFileDescriptorCount();
        return (int) Math.min(limit, 2 * MAX_IDLE);
    }

    /** A node keeps 512 descriptors for files, and an eighth of the rest for backends. */
    static int maxIdle() {
        return Math.min(MAX_IDLE, (maxFiles() - 512) * 7 / 8 / 1000 * 1000);
    }

    /** The subject's CPU time for a connection with one request, in microseconds. */
    double handshakes(Subject subject, boolean resume, int seconds) throws IOException {
        double before = subject.cpuMicros();
        String result = call(resume ? "resumed" : "full", subject, AT_ONCE + " " + seconds);
        double handshakes = Lab.number(result, "handshakes (\\d+)");
        if (resume && Lab.number(result, "resumed (\\d+)") < handshakes - 2 * AT_ONCE) {
            throw new IOException(subject.name() + " does not resume sessions: " + result);
        }
        return (subject.cpuMicros() - before) / handshakes;
    }

    /** The resident memory of a connection that has had one request, in KiB. */
    double idleKib(Subject subject, int count) throws IOException, InterruptedException {
        double before = settledKib(subject);
        hold(subject, count);
        double kib = (settledKib(subject) - before) / count;
        call("close", subject, "0");
        return kib;
    }

    /** Opens connections that have had one request. They stay open until the next call. */
    void hold(Subject subject, int count) throws IOException {
        String result = call("idle", subject, String.valueOf(count));
        if (Lab.number(result, "open (\\d+)") < count) {
            throw new IOException(subject.name() + " does not keep " + count + " idle connections: " + result);
        }
    }

    /** A JVM's garbage is memory that it would have used again. */
    private static double settledKib(Subject subject) throws IOException, InterruptedException {
        if (subject.isWeir()) {
            Lab.output(System.getProperty("java.home") + "/bin/jcmd", String.valueOf(subject.process().pid()), "GC.run");
        }
        return subject.memoryKib();
    }

    private String call(String mode, Subject subject, String arguments) throws IOException {
        commands.println(mode + " " + URI.create(subject.url()).getPort() + " " + arguments);
        String result = results.readLine();
        if (result == null) {
            throw new IOException("the TLS client has ended");
        }
        failures += (long) Lab.number(result, "failures (\\d+)");
        return result;
    }

    long failures() {
        return failures;
    }

    @Override
    public void close() {
        process.destroy();
    }
}
