package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.protocol.json.DataFormat;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Errors and alerts on three real nodes. */
final class AlertsScenario {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            routes: [{ name: orders, match: { path: /** }, respond: { status: 500, body: broken } }]
            alerts: [{ name: high, when: "errors(orders) >= 3 over 10m", to: { webhook: "file:@HOOK@" } }]
            """;

    void run(NodeCluster cluster, Path folder) throws Exception {
        AtomicBoolean accepting = new AtomicBoolean();
        List<String> accepted = new CopyOnWriteArrayList<>();
        try (TestBackend hook = TestBackend.answering(request -> accepting.get() && accepted.add(request.body())
                ? TestBackend.ok("ok")
                : "HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n")) {
            cluster.configure(DOCUMENT.replace(
                    "@HOOK@",
                    Files.writeString(folder.resolve("hook"), "http://" + hook.address())
                            .toString()));
            assertThat(cluster.tryPut(1, DOCUMENT.replace("@HOOK@", "absent")).body())
                    .contains("alert high: ", "absent");
            for (int node = 0; node < 3; node++) {
                try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
                    client.get("/");
                }
            }
            awaitAlerts(cluster, 0, "status 503");
            ObjectMapper json = DataFormat.JSON.mapper();
            String name = json.readTree(cluster.get(0, "/v1/alerts"))
                    .path("decidedBy")
                    .asString();
            int decider = IntStream.range(0, 3)
                    .filter(node -> cluster.get(node, "/v1/nodes/self").contains('"' + name + '"'))
                    .findFirst()
                    .orElseThrow();
            int other = (decider + 1) % 3;
            JsonNode group = json.readTree(cluster.get(decider, "/v1/errors?route=orders"))
                    .at("/groups/0");
            cluster.post(decider, "/v1/errors/" + group.path("id").asString() + "/resolve", "", cluster.token());

            cluster.node(decider).kill();
            accepting.set(true);

            awaitAlerts(cluster, other, "\"sent\"");
            assertThat(accepted).singleElement().asString().contains("[FIRING] high: 3 errors");
            assertThat(json.readTree(cluster.get(other, "/v1/errors?route=orders&state=resolved"))
                            .at("/groups/0/count")
                            .asInt())
                    .isEqualTo(3);
            assertThat(cluster.post(other, "/v1/alerts/high/test", "", cluster.token())
                            .body())
                    .contains("\"sent\"");
            assertThat(accepted).hasSize(2).last().asString().contains("[TEST] high");
        }
    }

    /** Waits longer than the claim of a node that was killed during an attempt. */
    private static void awaitAlerts(NodeCluster cluster, int node, String text) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(100);
        while (!cluster.get(node, "/v1/alerts").contains(text) && System.nanoTime() - deadline < 0) {
            Thread.sleep(250);
        }
        assertThat(cluster.get(node, "/v1/alerts")).contains(text);
    }
}
