package io.weir.node.upgrade;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static io.weir.node.testkit.PreviousRelease.V0_2_0;
import static io.weir.node.testkit.PreviousRelease.V0_3_0;
import static io.weir.node.testkit.PreviousRelease.V0_4_0;
import static io.weir.node.testkit.PreviousRelease.V0_5_0;
import static io.weir.node.testkit.PreviousRelease.V0_6_0;
import static io.weir.node.testkit.PreviousRelease.V0_7_0;
import static io.weir.node.upgrade.StoredData.ISSUER;
import static io.weir.node.upgrade.StoredData.OTHER_ISSUER;
import static io.weir.node.upgrade.StoredData.bearer;
import static io.weir.node.upgrade.StoredData.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.UnmergedData;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.PreviousRelease;
import io.weir.node.testkit.TestCli;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/** Starts nodes on the data directories that {@link StoredDataWriter} has made with each release. */
@Tag("cluster")
@NeedsFeature(PORTAL)
class StoredDataTest {
    private static final String USAGE = "/v1/usage?from=2026-06-10&to=2026-06-11&by=consumer&route=";

    /** The entries of the audit log, with the release whose data has them; a plus adds the later ones. A star stands for an id or a port. A number after a second bar repeats the entry. */
    private static final String AUDIT = """
            0.1.0+ | node-0 PUT /v1/config 200
            0.1.0+ | node-0 PUT /v1/config 200
            0.1.0+ | node-0 POST /v1/revocations 200
            0.1.0+ | node-0 POST /v1/tokens 201
            0.1.0+ | node-0 POST /v1/upstreams/retired/endpoints/127.0.0.1:2/drain 200
            0.1.0+ | node-0 PUT /v1/certificates/partner 200
            0.3.0  | node-0 POST /v1/revocations 200
            0.2.0+ | node-0 POST /v1/maintenance/works/on 200
            0.2.0+ | node-0 POST /v1/errors/*/mute 200
            0.2.0+ | node-0 POST /v1/errors/*/comments 200
            0.3.0  | node-1 PUT /v1/config 200
            0.3.0  | node-1 DELETE /v1/revocations/* 200
            0.3.0  | node-0 POST /v1/revocations 200
            0.3.0  | node-0 POST /v1/tokens 201
            0.3.0  | node-1 POST /v1/revocations 200
            0.3.0  | node-1 POST /v1/tokens 201
            0.3.0  | node-2 POST /v1/revocations 200
            0.3.0  | node-2 POST /v1/tokens 201
            0.5.0+ | node-0 POST /v1/bans 200 | 65
            0.7.0+ | node-0 PUT /v1/consumers/paul 201
            0.7.0+ | node-0 PUT /v1/consumers/quinn 201
            0.7.0+ | node-0 PUT /portal/api/plan 200
            0.7.0+ | node-0 POST /portal/api/keys 201
            0.7.0+ | node-0 PATCH /v1/consumers/portal-* 200
            0.7.0+ | node-0 PUT /v1/upstreams/app/registrations/* 200
            0.7.0+ | node-0 POST /v1/budgets/credit/top-ups 200 | 2
            0.7.0+ | node-0 POST /v1/budgets/wallet/top-ups 200 | 4
            0.7.0+ | node-0 DELETE /v1/upstreams/app/registrations/* 200
            0.7.0+ | node-0 POST /v1/bans 200 | 7
            0.4.0+ | node-0 PUT /v1/consumers/bob 201
            0.4.0+ | node-0 POST /v1/consumers/bob/keys 201
            0.4.0+ | node-0 PUT /v1/upstreams/app/registrations/* 200
            0.4.0+ | node-0 POST /v1/budgets/prepaid/top-ups 200
            0.5.0+ | node-0 PUT /portal/api/plan 200
            0.5.0+ | node-0 POST /portal/api/keys 201
            0.5.0+ | node-0 PUT /portal/api/plan 202
            0.4.0+ | node-0 POST /v1/budgets/prepaid/top-ups 200
            0.4.0+ | node-0 DELETE /v1/upstreams/app/registrations/* 200
            0.5.0+ | node-0 POST /portal/api/team/invitations 201
            0.5.0+ | node-0 POST /portal/api/invitation/accept 200
            0.5.0+ | node-0 POST /portal/api/team/invitations 201
            0.5.0+ | node-0 POST /portal/api/invitation/accept 200
            0.5.0+ | node-0 DELETE /portal/api/team/members/* 200
            0.5.0+ | node-0 POST /portal/api/team/invitations 201
            0.5.0+ | node-0 PUT /v1/upstreams/regional/registrations/* 200
            0.5.0+ | node-0 PUT /v1/consumers/gina 201
            0.5.0+ | node-0 DELETE /v1/consumers/gina 200
            0.7.0+ | node-0 POST /v1/revocations 200 | 4
            0.7.0+ | node-0 DELETE /v1/consumers/paul/keys/deleted 200
            0.7.0+ | node-0 POST /v1/tokens 201
            0.7.0+ | node-0 DELETE /v1/tokens/* 200
            0.7.0+ | node-0 PUT /v1/secrets/partners 200
            0.7.0+ | node-0 PUT /v1/config/sources/git 200 | 2
            """;

    @TempDir
    private Path folder;

    /** A release that is added to the enum needs its archive. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "V0_3_0")
    void aNodeOpensAllThatAReleaseHasStored(PreviousRelease release) throws Exception {
        try (StoredData data = StoredData.open(folder, release)) {
            data.cluster.startAll();
            if (!release.isAtLeast(V0_4_0)) {
                restartWithOnlyTheLog(data.cluster);
            }

            assertRevisions(data, 0, "two", release.isAtLeast(V0_7_0) ? new int[] {4, 3, 2, 1} : new int[] {2, 1});
            assertAudit(data, release);
            assertRevoked(data, release);
            assertAccess(data, 0, List.of("ci"));
            if (release.isAtLeast(V0_2_0)) {
                assertReports(data, 0, 3);
                assertQuota(data, 0, 3);
            }
            if (release.isAtLeast(V0_4_0)) {
                assertCustomers(data, release);
                assertRepeatedTopUp(data);
                assertMoney(data);
                assertIdempotency(data);
                assertChecksums(data);
            }
            if (release.isAtLeast(V0_5_0)) {
                assertBills(data, release);
                assertTeam(data);
                assertRegion(data);
                assertFormerConsumer(data);
                assertBans(data);
            }
            if (release.isAtLeast(V0_6_0)) {
                assertThat(rows(data.get(0, USAGE + "late-0").path("rows"), "key/consumer", "figures/requests"))
                        .as("the second is only in a file of changed rows")
                        .containsExactlyInAnyOrder("alice 1", "dave 1");
            }
            if (release.isAtLeast(V0_7_0)) {
                assertCallers(data);
                assertFolder(data);
                assertEarlierBundle(data);
            }
            assertRestore(data, 0);
            if (release.isAtLeast(V0_5_0)) {
                assertSessionOfRegion(data);
            }
        }
    }

    /** Otherwise the test above would read all rows from the log. */
    @Test
    void theTablesOf050AreInFilesWithChecksums() throws IOException {
        try (ZipFile zip = new ZipFile(StoredData.archive(V0_5_0).toFile())) {
            assertThat(zip.stream().map(ZipEntry::getName).filter(name -> name.endsWith(".sst")))
                    .map(name -> name.replaceAll("node-0/log/tables/~?([a-z-]+).*", "$1"))
                    .contains("consumers", "quota", "policy-sums", "policy-records", "archive-audit", "bills");
        }
    }

    /** Otherwise the test above would read only whole texts. */
    @Test
    void theLaterRevisionsOf070AreDifferences() throws IOException {
        try (ZipFile zip = new ZipFile(StoredData.archive(V0_7_0).toFile())) {
            assertThat(zip.stream().map(ZipEntry::getName))
                    .contains("node-0/config/change-3", "node-0/config/change-4");
        }
    }

    /** {@code BackupEndToEndTest} restores a backup of 0.4.0. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "V0_[1-4]_0")
    void aNewClusterRestoresTheBackupOfARelease(PreviousRelease release) throws Exception {
        try (StoredData data = StoredData.empty(folder, release)) {
            data.cluster.writeFiles("weir: 1\nlisteners: [{ name: public, address: '127.0.0.1:0' }]");
            data.cluster.startAll();
            Files.copy(StoredData.backup(release), folder.resolve("backup"));
            Files.writeString(folder.resolve("passphrase"), StoredData.passphrase(release));

            TestCli.run(
                    data.cluster,
                    folder,
                    folder.resolve("admin-token"),
                    0,
                    "restore backup --yes --passphrase-file passphrase");

            assertThat(data.request(0, "/text", "alice-key").body()).isEqualTo("two");
            assertRevoked(data, release);
            assertAccess(data, 0, List.of("ci"));
            assertQuota(data, 0, 3);
            assertCustomers(data, release);
            if (release != V0_5_0) { // its backups lack the ids of top-ups
                assertRepeatedTopUp(data);
            }
            assertMoney(data);
            assertBills(data, release);
            assertTeam(data);
            assertFormerConsumer(data);
            assertBans(data);
            if (release.isAtLeast(V0_7_0)) {
                assertCallers(data);
                assertFolder(data);
            }
        }
    }

    @Test
    void theDifferentStoresOfThreeNodesAreMerged() throws Exception {
        try (StoredData data = StoredData.open(folder, V0_3_0)) {
            NodeCluster cluster = data.cluster;
            // With a fourth seed that never starts, the move waits for all three nodes.
            cluster.set("weir.cluster.seeds="
                    + Stream.concat(IntStream.range(0, 3).mapToObj(cluster::clusterPort), Ports.lasting(1).stream())
                            .map(port -> "127.0.0.1:" + port)
                            .collect(Collectors.joining(",")));
            cluster.startAll();
            assertThat(output(cluster, 3)).contains("the state of 3 core nodes is moved into the log");

            assertAudit(data, V0_3_0);
            for (int node = 0; node < 3; node++) {
                assertRevisions(data, node, "three", 3, 2, 1);
                assertThat(revoked(data, node)).containsExactlyInAnyOrder("mallory", "only-0", "only-1", "only-2");
                assertAccess(data, node, List.of("ci", "only-0", "only-1", "only-2"));
                assertReports(data, node, 6);
            }
            assertQuota(data, 2, 6);
            assertRestore(data, 0);
        }
    }

    @Test
    void aCrashDuringTheMoveLosesNothingAndALatecomerAddsItsOwn() throws Exception {
        try (StoredData data = StoredData.open(folder, V0_3_0)) {
            NodeCluster cluster = data.cluster;
            cluster.startUnready(0);
            cluster.startUnready(1);
            Await.until(() -> output(cluster, 2), () -> output(cluster, 2).contains("is moved into the log"));
            for (int node : List.of(0, 1)) {
                cluster.node(node).kill();
            }
            cluster.startUnready(1);
            cluster.startAgain(0);
            cluster.awaitReady(1);
            // After the crash, node 0 may be a latecomer, and add the revocation whose deletion it has missed.
            assertThat(revoked(data, 1)).contains("mallory", "only-0", "only-1").doesNotContain("only-2");
            assertAccess(data, 1, List.of("ci", "only-0", "only-1"));
            assertThat(spent(data, 1, "month", "alice")).isEqualTo(5);
            assertRestore(data, 1);

            cluster.startAgain(2);
            Await.until(
                    () -> "the latecomer's revocation", () -> revoked(data, 0).contains("only-2"));
            Await.until(() -> "the latecomer's count", () -> spent(data, 0, "month", "alice") == 6);
            assertRevisions(data, 2, "one", 4, 3, 2, 1);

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

    private static String output(NodeCluster cluster, int nodes) {
        return IntStream.range(0, nodes)
                .mapToObj(node -> cluster.node(node).output())
                .collect(Collectors.joining());
    }

    private void restartWithOnlyTheLog(NodeCluster cluster) throws IOException {
        Path data = folder.resolve("node-0");
        Await.until(cluster.node(0)::output, () -> Files.exists(UnmergedData.mergedMarker(data)));
        cluster.node(0).kill();
        Files.delete(data.resolve("durable/data.mdb"));
        Files.deleteIfExists(data.resolve("errors/alerts"));
        cluster.startAll();
    }

    /** For each item of the list, the values at these places, separated by spaces. */
    private static List<String> rows(JsonNode list, String... pointers) {
        return StreamSupport.stream(list.spliterator(), false)
                .map(item -> row(item, pointers))
                .toList();
    }

    private static String row(JsonNode item, String... pointers) {
        return Stream.of(pointers)
                .map(pointer -> item.at("/" + pointer).isMissingNode()
                        ? "(no " + pointer + " in " + item + ")"
                        : item.at("/" + pointer).asString())
                .collect(Collectors.joining(" "));
    }

    private static void assertRevisions(StoredData data, int node, String text, int... numbers) {
        assertThat(data.request(node, "/text", "alice-key").body()).isEqualTo(text);
        List<String> expected =
                IntStream.of(numbers).mapToObj(Integer::toString).toList();
        // A node copies the revisions that it has missed in the background.
        Await.until(
                () -> "the revisions " + expected + ": " + data.get(node, "/v1/config/revisions"),
                () -> rows(data.get(node, "/v1/config/revisions").path("revisions"), "revision")
                        .equals(expected));
    }

    private static void assertRestore(StoredData data, int node) {
        restore(data, node, 1);
        assertThat(data.request(node, "/text", "alice-key").body()).isEqualTo("one");
    }

    private static void restore(StoredData data, int node, int revision) {
        Await.until(
                () -> "a change",
                () -> data.cluster
                                .post(node, "/v1/config/revisions/" + revision + "/restore", "", data.cluster.token())
                                .statusCode()
                        == 200);
    }

    private static List<String> revoked(StoredData data, int node) {
        return rows(data.get(node, "/v1/revocations").path("revocations"), "value");
    }

    private static void assertRevoked(StoredData data, PreviousRelease release) throws GeneralSecurityException {
        if (!release.isAtLeast(V0_7_0)) {
            assertThat(revoked(data, 0)).containsExactly("mallory");
            return;
        }
        assertThat(revoked(data, 0))
                .containsExactlyInAnyOrder(
                        "mallory", "rex", "leaked", Sha256.hex("ines-leaked"), Sha256.hex("paul-leaked"));
        assertThat(List.of(
                        "X-Key: ines-leaked",
                        "X-Key: paul-leaked",
                        "X-Key: paul-deleted",
                        StoredData.bearerWithId("sam", "leaked"),
                        bearer(ISSUER, "rex"),
                        bearer(OTHER_ISSUER, "rex")))
                .allSatisfy(header ->
                        assertThat(data.requestWith("/calls", header).status()).isEqualTo(401));
        assertThat(data.cluster.status(0, "/v1/routes", data.generated("token.former")))
                .isEqualTo(401);
    }

    private static void assertAccess(StoredData data, int node, List<String> tokens) {
        assertThat(data.request(node, "/text", "mallory-key").status()).isEqualTo(401);

        assertThat(data.get(node, "/v1/tokens").path("tokens"))
                .filteredOn(token -> !row(token, "id").startsWith("node-"))
                .map(token -> row(token, "name", "role"))
                .containsExactlyInAnyOrderElementsOf(
                        tokens.stream().map(name -> name + " viewer").toList());
        for (String name : tokens) {
            assertThat(data.cluster.status(node, "/v1/routes", data.generated("token." + name)))
                    .isEqualTo(200);
            assertThat(data.cluster.status(node, "/v1/tokens", data.generated("token." + name)))
                    .isEqualTo(403);
        }

        assertThat(data.get(node, "/v1/upstreams").path("upstreams"))
                .filteredOn(upstream -> upstream.path("name").asString().equals("retired"))
                .map(upstream -> row(upstream, "endpoints/0/draining"))
                .containsExactly("true");
        assertThat(row(data.get(node, "/v1/certificates/partner"), "sha256")).isEqualTo(data.generated("certificate"));
    }

    private static void assertAudit(StoredData data, PreviousRelease release) {
        List<String> expected = AUDIT.lines()
                .map(line -> line.split(" +\\| "))
                .filter(cells -> cells[0].equals(release.version())
                        || Stream.of(PreviousRelease.values())
                                .anyMatch(since -> release.isAtLeast(since) && cells[0].equals(since.version() + "+")))
                .flatMap(cells ->
                        Collections.nCopies(cells.length > 2 ? Integer.parseInt(cells[2]) : 1, cells[1]).stream())
                .toList();
        assertThat(rows(data.get(0, "/v1/audit?limit=1000").path("entries"), "node", "method", "resource", "outcome"))
                .map(entry -> entry.replaceAll("\\p{XDigit}{16,}|(?<=registrations/)\\S+", "*"))
                .isEqualTo(expected);
    }

    private static void assertReports(StoredData data, int node, int requests) {
        assertThat(rows(data.get(node, USAGE + "quota").path("rows"), "key/consumer", "figures/requests"))
                .contains("alice " + requests);
        assertThat(row(data.get(node, USAGE + "broken"), "total/requests", "total/errors"))
                .isEqualTo("2 2");

        JsonNode groups = data.get(node, "/v1/errors?route=broken&state=muted").path("groups");
        assertThat(rows(groups, "state", "count")).containsExactly("muted 2");
        assertThat(data.get(node, "/v1/errors/" + row(groups, "0/id"))
                        .path("activity")
                        .findValuesAsString("text"))
                .containsOnlyOnce("known");

        JsonNode alerts = data.get(node, "/v1/alerts").path("alerts");
        assertThat(rows(alerts, "name", "state", "since"))
                .containsExactly("broken firing " + data.generated("alert.since"));
        assertThat(rows(alerts.at("/0/notifications"), "status")).containsExactly("sent");
        assertThat(data.webhook.requests()).as("it is not sent again").isEmpty();

        assertThat(data.request(node, "/closed", "").status()).as("maintenance").isEqualTo(503);
    }

    private static long spent(StoredData data, int node, String policy, String key) {
        return data.get(node, "/v1/limits?policy=" + policy + "&key=" + key)
                .findPath("spent")
                .asLong(-1);
    }

    /** The quota is 10. */
    private static void assertQuota(StoredData data, int node, int spent) {
        assertThat(spent(data, node, "month", "alice")).isEqualTo(spent);
        for (int count = spent; count < 10; count++) {
            assertThat(data.request(node, "/quota", "alice-key").status()).isEqualTo(200);
        }
        assertThat(data.request(node, "/quota", "alice-key").problem()).isEqualTo("quota-exceeded");
    }

    private static void assertCustomers(StoredData data, PreviousRelease release) throws GeneralSecurityException {
        String carol = data.generated("consumer.carol");
        List<String> names = new ArrayList<>(List.of("bob", carol));
        if (release.isAtLeast(V0_7_0)) {
            names.addAll(List.of("paul", "quinn", data.generated("consumer.rita")));
        }
        JsonNode consumers = data.get(0, "/v1/consumers").path("consumers");
        assertThat(rows(consumers, "name")).containsExactlyInAnyOrderElementsOf(names);
        assertThat(rows(consumers, "name", "plan", "api-keys/0/name"))
                .contains("bob gold main", carol + " free laptop");
        assertThat(row(data.get(0, "/v1/consumers/bob"), "external-id", "metadata/seats"))
                .isEqualTo("cus_1 5");
        assertThat(IntStream.range(0, StoredData.MANY_KEYS).filter(key -> key % 99 == 0))
                .allSatisfy(
                        key -> assertThat(spent(data, 0, "each", "key-" + key)).isEqualTo(1));
        assertThat(spent(data, 0, "month", "bob")).isEqualTo(1);
        assertThat(spent(data, 0, "@plan", "bob")).isEqualTo(4);
        assertThat(rows(data.get(0, USAGE + "sold").path("rows"), "key/consumer", "figures/requests"))
                .containsExactly("bob 4", carol + " 2");
        assertThat(data.request(0, "/sold", data.generated("key.bob")).status()).isEqualTo(200);
        assertThat(spent(data, 0, "@plan", "bob")).isEqualTo(5);

        assertThat(row(
                        json(data.portal("GET", "account", "").body()),
                        "consumer",
                        "email",
                        "plan/name",
                        "requested",
                        "keys/0/name"))
                .isEqualTo(carol + " carol@example.com free gold laptop");
        assertThat(rows(json(data.portal("GET", "usage", "").body()).path("quotas"), "policy", "used", "left"))
                .containsExactly("@plan 2 1");
        assertThat(data.request(0, "/sold", data.generated("key.carol")).status())
                .isEqualTo(200);
        assertThat(data.request(0, "/sold", data.generated("key.carol")).problem())
                .isEqualTo("quota-exceeded");
        data.admin(0, "POST", "/v1/sign-ups/" + carol + "/approve", "{\"plan\":\"gold\"}");
        assertThat(data.request(0, "/sold", data.generated("key.carol")).status())
                .isEqualTo(200);
    }

    private static String budget(StoredData data, String policy, String key) {
        return row(data.get(0, "/v1/budgets?policy=" + policy + "&key=" + key), "budgets/0/spent", "budgets/0/left");
    }

    private static void assertRepeatedTopUp(StoredData data) {
        data.admin(
                0, "POST", "/v1/budgets/prepaid/top-ups", "{\"key\":\"bob\",\"amount\":\"25\",\"id\":\"payment-2\"}");
        assertThat(budget(data, "prepaid", "bob")).as("a repeated top-up").isEqualTo("0.50 24.50");
    }

    private static void assertMoney(StoredData data) {
        assertThat(budget(data, "monthly", "alice")).isEqualTo("0.25 49.75");
        assertThat(budget(data, "monthly", "bob")).isEqualTo("0.50 49.50");
        assertThat(budget(data, "prepaid", "alice")).isEqualTo("0.25 9.75");
        assertThat(budget(data, "prepaid", "bob")).isEqualTo("0.50 24.50");

        data.registerBackend();
        assertThat(data.complete("/prepaid", data.generated("key.bob")).status())
                .isEqualTo(200);
        Await.until(
                () -> budget(data, "prepaid", "bob"),
                () -> budget(data, "prepaid", "bob").equals("0.75 24.25"));
    }

    private static void assertIdempotency(StoredData data) {
        int forwarded = data.backend.requests().size();
        for (String key : List.of("alice-key", data.generated("key.bob"))) {
            WireMessage replayed = data.pay(key, "order-1", "{}");
            assertThat(replayed.field("Idempotent-Replayed")).contains("true");
            assertThat(replayed.body()).isEqualTo(StoredData.RESPONSE);
            assertThat(data.pay(key, "order-1", "[]").problem()).isEqualTo("idempotency-key-reused");
        }
        assertThat(data.backend.requests()).hasSize(forwarded);
    }

    /** A table of 0.4.0 is one file, and one with checksums is a folder. */
    private void assertChecksums(StoredData data) {
        File tables = folder.resolve("node-0/log/tables").toFile();
        Await.until(
                () -> "all tables are converted",
                () -> Objects.requireNonNull(tables.listFiles(File::isFile)).length == 0);
        assertThat(row(data.get(0, "/v1/consumers/bob"), "external-id", "metadata/seats"))
                .isEqualTo("cus_1 5");
    }

    /** The fee is 31 a month, and a unit costs 0.50. */
    private static void assertBills(StoredData data, PreviousRelease release) {
        List<String> lines = new ArrayList<>(List.of("dave cus_2 metered 1 3 2.50"));
        if (release.isAtLeast(V0_7_0)) {
            lines.addAll(List.of("ines  units 1 0 0.00", "olga  units 1 0 0.00"));
        }
        assertThat(rows(data.get(0, "/v1/bills").path("closed"), "month", "lineCount", "total"))
                .containsExactly("2026-05 " + lines.size() + " 2.50");
        JsonNode may = data.get(0, "/v1/bills/2026-05");
        assertThat(row(may, "closedAt")).startsWith("2026-06-10T10:0");
        String[] columns = {"consumer", "externalId", "plan", "days", "units", "amount"};
        assertThat(rows(may.path("lines"), columns)).isEqualTo(lines);
        assertThat(rows(data.get(0, "/v1/bills/2026-06").path("lines"), columns))
                .contains("dave cus_2 metered 30 2 32.00")
                .anyMatch(line -> line.startsWith("bob cus_1 gold 21 "));
    }

    private static void assertTeam(StoredData data) throws GeneralSecurityException {
        String carol = data.generated("consumer.carol");
        assertThat(rows(data.get(0, "/v1/sign-ups/" + carol + "/members").path("members"), "subject", "role"))
                .containsExactly("carol owner", "erin member");
        assertThat(accountOf(data, "erin")).isEqualTo(carol);
        assertThat(accountOf(data, "frank")).as("a removed member").isNotEqualTo(carol);

        String invitation = "{\"token\":\"" + data.generated("invitation") + "\"}";
        assertThat(data.portalAs("hugo", "POST", "invitation/accept", invitation)
                        .status())
                .isEqualTo(200);
        assertThat(accountOf(data, "hugo")).isEqualTo(carol);
    }

    private static String accountOf(StoredData data, String subject) throws GeneralSecurityException {
        WireMessage response = data.portalAs(subject, "GET", "account", "");
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return json(response.body()).path("consumer").asString();
    }

    private static void assertRegion(StoredData data) {
        String endpoint = data.generated("endpoint");
        assertThat(rows(data.get(0, "/v1/cluster").path("regions"), "name", "voters/0"))
                .containsExactly("eu node-0");
        assertThat(rows(
                        data.get(0, "/v1/registrations").path("registrations"),
                        "upstream",
                        "address",
                        "zone",
                        "region"))
                .contains("regional " + endpoint + " a eu");
        assertThat(rows(
                        data.get(0, "/v1/usage?from=2026-06-10&to=2026-06-11&by=region&route=regional")
                                .path("rows"),
                        "key/region",
                        "figures/requests"))
                .containsExactly("eu 1");
    }

    /** A request would go to a port that is no longer the test's. But a node that stops writes the sessions that it has read. */
    private void assertSessionOfRegion(StoredData data) throws IOException {
        Path file = folder.resolve("node-0/sessions-region");
        Files.delete(file);
        assertThat(data.cluster.node(0).terminate()).isZero();
        assertThat(file).content(StandardCharsets.ISO_8859_1).contains(data.generated("endpoint"));
    }

    /** A new consumer would get a new identity, and start without counts. */
    private static void assertFormerConsumer(StoredData data) {
        data.admin(0, "PUT", "/v1/consumers/gina", StoredData.GINA);
        assertThat(spent(data, 0, "month", "gina")).isEqualTo(1);
    }

    private static void assertBans(StoredData data) {
        assertThat(rows(data.get(0, "/v1/bans?policy=networks").path("bans"), "client", "reason"))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, StoredData.MANY_BANS)
                        .mapToObj(i -> "203.0.113." + i + " scraping")
                        .toList());
        assertThat(rows(data.get(0, "/v1/bans?policy=abusers").path("bans"), "kind", "client", "times"))
                .containsExactly("consumer scanner 1");
        assertThat(data.request(0, "/guarded", "scanner-key").problem()).isEqualTo("banned");
        assertThat(data.request(0, "/guarded", "alice-key").status()).isEqualTo(404);
    }

    /** See {@link StoredCaller}. Requests follow the reports, to show that a credential still leads to its owner's numbers. */
    private static void assertCallers(StoredData data) throws GeneralSecurityException {
        assertThat(accounts(data))
                .containsExactly(
                        "SAM: credit 0.25 9.75, wallet 0.25 4.75, bill []",
                        "KIM: credit 0.50 19.50, wallet 0.50 4.50, bill []",
                        "INES: wallet 0.75 34.25, bill [6 1.50]",
                        "OLGA: wallet 1.00 44.00, bill [8 2.00]",
                        "PAUL: wallet 1.25 53.75, bill [10 2.50]",
                        "QUINN: wallet 1.50 63.50, bill [12 3.00]");
        assertThat(spent(data, 0, "subjects", "sam")).isEqualTo(2);
        assertThat(bill(data, accountOf(data, "rita")))
                .as("a login of the portal")
                .containsExactly("7 1.75");

        List<String> calls = new ArrayList<>();
        for (StoredCaller caller : StoredCaller.values()) {
            data.admin(0, "POST", caller.topUps(), caller.topUp()); // a repetition
            for (String header : caller.credentials()) {
                String limit =
                        data.requestWith("/calls", header).field("RateLimit").orElseThrow();
                calls.add(caller + " " + limit.replaceFirst(".*;r=(\\d+).*", "$1"));
                for (String budget : caller.budgets()) {
                    assertThat(data.completeWith("/" + budget, header).status()).isEqualTo(200);
                }
                assertThat(data.requestWith("/units", header).status()).isEqualTo(caller.isConsumer() ? 200 : 403);
            }
        }
        assertThat(calls)
                .as("what is left of 20 after two rounds, and a request with each credential")
                .containsExactly(
                        "SAM 17", "KIM 15", "KIM 14", "INES 13", "INES 12", "OLGA 11", "PAUL 9", "PAUL 8", "QUINN 7");
        List<String> expected = List.of(
                "SAM: credit 0.50 9.50, wallet 0.50 4.50, bill []",
                "KIM: credit 1.00 19.00, wallet 1.00 4.00, bill []",
                "INES: wallet 1.25 33.75, bill [8 2.00]",
                "OLGA: wallet 1.25 43.75, bill [9 2.25]",
                "PAUL: wallet 1.75 53.25, bill [12 3.00]",
                "QUINN: wallet 1.75 63.25, bill [13 3.25]");
        Await.result(found -> expected + ", not " + found, () -> accounts(data), expected::equals);
        assertThat(data.requestWith("/subjects", bearer(ISSUER, "sam")).status())
                .isEqualTo(200);
        assertThat(spent(data, 0, "subjects", "sam")).isEqualTo(3);

        assertBansOfCallers(data);
        assertAddresses(data);
    }

    /** For each caller, what is spent and left of its budgets, and the units and the amount on its bill of June. */
    private static List<String> accounts(StoredData data) {
        List<String> accounts = new ArrayList<>();
        for (StoredCaller caller : StoredCaller.values()) {
            String name = caller.word();
            String budgets = caller.isConsumer()
                    ? "wallet " + budget(data, "wallet", name)
                    : "credit " + budget(data, "credit", name) + ", wallet " + walletOfSubject(data, name);
            accounts.add(caller + ": " + budgets + ", bill " + bill(data, name));
        }
        return accounts;
    }

    /** Only the whole list has the subjects that are no consumers. */
    private static String walletOfSubject(StoredData data, String subject) {
        return data.get(0, "/v1/budgets?policy=wallet")
                .path("budgets")
                .valueStream()
                .filter(one -> row(one, "key").equals(subject))
                .map(one -> row(one, "spent", "left"))
                .collect(Collectors.joining(" and "));
    }

    private static List<String> bill(StoredData data, String consumer) {
        return rows(
                data.get(0, "/v1/bills/2026-06?plan=units&search=" + consumer).path("lines"), "units", "amount");
    }

    /** The policy has banned each caller with its first credential, and an admin the name {@code tess}. */
    private static void assertBansOfCallers(StoredData data) throws GeneralSecurityException {
        assertThat(rows(data.get(0, "/v1/bans?policy=misuse").path("bans"), "client"))
                .containsExactlyInAnyOrder("sam", "kim", "ines", "olga", "paul", "quinn", "tess");
        List<String> banned = new ArrayList<>(List.of(bearer(ISSUER, "tess"), bearer(OTHER_ISSUER, "tess")));
        for (StoredCaller caller : StoredCaller.values()) {
            banned.addAll(caller.credentials());
        }
        String spared = bearer(OTHER_ISSUER, "kim");
        banned.remove(spared);
        assertThat(banned)
                .allSatisfy(
                        header -> assertThat(data.requestWith("/misuse", header).problem())
                                .isEqualTo("banned"));
        assertThat(data.requestWith("/misuse", spared).status())
                .as("the same subject of another issuer")
                .isEqualTo(404);
    }

    /** Each address has sent two rounds. Buckets are only in memory, so the rate of 8 a day has begun anew. */
    private static void assertAddresses(StoredData data) {
        StoredData.ADDRESSES.forEach((address, requests) ->
                assertThat(spent(data, 0, "addresses", address)).as(address).isEqualTo(2L * requests));

        String client = "2001:db8:1:2::a";
        assertThat(IntStream.range(0, 9)
                        .mapToObj(_ -> data.requestWith("/addresses", "X-Forwarded-For: " + client)
                                .status()))
                .containsExactly(200, 200, 200, 200, 200, 200, 200, 200, 429);
        assertThat(spent(data, 0, "addresses", client)).isEqualTo(16);
    }

    private static void assertFolder(StoredData data) throws GeneralSecurityException {
        assertThat(rows(data.get(0, "/v1/config/parts").path("parts"), "name", "source"))
                .contains("shop git");
        assertThat(data.request(0, "/shop", "").body()).isEqualTo("{\"page\":\"second\"}");
        assertThat(data.requestWith("/shop", StoredData.bearerOfNamedSecret()).status())
                .isEqualTo(200);
    }

    private static void assertEarlierBundle(StoredData data) {
        restore(data, 0, 3);
        assertThat(data.request(0, "/shop", "").body()).isEqualTo("{\"page\":\"first\"}");
    }
}
