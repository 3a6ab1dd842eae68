package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Answer;
import io.weir.node.testkit.BetweenMembers;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A core node that has served through a cut goes on while it joins again. */
@Tag("cluster")
@Tag("slow")
class ReturnEndToEndTest {
    private static final String STORED = "a-key-of-a-stored-consumer";
    private static final String LEAKED = "a-key-that-has-leaked";

    /** It has no failure limit, which responds to an unknown key with 429 while its owner is missing. */
    private static final String DOCUMENT = """
            weir: 1
            consumers: [ { name: rotated, api-keys: [ { sha256: "@HASH@" } ] } ]
            listeners: [ { name: public, address: "127.0.0.1:@PORT@" } ]

            policies:
              - { name: of-revision, authorize: { groups: ["@TEXT@"] } }
              - { name: signed-in, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }], failure-limit: off } }
              - { name: rate, rate-limit: { key: consumer, rate: 10000/s } }
              - { name: monthly, rate-limit: { key: consumer, quota: { requests: 30000000, per: month, credit: 3% } } }
            routes:
              - { name: group, match: { path: /group }, policies: [signed-in, of-revision], respond: { status: 200 } }
              - { name: all, policies: [signed-in, rate, monthly], respond: { status: 200, body: "@TEXT@" } }
            """;

    @Test
    void itServesItsLastStateAlsoThroughASecondCutAndIsMissingUntilItHasCaughtUp(@TempDir Path folder) {
        try (EmbeddedCluster cluster = start(folder, 3)) {
            cutOff(cluster, 2);
            assertThat(change(cluster, 0, "second")).contains("\"missing\":[\"node-2\"]");
            assertThat(get(cluster, 2, STORED).body()).isEqualTo("first");
            String leaked = "{\"kind\":\"api-key\",\"value\":\"" + Hashes.sha256(LEAKED) + "\"}";
            assertThat(cluster.post(0, "/v1/revocations", leaked, cluster.token())
                            .statusCode())
                    .isEqualTo(202);

            try (BetweenMembers secondCut = new BetweenMembers(() -> cluster.links.isolate(2))) {
                cluster.links.heal();
                secondCut.await();
            }
            Await.until(() -> "it is ready without a cluster", () -> cluster.isReady(2));
            assertThat(change(cluster, 0, "third")).contains("\"missing\":[\"node-2\"]");
            // Its voter can catch up between the two cuts, before the node learns of its removal.
            IntStream.range(0, 20)
                    .forEach(_ -> assertThat(get(cluster, 2, STORED).body()).isIn("first", "second"));

            cluster.links.heal();
            Await.until(() -> "it has caught up", () -> {
                Answer response = get(cluster, 2, STORED);
                assertThat(response.status()).as(response.body()).isEqualTo(200);
                return response.body().equals("third");
            });
            assertThat(get(cluster, 2, LEAKED).status()).isEqualTo(401);
            Await.until(
                    () -> "it is no longer listed",
                    () -> cluster.get(0, "/v1/cluster").contains("\"cutOff\":[]"));
            assertThat(change(cluster, 0, "fourth")).doesNotContain("node-2");
        }
    }

    @Test
    void itNeverMixesTheNewLogWithItsOldRevision(@TempDir Path folder) throws IOException {
        try (EmbeddedCluster cluster = start(folder, 3, "weir.health.address=127.0.0.1:0")) {
            String revocation = cluster.post(
                            0, "/v1/revocations", "{\"kind\":\"consumer\",\"value\":\"rotated\"}", cluster.token())
                    .body();
            Await.until(() -> "it is revoked", () -> get(cluster, 2, "first").status() == 401);
            cutOff(cluster, 2);
            change(cluster, 0, "second");
            putMemberOfFirstGroup(cluster);
            String id = DataFormat.JSON
                    .mapper()
                    .readTree(revocation)
                    .findValue("id")
                    .asString();
            assertThat(cluster.delete(0, "/v1/revocations/" + id).statusCode()).isBetween(200, 202);

            CompletableFuture<Integer> health = new CompletableFuture<>();
            try (BetweenMembers check = new BetweenMembers(
                    () -> health.complete(readiness(cluster.node(2).output())))) {
                cluster.links.heal();
                Await.until(() -> "the new key works", () -> {
                    assertThat(get(cluster, 2, "first").status()).isEqualTo(401);
                    assertThat(get(cluster, 2, "/group", STORED).status()).isEqualTo(403);
                    return get(cluster, 2, "second").status() == 200;
                });
                check.await();
                assertThat(health)
                        .as("the health port between two member systems")
                        .isCompletedWithValue(200);
            }
        }
    }

    /** The edge node cannot compile the revision while a file is missing. */
    @Test
    void aRegionsEdgeNodeShowsNoNewConsumerUntilItRunsItsRevision(@TempDir Path folder) throws IOException {
        try (EmbeddedCluster cluster = start(
                folder,
                4,
                "0:weir.node.region=eu",
                "1:weir.node.region=us",
                "2:weir.node.region=ap",
                "3:weir.node.region=ap",
                "3:weir.node.role=edge")) {
            cluster.links.cut((from, to) -> from >= 2 != to >= 2);
            Await.until(
                    () -> "the region is removed",
                    () -> cluster.get(0, "/v1/cluster").contains("\"cutOff\":[\"node-2\",\"node-3\"]"));
            Path list = changeWithMissingFile(cluster, folder);
            putMemberOfFirstGroup(cluster);
            cluster.post(0, "/v1/revocations", "{\"kind\":\"consumer\",\"value\":\"" + LEAKED + "\"}", cluster.token());

            cluster.links.heal();
            Await.until(() -> "its log has caught up", () -> {
                Answer response = get(cluster, 3, "/group", STORED);
                assertThat(response.status()).isIn(403, 503);
                return response.body().contains("revision-not-live");
            });

            assertThat(cluster.delete(0, "/v1/consumers/" + STORED).body()).contains("node-3");
            assertThat(get(cluster, 3, STORED).status()).isEqualTo(503);
            Files.writeString(list, "192.0.2.1\n");
            Await.until(
                    () -> "it runs the revision",
                    () -> get(cluster, 3, "second").status() == 200);
            assertThat(get(cluster, 3, STORED).status()).isEqualTo(401);
            assertThat(get(cluster, 3, LEAKED).status()).isEqualTo(401);
        }
    }

    @Test
    void aReturnThatCannotCompileItsRevisionAcceptsNoDeletedKey(@TempDir Path folder) throws IOException {
        try (EmbeddedCluster cluster = start(folder, 3)) {
            cutOff(cluster, 2);
            Path list = changeWithMissingFile(cluster, folder);
            assertThat(cluster.delete(0, "/v1/consumers/" + STORED).body()).contains("node-2");

            cluster.links.heal();
            Await.until(
                    () -> "it rejects credentials",
                    () -> get(cluster, 2, STORED).body().contains("revision-not-live"));
            assertThat(get(cluster, 2, "first").status())
                    .as("the key that the revision deletes")
                    .isEqualTo(503);
            Await.until(
                    () -> "the status names the cause",
                    () -> cluster.get(0, "/v1/status")
                            .contains(
                                    "credentials are rejected, because consumers may have changed and revision 2 cannot be used on node-2"));

            Files.writeString(list, "192.0.2.1\n");
            Await.until(
                    () -> "it runs the revision",
                    () -> get(cluster, 2, "second").status() == 200);
            assertThat(get(cluster, 2, STORED).status()).isEqualTo(401);
        }
    }

    /** Returns the file, which only the nodes that are connected now have read. */
    private static Path changeWithMissingFile(EmbeddedCluster cluster, Path folder) throws IOException {
        Path list = Files.writeString(folder.resolve("deny.txt"), "192.0.2.1\n");
        cluster.put(
                0,
                cluster.document(document("second")
                        .replace("[signed-in, of-revision]", "[list, signed-in, of-revision]")
                        .replace(
                                "policies:\n",
                                "policies:\n  - { name: list, address: { deny: [\"file:deny.txt\"] } }\n")));
        Files.delete(list);
        return list;
    }

    private static void putMemberOfFirstGroup(EmbeddedCluster cluster) {
        String member = "{\"groups\": [\"first\"], \"api-keys\": [{\"sha256\": \"" + Hashes.sha256(STORED) + "\"}]}";
        assertThat(cluster.send(0, "PUT", "/v1/consumers/" + STORED, "application/json", member)
                        .statusCode())
                .isBetween(200, 202);
    }

    @Test
    void aStopDuringTheReturnReportsItsCountsAndReturnsItsCredit(@TempDir Path folder) throws IOException {
        try (EmbeddedCluster cluster = start(folder, 3)) {
            cutOff(cluster, 2);
            IntStream.range(0, 20)
                    .forEach(_ -> assertThat(get(cluster, 2, LEAKED).status()).isEqualTo(200));
            try (BetweenMembers restart = new BetweenMembers(() -> {})) {
                cluster.links.heal();
                restart.await();
            }
            assertThat(cluster.node(2).terminate()).isZero();

            JsonNode quota =
                    DataFormat.JSON.mapper().readTree(cluster.get(0, "/v1/limits?policy=monthly&key=" + LEAKED));
            assertThat(quota.findValue("spent").asLong()).isEqualTo(20);
            assertThat(quota.findValue("reserved").asLong()).isZero();
        }
    }

    @Test
    void aReplacedCoreNodeReturnsAsAnEdgeNodeWithOneStart(@TempDir Path folder) {
        try (EmbeddedCluster cluster = start(folder, 4, "weir.cluster.replace-after=10s")) {
            int cut = someCore(folder, -1);
            cutOff(cluster, cut);
            awaitReplacement(cluster, cut);
            change(cluster, (cut + 1) % 4, "second");

            cluster.links.heal();
            Await.until(() -> "it has caught up", () -> {
                Answer response = get(cluster, cut, STORED);
                assertThat(response.body()).doesNotContain("node-out-of-date");
                return response.body().equals("second");
            });
            Await.until(() -> "its log is deleted", () -> !hasLog(folder, cut));
            assertThat(get(cluster, cut, STORED).body()).isEqualTo("second");
            assertThat(restarts(cluster, cut)).isOne();

            int killed = someCore(folder, cut);
            cluster.node(killed).kill();
            awaitReplacement(cluster, killed);
            cluster.startAgain(killed);
            Await.until(() -> "its log is deleted", () -> !hasLog(folder, killed));
            assertThat(get(cluster, killed, STORED).body()).isEqualTo("second");
            assertThat(cluster.node(killed).output()).doesNotContain("starts again as an edge node");
        }
    }

    private static EmbeddedCluster start(Path folder, int size, String... settings) {
        EmbeddedCluster cluster = EmbeddedCluster.start(folder, size, document("first"), settings);
        cluster.clock.hidePauses(); // a paused node delays requests while it returns
        for (String key : List.of(STORED, LEAKED)) {
            String consumer = "{\"api-keys\": [{\"sha256\": \"" + Hashes.sha256(key) + "\"}]}";
            assertThat(cluster.send(0, "PUT", "/v1/consumers/" + key, "application/json", consumer)
                            .statusCode())
                    .isBetween(200, 202);
        }
        for (int node = 0; node < size; node++) {
            int one = node;
            Await.until(
                    () -> "node " + one + " has credit",
                    () -> cluster.get(one, "/metrics")
                            .lines()
                            .anyMatch(line -> line.matches("weir_credit_held_ratio.* 0\\.0*[1-9].*")));
            assertThat(get(cluster, one, STORED).status()).isEqualTo(200);
        }
        return cluster;
    }

    /** The key of the configured consumer is the text of the response. */
    private static String document(String text) {
        return DOCUMENT.replace("@TEXT@", text).replace("@HASH@", Hashes.sha256(text));
    }

    private static void cutOff(EmbeddedCluster cluster, int node) {
        int other = node == 0 ? 1 : 0;
        cluster.links.isolate(node);
        Await.until(() -> "it is isolated", () -> cluster.readiness(node).contains("\"isolated\":true"));
        Await.until(
                () -> "it is removed",
                () -> cluster.get(other, "/v1/cluster").contains("\"cutOff\":[\"node-" + node + "\"]"));
    }

    private static void awaitReplacement(EmbeddedCluster cluster, int node) {
        Await.until(
                () -> "another node has its seat",
                () -> IntStream.range(0, 4)
                        .anyMatch(other -> other != node
                                && cluster.node(other).output().contains("node-" + node + " is no voter any more")));
    }

    private static int someCore(Path folder, int except) {
        Await.until(
                () -> "three voters",
                () -> IntStream.range(0, 4).filter(node -> hasLog(folder, node)).count() == 3);
        return IntStream.range(0, 4)
                .filter(node -> node != except && hasLog(folder, node))
                .max()
                .orElseThrow();
    }

    private static boolean hasLog(Path folder, int node) {
        return Files.exists(folder.resolve("node-" + node + "/log/entries"));
    }

    private static long restarts(EmbeddedCluster cluster, int node) {
        return cluster.node(node)
                .output()
                .lines()
                .filter(line -> line.contains("joins again") || line.contains("starts again"))
                .count();
    }

    private static String change(EmbeddedCluster cluster, int node, String text) {
        HttpResponse<String> response = cluster.tryPut(node, document(text));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static Answer get(EmbeddedCluster cluster, int node, String key) {
        return get(cluster, node, "/", key);
    }

    private static Answer get(EmbeddedCluster cluster, int node, String path, String key) {
        try (KeepAliveClient client = new KeepAliveClient(cluster.dataPort(node))) {
            return client.get(path, "X-Api-Key: " + key + "\r\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The status of the health port that this log names. */
    private static int readiness(String log) {
        Matcher port =
                Pattern.compile("health checks on http://127.0.0.1:(\\d+)").matcher(log);
        assertThat(port.find()).isTrue();
        try (KeepAliveClient client = new KeepAliveClient(Integer.parseInt(port.group(1)))) {
            return client.get("/health/ready", "").status();
        } catch (IOException closed) {
            return 0;
        }
    }
}
