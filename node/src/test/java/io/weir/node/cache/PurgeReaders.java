package io.weir.node.cache;

import io.weir.node.cache.PurgePromises.State;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.VersionedOrigin;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Clients of all nodes, all the time, who know what they must not get any more, and that a node that is well does not fail. */
final class PurgeReaders implements AutoCloseable {
    private static final int READERS_OF_A_NODE = Scale.of(1, 2);
    private static final long PAUSE_NANOS = Scale.of(20_000_000, 2_000_000);

    /** An answer that never comes is a failure; one that waits for a machine that stands still is none. */
    private static final int TIMEOUT_MILLIS = Await.MILLIS;

    private final NodeCluster cluster;
    private final VersionedOrigin origin;
    private final PurgePromises promises;
    private final Queue<String> complaints = new ConcurrentLinkedQueue<>();
    private final AtomicLong responses = new AtomicLong();
    private final AtomicLong shared = new AtomicLong();
    private final AtomicLongArray hits;
    private final List<Thread> threads;
    private volatile boolean stopped;

    PurgeReaders(NodeCluster cluster, int nodes, VersionedOrigin origin, PurgePromises promises) {
        this.cluster = cluster;
        this.origin = origin;
        this.promises = promises;
        hits = new AtomicLongArray(nodes);
        threads = IntStream.range(0, READERS_OF_A_NODE * nodes)
                .mapToObj(i -> new Thread(() -> read(i % nodes, new Random(i)), "reader-" + i))
                .toList();
        threads.forEach(Thread::start);
    }

    private void read(int node, Random random) {
        while (!stopped) {
            if (promises.state(node) == State.GONE) {
                Await.briefly();
            } else {
                look(node, random.ints(0, origin.resources()));
            }
        }
    }

    /** Right after a purge, when a mistake would show most likely. */
    void lookAround(Random random) {
        for (int node = 0; node < hits.length(); node++) {
            if (promises.state(node) == State.WELL) {
                look(node, random.ints(4, 0, origin.resources()));
            }
        }
    }

    void lookAtAll() {
        for (int node = 0; node < hits.length(); node++) {
            look(node, IntStream.range(0, origin.resources()));
        }
    }

    /** Reads these resources at one node, over one connection, until something fails. */
    private void look(int node, IntStream resources) {
        State before = promises.state(node);
        try (WireClient client =
                new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.dataPort(node)))) {
            client.socket().setSoTimeout(TIMEOUT_MILLIS);
            PrimitiveIterator.OfInt next = resources.iterator();
            while (!stopped && next.hasNext()) {
                before = promises.state(node);
                look(client, node, next.nextInt());
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (UncheckedIOException | SocketException e) {
            // A node that the others have removed, on a machine that stood still, ends as well.
            boolean well = before == State.WELL && promises.state(node) == State.WELL && cluster.isReady(node);
            if (well) {
                complaints.add("node " + node + " is well, and failed: " + e);
            }
        }
    }

    private void look(WireClient client, int node, int resource) {
        int floor = promises.floor(node, resource);
        String kind = ThreadLocalRandom.current().nextBoolean() ? "a" : "b";
        WireMessage response = client.get(origin.path(resource), "X-Kind: " + kind + "\r\n");
        String status = String.join(", ", response.values("Cache-Status"));
        responses.incrementAndGet();
        hits.addAndGet(node, status.contains("; hit") ? 1 : 0);
        shared.addAndGet(status.contains("peer-") ? 1 : 0);
        String what = "node " + node + ", " + promises.state(node) + ", resource " + resource + ": ";
        if (response.status() != 200) {
            complaints.add(what + response.start() + " " + response.body());
            return;
        }
        try {
            int version = origin.version(resource, response.body());
            if (version < floor) {
                complaints.add(what + "version " + version + " after " + floor + " was purged: " + status);
            }
        } catch (AssertionError | NumberFormatException spoilt) {
            complaints.add(what + spoilt + ": " + status);
        }
    }

    List<String> complaints() {
        return List.copyOf(complaints);
    }

    /** Answers that a node has had in its own store. */
    long hits(int node) {
        return hits.get(node);
    }

    @Override
    public String toString() {
        return responses + " answers, " + hits + " from the nodes' stores, " + shared + " from other nodes";
    }

    @Override
    public void close() {
        stopped = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
