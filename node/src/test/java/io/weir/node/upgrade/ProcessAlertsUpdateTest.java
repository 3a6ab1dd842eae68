package io.weir.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.node.support.RecordTexts;
import io.weir.node.testkit.ClusterSlot;
import io.weir.node.testkit.PreviousRelease;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Alerts and error groups on three nodes that are updated from release 0.3.0. */
@ExtendWith(ClusterSlot.class)
class ProcessAlertsUpdateTest {
    private static final int NODES = 3;
    private static final String CONFIGURATION =
            """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            routes:
              - { name: old, match: { path: /old }, respond: { status: 500 } }
              - { name: mixed, match: { path: /mixed }, respond: { status: 500 } }
              - { name: new, match: { path: /new }, respond: { status: 500 } }
            alerts:
              - { name: old, when: "errors(old) >= 1 over 10m", to: { webhook: "file:%1$s" } }
              - { name: mixed, when: "errors(mixed) >= 1 over 10m", to: { webhook: "file:%1$s" } }
              - { name: new, when: "errors(new) >= 1 over 10m", to: { webhook: "file:%1$s" } }
            """;

    @Test
    void sendsEachAlertOnceAndMovesStatesAndNotesIntoTheLog(@TempDir Path folder) throws Exception {
        String previous = PreviousRelease.V0_3_0.classPath();
        List<String> received = new CopyOnWriteArrayList<>();
        try (TestBackend hook = TestBackend.answering(request -> {
                    received.add(json(request.body()).path("alert").asText());
                    return TestBackend.ok("ok");
                });
                ProcessCluster cluster = ProcessCluster.startRelease(
                        folder,
                        NODES,
                        CONFIGURATION.formatted(Files.writeString(folder.resolve("hook"), "http://" + hook.address())),
                        previous)) {
            fire(cluster, "old", 1);
            String group = "/v1/errors/"
                    + json(cluster.get(0, "/v1/errors?route=old"))
                            .at("/groups/0/id")
                            .asText();
            assertThat(post(cluster, 0, group + "/mute", "").statusCode()).isEqualTo(200);

            cluster.update(0);
            cluster.update(1);
            fire(cluster, "mixed", 2);
            HttpResponse<String> rejected = post(cluster, 0, group + "/reopen", "");
            assertThat(rejected.statusCode()).isEqualTo(503);
            assertThat(rejected.body()).contains("updated from release 0.3.0");
            assertThat(post(cluster, 2, group + "/comments", "{\"text\":\"mixed\"}")
                            .statusCode())
                    .isEqualTo(200);

            cluster.update(2);
            fire(cluster, "new", 3);

            restartWithOnlyTheLog(cluster, folder);
            assertThat(sent(cluster)).isEqualTo(3);
            fail(cluster, "old");
            assertThat(post(cluster, 1, group + "/comments", "{\"text\":\"new\"}")
                            .statusCode())
                    .isEqualTo(200);
            JsonNode detail = json(cluster.get(2, group));
            assertThat(detail.at("/group/state").asText()).isEqualTo("muted");
            assertThat(detail.path("activity").findValuesAsText("text")).containsSubsequence("mixed", "new");
            assertThat(received).containsExactly("old", "mixed", "new");
        }
    }

    private static void restartWithOnlyTheLog(ProcessCluster cluster, Path folder) throws IOException {
        for (int node = 0; node < NODES; node++) {
            cluster.node(node).kill();
            Path data = folder.resolve("node-" + node);
            Files.move(data.resolve("errors"), folder.resolve("errors-" + node));
        }
        cluster.startAll();
    }

    private static void fire(ProcessCluster cluster, String route, int total) {
        fail(cluster, route);
        Await.until(() -> route + " is sent: " + cluster.get(0, "/v1/alerts"), () -> sent(cluster) == total);
    }

    private static long sent(ProcessCluster cluster) {
        return json(cluster.get(0, "/v1/alerts")).findValuesAsText("status").stream()
                .filter("sent"::equals)
                .count();
    }

    private static void fail(ProcessCluster cluster, String route) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(0)))) {
            assertThat(client.get("/" + route).status()).isEqualTo(500);
        }
    }

    private static HttpResponse<String> post(ProcessCluster cluster, int node, String path, String body) {
        return cluster.post(node, path, body, cluster.token());
    }

    private static JsonNode json(String text) {
        return RecordTexts.decode(text, JsonNode.class);
    }
}
