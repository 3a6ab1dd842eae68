package io.weir.node.testkit;

import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that behave as one does behind a balancer: a request that a node did not answer goes to the next node. It is lost when
 * no node has answered it, or one with an error.
 */
public final class RetryingClients implements AutoCloseable {
    private static final long PAUSE_NANOS = 100_000_000;

    /** A request that is lost, and what each node made of it. */
    public record Lost(long sentNanos, long endedNanos, String reason) {}

    private final List<Integer> ports;
    private final String path;
    private final ExecutorService clients;
    private final List<Lost> lost = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger answered = new AtomicInteger();
    private volatile boolean stopped;

    /** Each sends about ten requests a second. */
    public RetryingClients(int count, List<Integer> ports, String path) {
        this.ports = List.copyOf(ports);
        this.path = path;
        this.clients = Executors.newFixedThreadPool(count);
        for (int client = 0; client < count; client++) {
            int first = client;
            clients.execute(() -> run(first));
        }
    }

    private void run(int first) {
        int at = first;
        List<String> reasons = new ArrayList<>();
        long sent = System.nanoTime();
        while (!stopped) {
            try (KeepAliveClient client = new KeepAliveClient(ports.get(at % ports.size()))) {
                while (!stopped) {
                    Answer response = client.get(path, "");
                    if (response.status() == 200) {
                        answered.incrementAndGet();
                    } else {
                        lost.add(new Lost(sent, response.receivedNanos(), response.status() + " " + response.body()));
                    }
                    reasons.clear();
                    LockSupport.parkNanos(PAUSE_NANOS);
                    sent = System.nanoTime();
                }
            } catch (IOException e) {
                reasons.add(ports.get(at % ports.size()) + ": " + e);
                at++;
                // A connection that was kept may have ended as the request was sent: each node has a second chance.
                if (reasons.size() == 2 * ports.size()) {
                    lost.add(new Lost(sent, System.nanoTime(), String.join(", ", reasons)));
                    reasons.clear();
                    LockSupport.parkNanos(PAUSE_NANOS);
                    sent = System.nanoTime();
                }
            }
        }
    }

    /** So far. */
    public int answered() {
        return answered.get();
    }

    /** So far. */
    public List<Lost> lost() {
        synchronized (lost) {
            return List.copyOf(lost);
        }
    }

    @Override
    public void close() {
        stopped = true;
        clients.shutdown();
        try {
            if (!clients.awaitTermination(Await.SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError("clients did not stop");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
