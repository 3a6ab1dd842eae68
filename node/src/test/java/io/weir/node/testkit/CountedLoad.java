package io.weir.node.testkit;

import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Clients that request paths again and again, and a backend that counts what arrives. */
public final class CountedLoad implements AutoCloseable {
    private final Map<String, Queue<Answer>> arrivals = new ConcurrentHashMap<>();

    private final TestBackend backend;
    private volatile boolean stopped;

    public CountedLoad(InetAddress address) {
        backend = TestBackend.on(address, connection -> {
            while (true) {
                WireMessage request = connection.head();
                long sent = Long.parseLong(request.field("X-Sent").orElseThrow());
                of(request.target()).add(new Answer(sent, System.nanoTime(), 200, Map.of(), ""));
                connection.write(TestBackend.ok("counted"));
            }
        });
    }

    public String backend() {
        return backend.address();
    }

    /**
     * Starts a client, which connects again after a failure.
     *
     * @param headers whole lines
     * @return its responses; a failure has the status 0
     */
    public Queue<Answer> request(InetSocketAddress node, String path, String headers, long pauseMillis) {
        Queue<Answer> responses = new ConcurrentLinkedQueue<>();
        Thread thread = new Thread(() -> {
            while (!stopped) {
                long sent = System.nanoTime();
                try (KeepAliveClient client = new KeepAliveClient(node)) {
                    while (!stopped) {
                        sent = System.nanoTime();
                        Answer response = client.get(path, headers + "X-Sent: " + sent + "\r\n");
                        responses.add(new Answer(
                                sent,
                                response.receivedNanos(),
                                response.status(),
                                Map.of(),
                                response.body().intern()));
                        Await.sleep(pauseMillis);
                    }
                } catch (IOException e) {
                    responses.add(new Answer(sent, System.nanoTime(), 0, Map.of(), e.toString()));
                    Await.sleep(100);
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
        return responses;
    }

    /** What the backend has received for a path, of the requests that were sent and arrived between two times. */
    public Admissions counted(String path, long fromNanos, long toNanos) {
        return new Admissions(of(path).stream()
                .filter(request -> request.sentNanos() >= fromNanos && request.receivedNanos() < toNanos)
                .toList());
    }

    private Queue<Answer> of(String path) {
        return arrivals.computeIfAbsent(path, _ -> new ConcurrentLinkedQueue<>());
    }

    @Override
    public void close() {
        stopped = true;
        backend.close();
    }
}
