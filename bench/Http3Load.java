import java.io.IOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The same load over HTTP/3, by ngtcp2's client, and over HTTP/2. That client has one connection, so both get a process for each
 * connection. The listener limits their streams. The client reports no results, so the node's metrics count the responses.
 */
record Http3Load(int adminPort, Path tokenFile) {
    private static final int REQUESTS_EACH = 4000;

    /** The node shows its counts once a second. */
    static final long METRICS_MILLIS = 1100;

    H2Load.Round round(Subject subject, boolean quic) throws IOException, InterruptedException {
        String port = String.valueOf(URI.create(subject.url()).getPort());
        List<String> command = quic
                ? List.of("gtlsclient", "-q", "--exit-on-all-streams-close", "--no-pmtud", "-n" + REQUESTS_EACH, "127.0.0.1", port, subject.url())
                : List.of("h2load", "-m" + H2Load.STREAMS, "-n" + REQUESTS_EACH, subject.url());
        double served = served();
        double before = subject.cpuMicros();
        long begin = System.nanoTime();
        List<Process> clients = new ArrayList<>();
        for (int i = 0; i < H2Load.CONNECTIONS; i++) {
            clients.add(new ProcessBuilder(command).inheritIO().redirectOutput(ProcessBuilder.Redirect.DISCARD).start());
        }
        for (Process client : clients) {
            client.waitFor();
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        double micros = subject.cpuMicros() - before;
        Thread.sleep(METRICS_MILLIS);
        double done = served() - served;
        return new H2Load.Round(done / seconds, micros / done, H2Load.CONNECTIONS * REQUESTS_EACH - (long) done);
    }

    private double served() throws IOException {
        URLConnection metrics = URI.create("http://127.0.0.1:" + adminPort + "/metrics").toURL().openConnection();
        metrics.setRequestProperty("Authorization", "Bearer " + Files.readString(tokenFile).strip());
        return new String(metrics.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("weir_requests_total") && line.contains("\"2xx\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }
}
