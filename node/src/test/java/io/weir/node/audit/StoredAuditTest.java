package io.weir.node.audit;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.backup.TablePage;
import io.weir.node.log.Row;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.PreviousRelease;
import io.weir.node.upgrade.StoredData;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Release 0.4.0 has all audit entries in a set of the log. */
@Tag("cluster")
@NeedsFeature(PORTAL)
class StoredAuditTest {
    private static final String DOCUMENT = "weir: 1\nlisteners: [{ name: public, address: '127.0.0.1:@PORT@' }]";

    @TempDir
    private Path folder;

    @Test
    void theEntriesOf040MoveToDiskAndBackupsRestoreThem() throws Exception {
        List<JsonNode> entries;
        String saved;
        try (StoredData data = StoredData.open(folder.resolve("first"), PreviousRelease.V0_4_0)) {
            NodeCluster cluster = data.cluster;
            // So that a few entries reach the file.
            cluster.set("pekko.cluster.distributed-data.weir.table-memory=20000");
            cluster.set("pekko.cluster.distributed-data.weir.snapshot-every=16");
            cluster.startAll();
            entries = entries(cluster);
            assertThat(entries).hasSize(15);
            saved = backup(cluster);

            change(cluster);

            Await.until(() -> "a file", this::hasFile);
            assertThat(entries(cluster)).containsAll(entries);
            assertThat(backup(cluster))
                    .contains(entries.stream()
                            .map(entry -> entry.path("hash").asString())
                            .toList())
                    .doesNotContain(AuditRows.TABLE);
        }
        try (NodeCluster cluster = EmbeddedCluster.start(folder.resolve("second"), 1, DOCUMENT)) {
            String rows = asRows(saved);
            assertThat(cluster.post(0, "/v1/restore/rows", rows, cluster.token())
                            .statusCode())
                    .isEqualTo(200);
            Await.until(() -> "the restored entries", () -> entries(cluster).containsAll(entries));
        }
    }

    private static void change(NodeCluster cluster) {
        for (int i = 0; i < 2 * AuditStore.MIN_BATCH; i++) {
            assertThat(cluster.send(0, "PUT", "/v1/consumers/later" + i, "application/json", "{}")
                            .statusCode())
                    .isEqualTo(201);
        }
    }

    /** As a node has them in its backup that has returned to 0.4.0 after the move. */
    private static String asRows(String backup) throws IOException {
        ObjectMapper json = DataFormat.JSON.mapper();
        List<Row> rows = new ArrayList<>();
        for (String line : backup.lines().toList()) {
            JsonNode entry = json.readTree(line).path("entry");
            if (entry.path("set").asString().equals(AuditRows.SET)) {
                rows.addAll(AuditRows.of(
                        entry.path("id").asString(), entry.path("text").asString(), AuditRows.Kind.OTHER));
            }
        }
        return json.writeValueAsString(
                Map.of("rows", new TablePage(AuditRows.TABLE, Row.NONE, Row.NONE, Row.pack(rows))));
    }

    private static String backup(NodeCluster cluster) {
        return cluster.post(0, "/v1/backup", "", cluster.token()).body();
    }

    private boolean hasFile() {
        File[] files = folder.resolve("first/node-0/log/tables").toFile().listFiles();
        return files != null && Stream.of(files).anyMatch(file -> file.getName().startsWith(AuditRows.TABLE));
    }

    private static List<JsonNode> entries(NodeCluster cluster) {
        List<JsonNode> entries = new ArrayList<>();
        DataFormat.JSON
                .mapper()
                .readTree(cluster.get(0, "/v1/audit?limit=1000"))
                .path("entries")
                .forEach(entries::add);
        return entries;
    }
}
