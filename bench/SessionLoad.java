import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Clients with session keys, for the processes of one gateway. */
final class SessionLoad {
    /** Of all processes together. With a mean pause of 24 ms, they send 8,000 requests a second if responses are immediate. */
    private static final int CONNECTIONS = 192;

    private static final int MAX_PAUSE_MILLIS = 48;

    private final Lab lab;
    private final List<Integer> ports;
    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** For each port, how many of its keys have been used. */
    private final long[] used;

    record Result(double requests, double perSecond, double longestMillis, long failed) {}

    SessionLoad(Lab lab, List<Integer> ports) {
        this.lab = lab;
        this.ports = ports;
        used = new long[ports.size()];
    }

    Result plain(int seconds) throws IOException, InterruptedException {
        return run("/plain", false, 1, MAX_PAUSE_MILLIS, seconds);
    }

    /** Each request begins a session. */
    Result fresh(int seconds, boolean atFullLoad) throws IOException, InterruptedException {
        return run("/sticky/a", true, 0, atFullLoad ? 0 : MAX_PAUSE_MILLIS, seconds);
    }

    /** Each process gets the first sessions that another has begun. */
    Result known(int sessions, int seconds, boolean atFullLoad) throws IOException, InterruptedException {
        return run("/sticky/a", false, sessions / ports.size(), atFullLoad ? 0 : MAX_PAUSE_MILLIS, seconds);
    }

    Result plainAtFullLoad(int seconds) throws IOException, InterruptedException {
        return run("/plain", false, 1, 0, seconds);
    }

    long sessions() {
        return LongStream.of(used).sum();
    }

    /** Begins sessions until each process has begun its part of that many. */
    Result fill(int sessions) throws IOException, InterruptedException {
        Result sum = new Result(0, 0, 0, 0);
        for (int port = 0; port < used.length; port++) {
            while (used[port] < sessions / used.length) {
                Result one = fresh(2, true);
                sum = new Result(sum.requests + one.requests, one.perSecond, Math.max(sum.longestMillis, one.longestMillis), sum.failed + one.failed);
            }
        }
        return sum;
    }

    private Result run(String path, boolean rising, long range, int pause, int seconds) throws IOException, InterruptedException {
        String script = lab.conf("sessions.lua").toString();
        List<Process> clients = new ArrayList<>();
        for (int i = 0; i < ports.size(); i++) {
            String command = "wrk -t1 -c%d -d%ds --timeout 10s http://127.0.0.1:%d%s -s"
                    .formatted(CONNECTIONS / ports.size(), seconds, ports.get(i), path);
            List<String> words = new ArrayList<>(List.of(command.split(" ")));
            words.addAll(List.of(script, "--", prefix(rising ? i : (i + 1) % ports.size()), rising ? "rising" : "random"));
            words.addAll(List.of("" + (rising ? used[i] : range), "" + pause));
            clients.add(new ProcessBuilder(words).redirectErrorStream(true).start());
        }
        Result sum = new Result(0, 0, 0, 0);
        for (int i = 0; i < ports.size(); i++) {
            String text = new String(clients.get(i).getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (clients.get(i).waitFor() != 0) {
                throw new IOException("wrk has failed: " + text);
            }
            double requests = Lab.number(text, "(\\d+) requests in");
            // Those in flight at the end have begun sessions too.
            used[i] += rising ? (long) requests + CONNECTIONS / ports.size() : 0;
            sum = new Result(
                    sum.requests + requests,
                    sum.perSecond + Lab.number(text, "Requests/sec:\\s+([0-9.]+)"),
                    Math.max(sum.longestMillis, Lab.number(text, "longest (\\d+) us") / 1000),
                    sum.failed + Wrk.errors(text));
        }
        return sum;
    }

    private static String prefix(int process) {
        return "%015d-".formatted(process);
    }

    /** The percentage of new sessions whose first two requests, sent at once to two processes, reach one endpoint. */
    double agreement(int sessions) {
        int agreed = 0;
        for (int i = 0; i < sessions; i++) {
            CompletableFuture<String> one = endpoint(ports.get(i % ports.size()), "twice-" + i);
            CompletableFuture<String> other = endpoint(ports.get((i + 1) % ports.size()), "twice-" + i);
            agreed += one.join().equals(other.join()) ? 1 : 0;
            // Two round robins would otherwise stay in step.
            endpoint(ports.get(i % 5 % ports.size()), "between-" + i).join();
        }
        return 100.0 * agreed / sessions;
    }

    /** The endpoints of so many sessions, each asked for at one of these ports. */
    List<String> endpoints(int sessions, List<Integer> at, int turn) {
        List<String> endpoints = new ArrayList<>();
        for (int i = 0; i < sessions; i++) {
            endpoints.add(endpoint(at.get((i + turn) % at.size()), "watched-" + i).join());
        }
        return endpoints;
    }

    private CompletableFuture<String> endpoint(int port, String key) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/sticky/port"))
                .header("X-Session", key)
                .build();
        return client.sendAsync(request, BodyHandlers.ofString())
                .thenApply(response -> response.statusCode() == 200 ? response.body() : "failed at " + System.nanoTime());
    }
}
