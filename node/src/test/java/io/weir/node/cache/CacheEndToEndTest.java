package io.weir.node.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.VersionedOrigin;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import io.weir.policy.api.testkit.Seeds;
import io.weir.protocol.json.DataFormat;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/**
 * Three nodes with one cache, on disk as well. {@code -Dweir.seed=N} chooses the same again.
 */
@Tag("cluster")
class CacheEndToEndTest {
    private static final int NODES = 3;
    private static final int CLIENTS = 300;
    private static final int KEYS_IN_A_ROW = 20;

    /** Up to the value of its length. */
    static final String HEAD = "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nETag: \"e\"\r\nContent-Length: ";

    private static final int ROUNDS = Scale.of(14, 400);

    private static final ObjectMapper JSON = DataFormat.JSON.mapper();
    private static final String DOCUMENT = """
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
    private static EmbeddedCluster cluster;

    /** What the origin of cold keys waits for before it answers. */
    private static volatile CountDownLatch gate = new CountDownLatch(0);

    private static int keys;

    @BeforeAll
    static void start() {
        cold = TestBackend.playing(connection -> {
            while (true) {
                WireMessage request = connection.request();
                gate.await();
                connection.write(response(request.target()));
            }
        });
        versioned = new VersionedOrigin(PurgeRounds.OFTEN, PurgeRounds.ONCE);
        cluster = EmbeddedCluster.start(
                folder, NODES, DOCUMENT.replace("@COLD@", cold.address()).replace("@VERSIONED@", versioned.address()));
    }

    static String response(String path) {
        String body = "of " + path;
        return HEAD + body.length() + "\r\n\r\n" + body;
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
        String path = coldPath();
        try (Crowd crowd = new Crowd(path)) {
            crowd.ask();
            crowd.awaitThatAllWait(NODES);
            gate.countDown();
            crowd.assertServed(_ -> true);
        }
        assertThat(asked(path).size()).isOne();
    }

    @Test
    void theDeathOfTheNodeThatFetchesCostsTheOriginOneRequestMoreAndNobodyAResponse() {
        awaitOneCache();
        String path = coldPath();
        try (Crowd crowd = new Crowd(path)) {
            crowd.ask();
            crowd.awaitThatAllWait(NODES);
            int fetches =
                    Integer.parseInt(asked(path).getFirst().field("X-Node").orElseThrow());
            cluster.node(fetches).kill();
            gate.countDown();
            crowd.assertServed(node -> node != fetches);
            cluster.startAgain(fetches);
        }
        assertThat(asked(path).size()).isBetween(1, 2);
    }

    @Test
    void noNodeGivesWhatWasPurgedOnceTheResponseHasComeThroughKillsAndRestarts() {
        long seed = Seeds.ofCommit();
        assertThat(new PurgeRounds(cluster, versioned, seed).run(ROUNDS))
                .as("-Dweir.seed=" + seed)
                .isEmpty();
    }

    private static void awaitOneCache() {
        cluster.startMissing();
        gate.countDown();
        awaitOneCache(cluster, cold);
    }

    /** Nodes that have just started do not know each other's caches at once: now what one has fetched, the others have from it. */
    static void awaitOneCache(NodeCluster nodes, TestBackend origin) {
        AtomicInteger inARow = new AtomicInteger();
        Await.until(
                () -> "one cache of all nodes",
                () -> (fetchedOnce(nodes, origin) ? inARow.incrementAndGet() : inARow.getAndSet(0)) >= KEYS_IN_A_ROW);
    }

    private static boolean fetchedOnce(NodeCluster nodes, TestBackend origin) {
        String path = "/cold/" + keys++;
        for (int node = 0; node < NODES; node++) {
            try (WireClient client = client(nodes, node)) {
                assertThat(client.get(path).body()).isEqualTo("of " + path);
            }
        }
        return asked(origin, path).size() == 1;
    }

    /** The origin holds its answers back from now on. */
    private static String coldPath() {
        gate = new CountDownLatch(1);
        return "/cold/" + keys++;
    }

    private static List<WireMessage> asked(String path) {
        return asked(cold, path);
    }

    static List<WireMessage> asked(TestBackend origin, String path) {
        return origin.requests().stream()
                .filter(request -> request.target().equals(path))
                .toList();
    }

    private static WireClient client(NodeCluster nodes, int node) {
        return new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), nodes.dataPort(node)));
    }

    /** Many clients of all nodes who want the same. */
    private static final class Crowd implements AutoCloseable {
        private final String path;
        private final List<WireClient> clients = new ArrayList<>();
        private final long waitedBefore = waiting();

        Crowd(String path) {
            this.path = path;
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(client(cluster, i % NODES));
            }
        }

        void ask() {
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
                waiting += JSON.readTree(cluster.get(node, "/v1/cache"))
                        .at("/caches/0/coalesced")
                        .asLong();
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
        }

        @Override
        public void close() {
            clients.forEach(WireClient::close);
        }
    }
}
