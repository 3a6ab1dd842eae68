package io.weir.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.app.EmbeddedCommand;
import io.weir.node.support.Folders;
import io.weir.node.support.Quarantine;
import io.weir.node.testkit.Damage;
import io.weir.node.testkit.DamageTrials;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.TestCli;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damaged disks: a cluster repairs them, and a single node waits for {@code weir recover}. */
@Tag("cluster")
@Tag("slow")
class DamageEndToEndTest {
    private static final int CONSUMERS = 2_000;
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            policies: [{ name: login, authenticate: { any-of: [{ api-key: { header: X-Key } }], failure-limit: off } }]
            routes: [{ name: all, match: { path: /** }, policies: [login], respond: { status: 200 } }]
            consumers: [{ name: first, api-keys: [{ sha256: "%s" }] }]
            alerts: [{ name: disks, when: "storage(*) > 0", to: [] }]
            """;

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private EmbeddedCluster cluster;

    private int requests;
    private int fillers;

    private interface Fault {
        /** Returns the damaged file or table. */
        Path inflict(Path dataDir) throws IOException;
    }

    private static Path flipBitInTable(Path dataDir) throws IOException {
        Path file = DamageTrials.contents(dataDir.resolve("log/tables")).keySet().stream()
                .filter(one -> one.toString().matches(".*/consumers\\.\\d+/.*\\.sst"))
                .max(Comparator.comparingLong(Folders::bytes))
                .orElseThrow();
        Damage.FLIPPED_BIT.inflict(file, (int) Files.size(file) / 3);
        return Objects.requireNonNull(file.getParent());
    }

    private static Path zeroLastBlockOfLog(Path dataDir) throws IOException {
        Path file = dataDir.resolve("log/entries");
        Damage.ZEROED_BLOCK.inflict(file, (int) Files.size(file) - 1);
        return file;
    }

    private static Path emptyLog(Path dataDir) throws IOException {
        return Files.write(dataDir.resolve("log/entries"), new byte[0]);
    }

    @Test
    void threeNodesRepairEachOther() throws IOException {
        try (EmbeddedCluster started = start(3)) {
            List<Fault> faults = List.of(
                    DamageEndToEndTest::flipBitInTable,
                    DamageEndToEndTest::zeroLastBlockOfLog,
                    DamageEndToEndTest::emptyLog);
            for (int node = 0; node < 3; node++) {
                revoke(node);
                started.node(node).terminate();
                Path file = faults.get(node).inflict(data(node));
                if (node == 1) {
                    assertThat(EmbeddedCommand.run(2, "recover", data(node))).contains("it repairs itself");
                }
                started.startAgain(node);
                assertAnswers(node, node + 1);
                assertThat(weir(1, "status"))
                        .containsPattern("node-" + node + " +found damage: " + Pattern.quote(file.toString()) + ".*"
                                + Pattern.quote(data(node) + "/damaged/"));
            }
            assertThat(started.get(0, "/metrics"))
                    .contains("weir_storage_problems{kind=\"kept\"} 1.0", "weir_table_bytes{table=\"consumers\"}");
            Await.until(
                    () -> started.get(0, "/v1/alerts"),
                    () -> started.get(0, "/v1/alerts").contains("\"state\":\"firing\""));
            verifyWhileRunning();
            recoverWithoutAMajority();
        }
    }

    private void verifyWhileRunning() throws IOException {
        for (int node = 0; node < 3; node++) {
            Folders.delete(data(node).resolve("damaged"));
        }
        Await.until(
                () -> cluster.get(0, "/v1/status"),
                () -> cluster.get(0, "/v1/status").contains("\"survivesFailures\":1"));
        Await.until(
                () -> cluster.get(0, "/v1/status"),
                () -> !cluster.get(0, "/v1/status").contains("damage"));
        assertThat(weir(0, "doctor --verify"))
                .containsPattern("node-2 +log +ok")
                .containsPattern("node-0 +comparison +ok .*equals that of node-1, node-2");

        // A node that writes a file anew also removes its damage.
        Await.until(() -> "the usage of " + requests + " requests on disk", () -> storedRequests(0) >= requests);
        Path usage = usageFiles(0).getFirst();
        writeUntilSnapshot(1);
        flipBitInTable(data(2));
        for (Path file : List.of(
                usage,
                data(0).resolve("config/revision-1"),
                data(0).resolve("config/revision-2"),
                data(0).resolve("cores"),
                data(0).resolve("applied-document"),
                data(0).resolve("audit/audit.jsonl"),
                data(1).resolve("log/entries"))) {
            Damage.FLIPPED_BIT.inflict(file, (int) Files.size(file) / 2);
        }
        String found = weir(1, "doctor --verify");
        assertThat(List.of("0 +usage", "0 +configuration", "0 +cores", "0 +audit", "1 +log", "2 +log"))
                .allSatisfy(part -> assertThat(found).containsPattern("node-" + part + " +damaged"));
        // A node that does not reply in time reports neither its damage nor its repair.
        Await.until(() -> cluster.get(0, "/v1/status"), () -> {
            String status = cluster.get(0, "/v1/status");
            return status.contains(data(2) + "/damaged/")
                    && !status.contains("repair")
                    && status.contains("\"survivesFailures\":1")
                    && Files.exists(data(0).resolve("config/revision-1"));
        });
        weir(0, "doctor --verify");
        assertThat(cluster.get(0, "/v1/usage")).contains("\"lost\":0");
        assertAnswers(2, 3);
    }

    private List<Path> usageFiles(int node) {
        try {
            return Folders.list(data(node).resolve("usage")).stream()
                    .filter(file -> file.getFileName().toString().matches("MINUTE-.*\\.usage1"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The name of a file ends in its number of requests. Two versions of it can exist for a moment. */
    private long storedRequests(int node) {
        Map<String, Long> bySegment = new HashMap<>();
        for (Path file : usageFiles(node)) {
            String name = file.getFileName().toString().replace(".usage1", "");
            int dash = name.lastIndexOf('-');
            bySegment.merge(name.substring(0, dash), Long.parseLong(name.substring(dash + 1)), Math::max);
        }
        return bySegment.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The file of the log then stays for more entries than a verification writes. */
    private void writeUntilSnapshot(int node) throws IOException {
        Path file = data(node).resolve("log/entries");
        Object before = Files.getAttribute(file, "fileKey");
        for (int i = 0; before.equals(Files.getAttribute(file, "fileKey")); i++) {
            assertThat(i).as("changes without a snapshot").isLessThan(1_000);
            cluster.send(node, "PUT", "/v1/consumers/filler-" + fillers++, "application/json", "{}");
        }
    }

    /** Until a snapshot names the table's file, the log has all rows itself, and a node starts without that file. */
    private void writeUntilTableIsNeeded(int node) throws IOException {
        writeUntilSnapshot(node);
        Await.until(
                () -> "the file of the table on node " + node,
                () -> cluster.get(node, "/metrics").contains("weir_table_bytes{table=\"consumers\"}"));
        // The first snapshot may have been taken before the file was complete.
        writeUntilSnapshot(node);
        writeUntilSnapshot(node);
    }

    private void recoverWithoutAMajority() throws IOException {
        cluster.node(1).kill();
        cluster.node(2).kill();
        Path table = flipBitInTable(data(2));
        cluster.startUnready(2);
        Await.until(
                () -> cluster.readiness(2), () -> cluster.readiness(2).contains("to admit it again, because " + table));
        Await.until(
                () -> cluster.get(0, "/v1/status"),
                () -> cluster.get(0, "/v1/status").contains("waiting for a majority to admit it"));

        cluster.node(0).kill();
        cluster.node(2).kill();
        List<Path> kept = new Quarantine(data(2)).folders();
        assertThat(EmbeddedCommand.run(0, "recover", data(2), "--from", kept.getLast()))
                .contains("give up their logs", "the table consumers is damaged");
        assertThat(EmbeddedCommand.run(2, "recover", data(2), "--from", kept.getLast()))
                .contains("would undo changes");
        cluster.startAgain(2);
        cluster.startAgain(0);
        assertThat(List.of(status(0, "second"), status(0, key(0)), status(0, key(CONSUMERS - 1))))
                .containsExactly(200, 401, 200);
    }

    @Test
    void aSingleNodeRefusesToStartUntilItIsRecovered() throws IOException {
        try (EmbeddedCluster started = start(1)) {
            revoke(0);
            assertThat(EmbeddedCommand.run(2, "doctor", "--verify", "--data-dir", data(0)))
                    .contains("is in use");
            started.node(0).terminate();
            assertThat(EmbeddedCommand.run(0, "recover", data(0))).contains("intact");

            assertThat(refusedAndRecovered(DamageEndToEndTest::flipBitInTable))
                    .contains("the table consumers is damaged");
            assertThat(status(0, key(0))).isEqualTo(401);
            revoke(1);
            started.node(0).kill();
            assertThat(refusedAndRecovered(DamageEndToEndTest::zeroLastBlockOfLog))
                    .contains("may be lost");
            started.node(0).kill();
            assertThat(refusedAndRecovered(DamageEndToEndTest::emptyLog)).contains("the snapshot of the log is lost");
            assertThat(status(0, key(10))).as("the table is kept").isEqualTo(200);
            revoke(10);
            assertThat(status(0, key(10))).isEqualTo(401);
            started.node(0).kill();
            refusedAndRecovered(dataDir -> {
                Folders.delete(dataDir.resolve("log"));
                Files.delete(dataDir.resolve("log-synced"));
                return dataDir.resolve("log/entries");
            });
        }
    }

    /** Returns the output of the recovery, when the node serves its last revision again. */
    private String refusedAndRecovered(Fault fault) throws IOException {
        Path file = fault.inflict(data(0));
        Map<Path, byte[]> before = DamageTrials.contents(data(0));
        assertThat(EmbeddedCommand.run(1, "doctor", "--verify", "--data-dir", data(0)))
                .containsPattern("log +damaged .*" + Pattern.quote(file.toString()));
        assertThat(DamageTrials.contents(data(0))).containsExactlyEntriesOf(before);

        int logged = cluster.node(0).output().length();
        cluster.startUnready(0);
        assertThat(cluster.node(0).awaitEnd()).isOne();
        assertThat(cluster.node(0).output().substring(logged))
                .contains("the node cannot start: " + file, "weir recover " + data(0));

        String output = EmbeddedCommand.run(0, "recover", data(0));
        assertThat(output)
                .contains("keys and admin tokens valid again", "The old files are in " + data(0).resolve("damaged"));
        cluster.startAgain(0);
        assertThat(List.of(status(0, "first"), status(0, "second"))).containsExactly(401, 200);
        return output;
    }

    /** Its second revision replaces the key {@code first} by {@code second}. */
    private EmbeddedCluster start(int nodes) throws IOException {
        cluster = EmbeddedCluster.start(
                folder,
                nodes,
                DOCUMENT.formatted(Sha256.hex("first")),
                "pekko.cluster.distributed-data.weir.table-memory=20000",
                "pekko.cluster.distributed-data.weir.snapshot-every=16");
        boolean filled = false;
        try {
            // The node writes this file only while its configuration file is the one in force.
            Await.until(
                    () -> "the first configuration is recorded",
                    () -> Files.exists(data(0).resolve("applied-document")));
            cluster.configure(DOCUMENT.formatted(Sha256.hex("second")));
            Files.writeString(
                    folder.resolve("many.csv"),
                    IntStream.range(0, CONSUMERS)
                            .mapToObj(i -> "c-" + i + "," + key(i) + "\n")
                            .collect(Collectors.joining("", "name,api-key\n", "")));
            weir(0, "consumer import many.csv");
            for (int node = 0; node < nodes; node++) {
                writeUntilTableIsNeeded(node);
            }
            filled = true;
            return cluster;
        } finally {
            if (!filled) {
                cluster.close();
            }
        }
    }

    private static String key(int consumer) {
        return "the-key-of-consumer-" + consumer;
    }

    private void revoke(int consumer) {
        weir(0, "revoke consumer c-" + consumer);
    }

    /** @param revoked the number of the first consumers that are */
    private void assertAnswers(int node, int revoked) {
        for (int consumer = 0; consumer < CONSUMERS; consumer += consumer < 5 ? 1 : 23) {
            assertThat(status(node, key(consumer))).as(key(consumer)).isEqualTo(consumer < revoked ? 401 : 200);
        }
    }

    private int status(int node, String key) {
        requests++;
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
            return client.get("/", "X-Key: " + key + "\r\n").status();
        }
    }

    private Path data(int node) {
        return folder.resolve("node-" + node);
    }

    private String weir(int status, String line) {
        return TestCli.run(cluster, folder, folder.resolve("admin-token"), status, line);
    }
}
