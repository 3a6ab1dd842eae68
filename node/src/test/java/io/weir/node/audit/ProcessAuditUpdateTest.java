package io.weir.node.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.weir.node.backup.TablePage;
import io.weir.node.log.Row;
import io.weir.node.testkit.ClusterSlot;
import io.weir.node.testkit.PreviousRelease;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.TestCli;
import io.weir.policy.api.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Release 0.4.0 has all audit entries in a set of the log. */
@ExtendWith(ClusterSlot.class)
@Tag("process")
class ProcessAuditUpdateTest {
    private static final String DOCUMENT = "weir: 1\nlisteners: [{ name: public, address: '127.0.0.1:@PORT@' }]";
    private static final String NEW_BACKUP = "{\"head\":{\"format\":2}}\n{\"end\":true}";

    /** Makes the table of consumers large enough for a file. */
    private static final String PADDING = "x".repeat(250);

    @TempDir
    private Path folder;

    @Test
    void entriesMoveToDiskAfterTheLastOldNodeAndAllBackupsRestoreThem() throws Exception {
        String old = PreviousRelease.V0_4_0.classPath();
        List<JsonNode> entries;
        String ofOldNode;
        try (ProcessCluster cluster = ProcessCluster.startRelease(folder.resolve("first"), 2, DOCUMENT, old)) {
            // So that a few entries reach the file.
            cluster.set("pekko.cluster.distributed-data.weir.table-memory=20000");
            cluster.set("pekko.cluster.distributed-data.weir.snapshot-every=16");
            change(cluster, 0, "before");
            cluster.update(0);
            change(cluster, 0, "between");
            // A node lists an entry a moment after a majority has stored it.
            Await.until(
                    () -> "an entry for each change", () -> entries(cluster, 0).size() >= 2 * AuditStore.MIN_BATCH);
            Await.until(
                    () -> "the old node lists all", () -> entries(cluster, 1).equals(entries(cluster, 0)));
            entries = entries(cluster, 1);
            assertThat(entries).hasSizeGreaterThanOrEqualTo(2 * AuditStore.MIN_BATCH);

            assertThat(TestCli.run(cluster, folder, folder.resolve("first/admin-token"), 0, "doctor --verify"))
                    .containsPattern("node-0 +log +ok")
                    .containsPattern("node-1 +all +skipped");
            Await.until(() -> "a table of the old format", () -> cluster.get(0, "/v1/status")
                    .contains("tables without checksums: consumers"));
            ofOldNode = backup(cluster, 1);
            assertThat(backup(cluster, 0)).startsWith("{\"head\":{\"format\":1,");
            assertThat(cluster.post(0, "/v1/restore", NEW_BACKUP, cluster.token())
                            .body())
                    .contains("older-nodes");

            cluster.update(1);
            change(cluster, 1, "after");
            Await.until(() -> "a file on both nodes", () -> hasFile(0) && hasFile(1));
            Await.until(() -> "checksums", () -> !cluster.get(0, "/v1/status").contains("tables without checksums"));
            assertThat(cluster.get(1, "/v1/consumers/before0")).contains(PADDING);
            assertThat(entries(cluster, 0)).containsAll(entries);
            assertThat(entries(cluster, 1)).containsAll(entries);
            assertThat(backup(cluster, 0))
                    .contains(entries.stream()
                            .map(entry -> entry.path("hash").asText())
                            .toList())
                    .doesNotContain(AuditRows.TABLE);
        }
        try (ProcessCluster cluster = ProcessCluster.start(folder.resolve("second"), 1, DOCUMENT)) {
            String rows = asRows(ofOldNode);
            assertThat(cluster.post(0, "/v1/restore/rows", rows, cluster.token())
                            .statusCode())
                    .isEqualTo(200);
            Await.until(() -> "the restored entries", () -> entries(cluster, 0).containsAll(entries));
        }
    }

    private static void change(ProcessCluster cluster, int node, String prefix) {
        for (int i = 0; i < AuditStore.MIN_BATCH; i++) {
            String path = "/v1/consumers/" + prefix + i;
            Await.until(
                    () -> path,
                    () -> cluster.send(
                                            node,
                                            "PUT",
                                            path,
                                            "application/json",
                                            "{\"metadata\": {\"note\": \"" + PADDING + "\"}}")
                                    .statusCode()
                            < 300);
        }
    }

    /** As a node has them in its backup that has returned to 0.4.0 after the move. */
    private static String asRows(String backup) throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<Row> rows = new ArrayList<>();
        for (String line : backup.lines().toList()) {
            JsonNode entry = json.readTree(line).path("entry");
            if (entry.path("set").asText().equals(AuditRows.SET)) {
                rows.addAll(AuditRows.of(
                        entry.path("id").asText(), entry.path("text").asText(), AuditRows.Kind.OTHER));
            }
        }
        return json.writeValueAsString(
                Map.of("rows", new TablePage(AuditRows.TABLE, Row.NONE, Row.NONE, Row.pack(rows))));
    }

    private static String backup(ProcessCluster cluster, int node) {
        return cluster.post(node, "/v1/backup", "", cluster.token()).body();
    }

    private boolean hasFile(int node) {
        File[] files =
                folder.resolve("first/node-" + node + "/log/tables").toFile().listFiles();
        return files != null && Stream.of(files).anyMatch(file -> file.getName().startsWith(AuditRows.TABLE));
    }

    private static List<JsonNode> entries(ProcessCluster cluster, int node) {
        try {
            List<JsonNode> entries = new ArrayList<>();
            new ObjectMapper()
                    .readTree(cluster.get(node, "/v1/audit?limit=1000"))
                    .path("entries")
                    .forEach(entries::add);
            return entries;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
