package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The date and the timers belong to a node, and not to its process. */
@Tag("cluster")
class NodeTimeTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            upstreams: [{ name: app, endpoints: ["%s"] }]
            policies: [{ name: monthly, rate-limit: { key: address, quota: { per: month, requests: 2 } } }]
            routes: [{ name: all, match: { path: "/**" }, policies: [monthly], to: app }]
            """;

    @Test
    void responsesRecordsAndQuotasFollowTheDateOfTheNode(@TempDir Path folder) throws IOException {
        try (TestBackend backend = TestBackend.saying("ok");
                EmbeddedCluster cluster = EmbeddedCluster.prepare(folder, 1)) {
            cluster.clock.setTo(Instant.parse("2041-01-31T12:00:00Z"));
            String document = DOCUMENT.formatted(backend.address());
            cluster.writeFiles(document);
            cluster.startAll();
            cluster.put(0, cluster.document(document + "# A change, for the audit log.\n"));

            assertThat(get(cluster).status()).isEqualTo(200);
            assertThat(get(cluster).status()).isEqualTo(200);
            WireMessage denied = get(cluster);
            assertThat(denied.problem()).isEqualTo("quota-exceeded");
            assertThat(denied.field("Date").orElseThrow()).startsWith("Thu, 31 Jan 2041 12:");
            for (String path : new String[] {"/v1/audit", "/v1/logs"}) {
                Await.until(
                        () -> path + " has the date", () -> cluster.get(0, path).contains("2041-01-31T12:"));
            }

            cluster.clock.setTo(Instant.parse("2041-02-01T00:00:01Z"));
            assertThat(get(cluster).status()).isEqualTo(200);
            assertThat(cluster.node(0).terminate()).isZero();
            assertThat(Files.readString(cluster.accessLog(0))).contains("2041-01-31T12:", "2041-02-01T00:");
        }
    }

    private static WireMessage get(EmbeddedCluster cluster) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(0)))) {
            return client.get("/");
        }
    }

    @Test
    void eachNodeListsOnlyItsOwnTimers(@TempDir Path folder) throws IOException {
        try (TestBackend backend = TestBackend.saying("ok");
                EmbeddedCluster cluster = EmbeddedCluster.start(
                        folder, 2, DOCUMENT.formatted(backend.address()), "1:weir.node.role=edge")) {
            Map<String, Integer> nodesByTimer = new HashMap<>();
            for (JsonNode timer : DataFormat.JSON
                    .mapper()
                    .readTree(cluster.get(0, "/v1/diagnostics"))
                    .findPath("periodic")) {
                nodesByTimer.put(
                        timer.path("name").asString(), timer.path("nodes").size());
            }
            // Only core nodes watch edge nodes.
            assertThat(nodesByTimer).containsEntry("pause-detector", 2).containsEntry("edge-nodes", 1);
        }
    }
}
