package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.Turns;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real processes with one cache: what clients see of a slow backend, and of a node that is killed or frozen while it fetches. */
class ProcessCacheSourcesTest {
    private static final int NODES = 3;
    private static final int CLIENTS = 60;
    private static final String HALF = "0123456789abcdef".repeat(16 * 1024); // 256 KiB

    /** A node that is frozen, or has no turn on a busy machine, is not removed meanwhile. */
    private static final String PATIENT = "pekko.cluster.failure-detector.acceptable-heartbeat-pause=20s";

    private static final String DOCUMENT =
            """
            weir: 1
            listeners:
              - { name: public, address: "127.0.0.1:@PORT@" }
            upstreams:
              - { name: origin, endpoints: ["@ORIGIN@"] }
            policies:
              - { name: cache, cache: { memory: 64MiB } }
            routes:
              - { name: all, match: { path: /** }, policies: [cache], to: origin }
            """;

    @TempDir
    private static Path folder;

    private static TestBackend origin;
    private static ProcessCluster cluster;

    /** What the first answer to a path waits for, before it or in the midst of it. */
    private static volatile CountDownLatch gate = new CountDownLatch(0);

    private static int paths;

    @BeforeAll
    static void start() {
        origin = TestBackend.playing(connection -> {
            while (true) {
                WireMessage request = connection.request();
                boolean first = asked(request.target()).size() == 1;
                CountDownLatch waits = gate;
                if (first && request.target().startsWith("/slow")) {
                    waits.await(10, TimeUnit.SECONDS);
                }
                connection.write("HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nETag: \"e\"\r\nContent-Length: "
                        + 2 * HALF.length() + "\r\n\r\n" + HALF);
                if (first && request.target().startsWith("/halting")) {
                    waits.await(60, TimeUnit.SECONDS);
                }
                connection.write(HALF);
            }
        });
        cluster = ProcessCluster.start(folder, NODES, DOCUMENT.replace("@ORIGIN@", origin.address()), PATIENT);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
        origin.close();
    }

    @Test
    void aResponseThatTakesTenSecondsIsMadeOnceForClientsOfAllNodes() {
        awaitOneCache();
        String path = path("/slow");
        try (Turns turns = new Turns()) {
            for (WireClient client : clients(path)) {
                assertThat(client.answer().body()).isEqualTo(HALF + HALF);
                client.close();
            }
            assertAsked(path, 1, turns);
        }
    }

    @ParameterizedTest(name = "kill {0}")
    @ValueSource(strings = {"-KILL", "-STOP"})
    void whoHasReadAPartGoesOnWhenTheNodeThatFetchesIsKilledOrFrozen(String signal) {
        awaitOneCache();
        String path = path("/halting");
        try (Turns turns = new Turns()) {
            List<WireClient> clients = clients(path);
            for (WireClient client : clients) {
                assertThat(client.head().status()).isEqualTo(200);
                assertThat(client.bytes(HALF.length())).isEqualTo(HALF);
            }
            int fetching = Integer.parseInt(asked(path).get(0).field("X-Node").orElseThrow());
            signal(signal, fetching);
            for (int i = 0; i < CLIENTS; i++) {
                if (i % NODES != fetching) {
                    assertThat(clients.get(i).bytes(HALF.length())).isEqualTo(HALF);
                }
                clients.get(i).close();
            }
            assertAsked(path, 2, turns);
            gate.countDown();
            cluster.node(fetching).kill();
            cluster.startAgain(fetching);
        }
    }

    private static void assertAsked(String path, int times, Turns turns) {
        int asked = asked(path).size();
        assertThat(asked == times || !turns.regular())
                .as("the origin was asked " + asked + " times")
                .isTrue();
    }

    private static void signal(String signal, int node) {
        try {
            new ProcessBuilder("kill", signal, Long.toString(cluster.node(node).pid()))
                    .inheritIO()
                    .start()
                    .waitFor();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<WireClient> clients(String path) {
        List<WireClient> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(client(i % NODES)
                    .send("GET " + path + " HTTP/1.1\r\nHost: example.com\r\nX-Node: " + i % NODES + "\r\n\r\n"));
        }
        return clients;
    }

    /** Nodes that have just started do not know each other's caches at once. */
    private static void awaitOneCache() {
        int[] inARow = {0};
        Await.until(() -> "one cache of all nodes", () -> {
            String path = path("/any");
            for (int node = 0; node < NODES; node++) {
                try (WireClient client = client(node)) {
                    assertThat(client.get(path).status()).isEqualTo(200);
                }
            }
            inARow[0] = asked(path).size() == 1 ? inARow[0] + 1 : 0;
            return inARow[0] == 20;
        });
    }

    private static String path(String kind) {
        gate = new CountDownLatch(1);
        return kind + "/" + paths++;
    }

    private static List<WireMessage> asked(String path) {
        return origin.requests().stream()
                .filter(request -> request.target().equals(path))
                .toList();
    }

    private static WireClient client(int node) {
        return new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.dataPort(node)));
    }
}
