package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.ClusterSlot;
import io.weir.node.testkit.PreviousRelease;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.RetryingClients;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes are updated one after the other, under load and on their data directories. */
@ExtendWith(ClusterSlot.class)
class ProcessUpdateTest {
    private static final int NODES = 3;
    private static final int SESSIONS = 12;
    private static final String CONFIGURATION =
            """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            upstreams: [{ name: app, endpoints: ["%s", "%s"], sticky: { key: "header:X-Session" } }]
            policies:
              - { name: once, rate-limit: { key: "header:X-Session", rate: 1/d, burst: 1 } }
              - { name: month, rate-limit: { key: "header:X-Session", quota: { requests: 100, per: month } } }
            routes:
              - { name: change, match: { path: /change }, respond: { status: 200, body: "@CHANGE@" } }
              - { name: once, match: { path: /once }, policies: [once], respond: { status: 200 } }
              - { name: quota, match: { path: /quota }, policies: [month], respond: { status: 200 } }
              - { name: app, match: { path: /app }, to: app }
            """;

    @Test
    void aRollingUpdateLosesNoRequestSessionBucketOrChange(@TempDir Path folder) throws Exception {
        String previous = PreviousRelease.last().classPath();
        try (TestBackend a = TestBackend.saying("a");
                TestBackend b = TestBackend.saying("b")) {
            String configuration = CONFIGURATION.formatted(a.address(), b.address());
            try (ProcessCluster cluster = ProcessCluster.startRelease(folder, NODES, configuration, previous);
                    RetryingClients clients = new RetryingClients(
                            2,
                            IntStream.range(0, NODES)
                                    .mapToObj(cluster::dataPort)
                                    .toList(),
                            "/change")) {
                List<String> sessions = endpoints(cluster, 0);
                assertThat(sessions).contains("a", "b");
                // In release 0.2.0, a grant that arrives too late takes the token, so each attempt has a key of its
                // own.
                AtomicInteger spent = new AtomicInteger();
                Await.until(
                        () -> "the only token of a key",
                        () -> get(cluster, 0, "/once", spent.incrementAndGet()).status() == 200);
                Await.until(
                        () -> "a revocation",
                        () -> cluster.post(
                                                        0,
                                                        "/v1/revocations",
                                                        "{\"kind\":\"consumer\",\"value\":\"leaked\"}",
                                                        cluster.token())
                                                .statusCode()
                                        / 100
                                == 2);

                int counted = 0;
                for (int node = 0; node < NODES; node++) {
                    cluster.update(node);
                    change(cluster, (node + 1) % NODES, configuration, "after " + node);
                    assertThat(get(cluster, node, "/quota", 0).status())
                            .as("the quota counts on")
                            .isEqualTo(200);
                    counted++;
                    for (int asked = 0; asked < NODES; asked++) {
                        int through = asked;
                        Await.until(
                                () -> "sessions " + sessions + " at node " + through,
                                () -> endpoints(cluster, through).equals(sessions));
                        assertThat(get(cluster, asked, "/once", spent.get()).status())
                                .isEqualTo(429);
                        Supplier<String> list = () -> cluster.send(through, "GET", "/v1/sessions?upstream=app", "")
                                .body();
                        Await.until(
                                () -> "all sessions in the list of node " + through + ": " + list.get(),
                                () -> list.get().matches("(?s).*\"count\" ?: ?" + SESSIONS + "\\b.*"));
                    }
                    assertThat(cluster.get(node, "/v1/revocations")).contains("leaked");
                }
                assertThat(cluster.get(0, "/v1/limits?policy=month&key=s0"))
                        .containsPattern("\"spent\" ?: ?" + counted + "\\b");
                // Requests that find no owner get 429 as well.
                Await.until(
                        () -> "an unused key is admitted",
                        () -> get(cluster, 0, "/once", spent.incrementAndGet()).status() == 200);
                assertThat(clients.lost()).isEmpty();
                assertThat(clients.answered()).isPositive();
            }
        }
    }

    @Test
    void anEmptyNodeBecomesACoreNodeBesideTheOldRelease(@TempDir Path folder) throws Exception {
        String configuration = CONFIGURATION.formatted("127.0.0.1:1", "127.0.0.1:2");
        try (ProcessCluster cluster =
                ProcessCluster.startRelease(folder, 2, configuration, PreviousRelease.V0_3_0.classPath())) {
            cluster.node(1).terminate();
            Files.move(folder.resolve("node-1"), folder.resolve("lost"));
            cluster.install(1);
            cluster.set("weir.cluster.cores=1");

            cluster.startAgain(1);

            assertThat(cluster.get(1, "/v1/cluster"))
                    .contains("node-0", "node-1")
                    .doesNotContain("edge");
        }
    }

    @Test
    void aCrashDuringTheMoveLosesNothingAndALatecomerAddsItsOwn(@TempDir Path folder) throws Exception {
        String configuration = CONFIGURATION.formatted("127.0.0.1:1", "127.0.0.1:2");
        try (ProcessCluster cluster =
                ProcessCluster.startRelease(folder, NODES, configuration, PreviousRelease.V0_3_0.classPath())) {
            revoke(cluster, 0, "early");
            cluster.node(0).terminate();
            cluster.node(1).terminate();
            revoke(cluster, 2, "late");
            Await.until(() -> "a count", () -> get(cluster, 2, "/quota", 0).status() == 200);
            cluster.node(2).terminate();
            IntStream.range(0, NODES).forEach(cluster::install);

            cluster.startUnready(0);
            cluster.startUnready(1);
            Await.until(
                    () -> "the move begins",
                    () -> (cluster.node(0).output() + cluster.node(1).output()).contains("is moved into the log"));
            for (int node : List.of(0, 1)) {
                cluster.node(node).kill();
            }
            cluster.startUnready(1);
            cluster.startAgain(0);
            cluster.awaitReady(1);
            assertThat(cluster.get(1, "/v1/revocations")).contains("early").doesNotContain("late");
            String moved = configuration.replace("@CHANGE@", "moved");
            Await.until(() -> "a change", () -> cluster.tryPut(1, moved).statusCode() == 200);

            cluster.startAgain(2);
            Await.until(() -> "the latecomer's revocation", () -> cluster.get(0, "/v1/revocations")
                    .contains("late"));
            Await.until(() -> "the latecomer's count", () -> cluster.get(0, "/v1/limits?policy=month&key=s0")
                    .matches("(?s).*\"spent\" ?: ?1\\b.*"));
            assertThat(get(cluster, 2, "/change", 0).body()).isEqualTo("moved");

            assertThat(cluster.delete(0, "/v1/cluster/cut-off/node-2").statusCode())
                    .isEqualTo(409);
            cluster.node(2).terminate();
            Await.until(() -> "it is away", () -> cluster.get(0, "/v1/status").contains("weir delete node node-2"));
            Await.until(
                    () -> "it is deleted",
                    () -> cluster.delete(0, "/v1/cluster/cut-off/node-2").statusCode() == 200);
            Await.until(
                    () -> "it is no voter", () -> !cluster.get(0, "/v1/cluster").contains("node-2"));
        }
    }

    private static void revoke(ProcessCluster cluster, int through, String consumer) {
        String revocation = "{\"kind\":\"consumer\",\"value\":\"" + consumer + "\"}";
        Await.until(
                () -> "all confirm " + consumer,
                () -> cluster.post(through, "/v1/revocations", revocation, cluster.token())
                                .statusCode()
                        == 200);
    }

    private static void change(ProcessCluster cluster, int through, String configuration, String text) {
        Await.until(
                () -> "the change " + text,
                () -> cluster.tryPut(through, configuration.replace("@CHANGE@", text))
                                .statusCode()
                        == 200);
        Await.until(() -> "all have " + text, () -> IntStream.range(0, NODES)
                .allMatch(node -> get(cluster, node, "/change", 0).body().equals(text)));
    }

    private static List<String> endpoints(ProcessCluster cluster, int node) {
        return IntStream.range(0, SESSIONS)
                .mapToObj(session -> get(cluster, node, "/app", session).body())
                .toList();
    }

    private static WireMessage get(ProcessCluster cluster, int node, String path, int session) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
            return client.get(path, "X-Session: s" + session + "\r\n");
        }
    }
}
