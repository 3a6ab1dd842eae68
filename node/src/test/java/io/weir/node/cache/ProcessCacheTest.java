package io.weir.node.cache;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.weir.node.testkit.ClusterSlot;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.Turns;
import io.weir.node.testkit.VersionedOrigin;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes as real processes with one cache, on disk as well. {@code -Dweir.seed=N} chooses the same again.
 */
@ExtendWith(ClusterSlot.class)
@Tag("process")
class ProcessCacheTest {
    private static final int NODES = 3;
    private static final int CLIENTS = 300;
    private static final int READERS = 30;
    private static final int KEYS_IN_A_ROW = 20;
    /** The first response to a path with this end stops half way. */
    private static final String HALTING = "/halting";

    private static final String HALF = "0123456789abcdef".repeat(16 * 1024);
    private static final int ROUNDS = Scale.of(14, 400);

    /** Nodes do without one that is silent for 3 s. Where a machine stood still for so long that is right, and proves nothing. */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

    /** A machine that is busy must not look like nodes that died. */
    private static final String PATIENT = "pekko.cluster.failure-detector.acceptable-heartbeat-pause=20s";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String DOCUMENT =
            """
            weir: 1
            listeners:
              - { name: public, address: "127.0.0.1:@PORT@" }
            upstreams:
              - { name: cold, endpoints: ["@COLD@"] }
              - { name: versioned, endpoints: ["@VERSIONED@"] }
            policies:
              - { name: cache, cache: { memory: 16MiB, max-entry: 1MiB, disk: { path: cache, size: 64MiB } } }
            routes:
              - { name: cold, match: { path: /cold/** }, policies: [cache], to: cold }
              - { name: versioned, match: { path: /versioned/** }, policies: [cache], to: versioned }
            """;

    @TempDir
    private static Path folder;

    private static TestBackend cold;
    private static VersionedOrigin versioned;
    private static ProcessCluster cluster;

    /** What the origin of cold keys waits for before it answers. */
    private static volatile CountDownLatch gate = new CountDownLatch(0);

    private static int keys;

    @BeforeAll
    static void start() {
        cold = TestBackend.playing(connection -> {
            while (true) {
                WireMessage request = connection.request();
                CountDownLatch held = gate;
                String body = "of " + request.target();
                String response = "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nETag: \"e\"\r\nContent-Length: ";
                if (request.target().endsWith(HALTING)) {
                    connection.write(response + 2 * HALF.length() + "\r\n\r\n" + HALF);
                    if (asked(request.target()).size() == 1) {
                        held.await();
                    }
                    connection.write(HALF);
                } else {
                    held.await();
                    connection.write(response + body.length() + "\r\n\r\n" + body);
                }
            }
        });
        versioned = new VersionedOrigin(PurgeRounds.OFTEN, PurgeRounds.ONCE);
        cluster = ProcessCluster.start(
                folder,
                NODES,
                DOCUMENT.replace("@COLD@", cold.address()).replace("@VERSIONED@", versioned.address()),
                PATIENT);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
        versioned.close();
        cold.close();
    }

    @Test
    void threeHundredClientsOfAllNodesCostTheOriginOneRequestForAColdKey() {
        awaitOneCache();
        int requests;
        boolean stoodStill;
        do {
            String path = coldPath();
            try (Crowd crowd = new Crowd(path)) {
                crowd.ask();
                crowd.awaitThatAllWait(NODES);
                gate.countDown();
                crowd.assertServed(node -> true);
                stoodStill = crowd.took() > PATIENCE_NANOS;
            }
            requests = asked(path).size();
        } while (requests > 1 && stoodStill);
        assertThat(requests).isOne();
    }

    @Test
    void theDeathOfTheNodeThatFetchesCostsTheOriginOneRequestMoreAndNobodyAResponse() {
        awaitOneCache();
        int requests;
        boolean stoodStill;
        do {
            String path = coldPath();
            try (Crowd crowd = new Crowd(path)) {
                crowd.ask();
                crowd.awaitThatAllWait(NODES);
                int fetches =
                        Integer.parseInt(asked(path).get(0).field("X-Node").orElseThrow());
                cluster.node(fetches).kill();
                gate.countDown();
                crowd.assertServed(node -> node != fetches);
                stoodStill = crowd.took() > PATIENCE_NANOS;
                cluster.startAgain(fetches);
            }
            requests = asked(path).size();
        } while (requests > 2 && stoodStill);
        assertThat(requests).isBetween(1, 2);
    }

    @Test
    void clientsThatHaveReadAPartGetTheRestWhenTheNodeThatFetchesIsFrozen() {
        awaitOneCache();
        String path = coldPath() + HALTING;
        try (Turns turns = new Turns();
                Crowd crowd = new Crowd(path, READERS)) {
            crowd.ask();
            for (WireClient client : crowd.clients) {
                assertThat(client.head().status()).isEqualTo(200);
                assertThat(client.bytes(HALF.length()).equals(HALF)).isTrue();
            }
            int fetching = Integer.parseInt(asked(path).get(0).field("X-Node").orElseThrow());
            cluster.signal(fetching, "STOP");
            try {
                for (int i = 0; i < READERS; i++) {
                    if (i % NODES != fetching) {
                        assertThat(crowd.clients.get(i).bytes(HALF.length()).equals(HALF))
                                .isTrue();
                    }
                }
                turns.assertCount(2, asked(path).size());
            } finally {
                cluster.signal(fetching, "CONT");
                gate.countDown();
                cluster.awaitReady(fetching);
            }
        }
    }

    @Test
    void noNodeGivesWhatWasPurgedOnceTheResponseHasComeThroughKillsAndRestarts() {
        long seed = Seeds.ofCommit();
        assertThat(new PurgeRounds(cluster, versioned, seed).run(ROUNDS))
                .as("-Dweir.seed=" + seed)
                .isEmpty();
    }

    /** Nodes that have just started do not know each other's caches at once: now what one has fetched, the others have from it. */
    private static void awaitOneCache() {
        cluster.startMissing();
        AtomicInteger inARow = new AtomicInteger();
        Await.until(
                () -> "one cache of all nodes",
                () -> (fetchedOnce() ? inARow.incrementAndGet() : inARow.getAndSet(0)) >= KEYS_IN_A_ROW);
    }

    private static boolean fetchedOnce() {
        String path = coldPath();
        gate.countDown();
        for (int node = 0; node < NODES; node++) {
            try (WireClient client = client(node)) {
                assertThat(client.get(path).body()).isEqualTo("of " + path);
            }
        }
        return asked(path).size() == 1;
    }

    /** The origin holds its answers back from now on. */
    private static String coldPath() {
        gate = new CountDownLatch(1);
        return "/cold/" + keys++;
    }

    private static List<WireMessage> asked(String path) {
        return cold.requests().stream()
                .filter(request -> request.target().equals(path))
                .toList();
    }

    private static WireClient client(int node) {
        return new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.dataPort(node)));
    }

    /** Many clients of all nodes who want the same. */
    private static final class Crowd implements AutoCloseable {
        private final String path;
        private final List<WireClient> clients = new ArrayList<>();
        private final long waitedBefore = waiting();
        private long askedNanos;
        private long servedNanos;

        Crowd(String path) {
            this(path, CLIENTS);
        }

        Crowd(String path, int count) {
            this.path = path;
            for (int i = 0; i < count; i++) {
                clients.add(client(i % NODES));
            }
        }

        void ask() {
            askedNanos = System.nanoTime();
            for (int i = 0; i < clients.size(); i++) {
                clients.get(i)
                        .send("GET " + path + " HTTP/1.1\r\nHost: example.com\r\nX-Node: " + i % NODES + "\r\n\r\n");
            }
        }

        /** All but the first of each node wait for that one; it waits for another node, or the origin. */
        void awaitThatAllWait(int nodes) {
            Await.until(
                    () -> waiting() - waitedBefore + " clients wait",
                    () -> waiting() - waitedBefore >= CLIENTS - nodes
                            && !asked(path).isEmpty());
        }

        private static long waiting() {
            long waiting = 0;
            for (int node = 0; node < NODES; node++) {
                try {
                    waiting += JSON.readTree(cluster.get(node, "/v1/cache"))
                            .at("/caches/0/coalesced")
                            .asLong();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return waiting;
        }

        void assertServed(IntPredicate nodes) {
            for (int i = 0; i < CLIENTS; i++) {
                if (nodes.test(i % NODES)) {
                    WireMessage response = clients.get(i).answer();
                    assertThat(response.status()).as(response.body()).isEqualTo(200);
                    assertThat(response.body()).isEqualTo("of " + path);
                }
            }
            servedNanos = System.nanoTime();
        }

        long took() {
            return servedNanos - askedNanos;
        }

        @Override
        public void close() {
            clients.forEach(WireClient::close);
        }
    }
}
