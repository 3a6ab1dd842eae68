package io.weir.node.upgrade;

import static io.weir.node.testkit.PreviousRelease.V0_2_0;
import static io.weir.node.testkit.PreviousRelease.V0_3_0;
import static io.weir.node.testkit.PreviousRelease.V0_4_0;
import static io.weir.node.testkit.PreviousRelease.V0_5_0;
import static io.weir.node.testkit.PreviousRelease.V0_6_0;
import static io.weir.node.testkit.PreviousRelease.V0_7_0;
import static io.weir.node.upgrade.StoredData.ISSUER;
import static io.weir.node.upgrade.StoredData.WRITTEN;
import static io.weir.node.upgrade.StoredData.bearer;
import static io.weir.node.upgrade.StoredData.bytes;
import static io.weir.node.upgrade.StoredData.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weir.node.testkit.FakeTime;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.PreviousRelease;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Runs the release that {@code -Dweir.release} names, and packs its data directories for {@link StoredDataTest}. It is not part
 * of the test suite, and needs the history of the repository. {@code docs/dev/releases.md} has the command.
 */
@Tag("process")
@Tag("on-request")
class StoredDataWriter {
    private static final Instant END_OF_MAY = Instant.parse("2026-05-31T12:00:00Z");

    /** A minute of usage with fewer rows is always stored as a whole. */
    private static final int LATE_ROUTES = 64;

    /** A line that names a release is left out for the earlier ones. */
    private static final String CONFIGURATION = """
            weir: 1
            listeners:
              - name: public
                address: "127.0.0.1:0"
                trusted: [127.0.0.1/32] # 0.7.0
            upstreams:
              - { name: app, endpoints: [{ address: "127.0.0.1:1", backup: true }] } # 0.4.0
              - { name: retired, endpoints: ["127.0.0.1:2"] }
              - { name: regional, endpoints: [{ address: "127.0.0.1:1", backup: true }], sticky: { key: "header:X-Key", scope: region } } # 0.5.0
            consumers:
              - { name: alice, api-keys: [{ sha256: "@ALICE@" }] }
              - { name: mallory, api-keys: [{ sha256: "@MALLORY@" }] }
              - { name: dave, plan: metered, external-id: cus_2, api-keys: [{ sha256: "@DAVE@" }] } # 0.5.0
              - { name: scanner, api-keys: [{ sha256: "@SCANNER@" }] } # 0.5.0
              - name: ines # 0.7.0
                plan: units # 0.7.0
                api-keys: [{ sha256: "@INES@" }, { sha256: "@INES-LEAKED@" }] # 0.7.0
                jwt: [{ issuer: "https://id.example.com", subject: ines-client }] # 0.7.0
              - { name: olga, plan: units } # 0.7.0
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: month, rate-limit: { key: consumer, quota: { requests: 10, per: month } } } # 0.2.0
              - { name: each, rate-limit: { key: "header:X-Key", quota: { requests: 2, per: month } } } # 0.4.0
              - { name: works, maintenance: { enabled: false } } # 0.2.0
              - { name: monthly, budget: { key: consumer, amount: 50, per: month, prices: { m: { input: 1000, output: 2000 } } } } # 0.4.0
              - { name: prepaid, budget: { key: consumer, balance: 0, prices: { m: { input: 1000, output: 2000 } } } } # 0.4.0
              - { name: once, idempotency: {} } # 0.4.0
              - { name: login, authenticate: { any-of: [{ jwt: { issuer: "https://id.example.com", secret: "env:LOGIN_SECRET" } }] } } # 0.4.0
              - { name: abusers, ban: { key: consumer, on: [404], after: 2 } } # 0.5.0
              - { name: networks, ban: { on: [] } } # 0.5.0
              - name: callers # 0.7.0
                authenticate: # 0.7.0
                  any-of: # 0.7.0
                    - api-key: { header: X-Key } # 0.7.0
                    - jwt: { issuer: ["https://id.example.com", "https://other.example.com"], secret: "env:LOGIN_SECRET" } # 0.7.0
              - { name: calls, rate-limit: { key: consumer, quota: { requests: 20, per: month } } } # 0.7.0
              - { name: subjects, rate-limit: { key: "claim:sub", quota: { requests: 20, per: month } } } # 0.7.0
              - { name: wallet, budget: { key: consumer, balance: 5, prices: { m: { input: 1000, output: 2000 } } } } # 0.7.0
              - { name: credit, budget: { key: "claim:sub", balance: 0, prices: { m: { input: 1000, output: 2000 } } } } # 0.7.0
              - { name: misuse, ban: { key: consumer, on: [404], after: 2, for: 1d } } # 0.7.0
              - { name: addresses, rate-limit: { key: address, rate: 8/d, quota: { requests: 20, per: month } } } # 0.7.0
            routes:
              - { name: text, match: { path: /text }, policies: [keys], respond: { status: 200, body: "@TEXT@" } }
              - { name: quota, match: { path: /quota }, policies: [keys, month], respond: { status: 200 } } # 0.2.0
              - { name: broken, match: { path: /broken }, respond: { status: 500 } } # 0.2.0
              - { name: closed, match: { path: /closed }, policies: [works], respond: { status: 200 } } # 0.2.0
              - { name: many, match: { path: /many }, policies: [each], respond: { status: 200 } } # 0.4.0
              - { name: sold, match: { path: /sold }, policies: [keys], respond: { status: 200 } } # 0.4.0
              - { name: monthly, match: { path: /monthly/** }, policies: [keys, monthly], to: app } # 0.4.0
              - { name: prepaid, match: { path: /prepaid/** }, policies: [keys, prepaid], to: app } # 0.4.0
              - { name: pay, match: { path: /pay }, policies: [keys, once], to: app } # 0.4.0
              - { name: portal, match: { path: /portal/** }, policies: [login], portal: { plans: [free, gold] } } # 0.4.0
              - { name: metered, match: { path: /metered }, policies: [keys], respond: { status: 200 } } # 0.5.0
              - { name: guarded, match: { path: /guarded }, policies: [networks, keys, abusers], respond: { status: 404 } } # 0.5.0
              - { name: regional, match: { path: /regional }, to: regional } # 0.5.0
              - { name: calls, match: { path: /calls }, policies: [callers, calls], respond: { status: 200 } } # 0.7.0
              - { name: subjects, match: { path: /subjects }, policies: [callers, subjects], respond: { status: 200 } } # 0.7.0
              - { name: wallet, match: { path: /wallet/** }, policies: [callers, wallet], to: app } # 0.7.0
              - { name: credit, match: { path: /credit/** }, policies: [callers, credit], to: app } # 0.7.0
              - { name: units, match: { path: /units }, policies: [callers], respond: { status: 200 } } # 0.7.0
              - { name: misuse, match: { path: /misuse }, policies: [callers, misuse], respond: { status: 404 } } # 0.7.0
              - { name: addresses, match: { path: /addresses }, policies: [addresses], respond: { status: 200 } } # 0.7.0
            @LATE@ # 0.6.0
            plans: # 0.4.0
              - { name: free, routes: [sold], quota: { requests: 3, per: month } } # 0.4.0
              - { name: gold, routes: [sold], quota: { requests: 100, per: month }, approval: true } # 0.4.0
              - { name: metered, routes: [metered], price: { fixed: 31, unit: 0.5 } } # 0.5.0
              - { name: units, routes: [units], price: { unit: 0.25 } } # 0.7.0
            alerts: # 0.2.0
              - { name: broken, when: "errors(broken) >= 1 over 30m", to: { webhook: "env:WEBHOOK" } } # 0.2.0
            @COMMENTS@ # 0.7.0
            """;

    /** A part with a bundled file and a named secret. */
    private static final String SHOP = """
            weir: 1
            policies:
              - { name: partners, authenticate: { any-of: [{ jwt: { issuer: "https://id.example.com", secret: "secret:partners" } }] } }
              - { name: pages, errors: { pages: [{ status: 401, type: application/json, body: { from: "bundle:shop/401.json" } }] } }
            routes:
              - { name: shop, match: { path: /shop }, policies: [pages, partners], respond: { status: 200 } }
            """;

    private final PreviousRelease release = Stream.of(PreviousRelease.values())
            .filter(known -> known.version().equals(System.getProperty("weir.release")))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException("name a release, as in -Dweir.release=0.3.0"));
    private final Map<String, String> generated = new TreeMap<>();

    @Test
    void write(@TempDir Path folder) throws Exception {
        String classPath = release.classPath();
        try (StoredData data = new StoredData(
                release, settings -> ProcessCluster.prepare(folder, StoredData.nodes(release), settings))) {
            ProcessCluster cluster = (ProcessCluster) data.cluster;
            FakeTime.startingAt(release.isAtLeast(V0_5_0) ? END_OF_MAY : WRITTEN)
                    .forEach(cluster::set);
            IntStream.range(0, StoredData.nodes(release)).forEach(node -> cluster.install(node, classPath));
            cluster.unset("weir.access-log.output"); // 0.1.0 has another name for it
            if (release.isAtLeast(V0_4_0)) {
                // So that the directory has files of tables, as that of a large installation has.
                cluster.set("pekko.cluster.distributed-data.weir.table-memory=300");
            }
            IntStream.range(0, StoredData.nodes(release)).forEach(cluster::startUnready);
            configure(cluster, 0, "one");
            IntStream.range(0, StoredData.nodes(release)).forEach(cluster::awaitReady);
            if (release.isAtLeast(V0_5_0)) {
                closeAMonth(data);
            }
            configure(cluster, 0, "two");

            writeAccess(data);
            if (release.isAtLeast(V0_2_0)) {
                writeCounts(data);
            }
            if (release.isAtLeast(V0_5_0)) {
                writeBans(data); // before the snapshot, which moves their audit entries into a file
            }
            if (release.isAtLeast(V0_7_0)) {
                writeCallers(data); // before the snapshot too
            }
            if (release.isAtLeast(V0_4_0)) {
                writeCustomers(data);
            }
            if (release.isAtLeast(V0_5_0)) {
                writeTeam(data);
                writeRegion(data);
                writeFormerConsumer(data);
            }
            if (release.isAtLeast(V0_7_0)) {
                countCallers(data);
                writeWithdrawals(data);
                writeFolder(data, "first", "second");
            }
            stop(cluster, 0);
            if (release == V0_3_0) {
                diverge(data);
            }
            if (release.isAtLeast(V0_6_0)) {
                crashWithChangedUsage(data, folder.resolve("node-0/usage"));
            }
            pack(folder, "node-\\d/.*", StoredData.archive(release));
            if (release.isAtLeast(V0_5_0)) {
                cluster.startAgain(0);
                writeBackup(cluster, folder, StoredData.backup(release));
            }
        }
    }

    /** One invited node was deleted, and so was a reusable invitation. The invitation of that node admits one more. */
    @Test
    void writeInviter(@TempDir Path folder) throws Exception {
        assumeTrue(release.isAtLeast(V0_7_0), "the release has no invitations");
        try (StoredData data = new StoredData(release, _ -> ProcessCluster.prepare(folder, 2))) {
            ProcessCluster cluster = (ProcessCluster) data.cluster;
            FakeTime.startingAt(WRITTEN).forEach(cluster::set);
            // The node keeps its options, so paths are given as variables.
            Stream.of("access-log.output", "admin.token-file", "cluster.secret-file", "cluster.seeds", "cluster.port")
                    .forEach(key -> cluster.unset("weir." + key));
            cluster.set("WEIR_ADMIN_TOKEN_FILE=" + folder.resolve("admin-token"));
            for (int node = 0; node < 2; node++) {
                // As in InvitedMachines, the listener has the port 1. The offset also applies to the peer port.
                List<Integer> ports = Ports.lasting(2).stream().sorted().toList();
                cluster.set(node + ":weir.node.port-offset=" + (ports.get(0) - 1));
                cluster.set(node + ":WEIR_CLUSTER_PEER_PORT=" + (ports.get(1) - ports.get(0) + 1));
                cluster.install(node, release.classPath());
            }
            cluster.set("1:WEIR_CLUSTER_PORT=" + cluster.clusterPort(1));
            cluster.set("1:WEIR_CLUSTER_JOIN_TOKEN_FILE=" + folder.resolve("token"));
            cluster.startUnready(0);
            Await.until(cluster.node(0)::output, () -> cluster.readiness(0).contains("PUT /v1/config"));
            cluster.configure("weir: 1\nlisteners: [{ name: public, address: '127.0.0.1:1' }]\n");
            writeFolder(data, "first");

            String invitation =
                    "{\"nodes\":2,\"expires\":\"2026-06-11T00:00:00Z\",\"address\":\"127.0.0.1\",\"port\":%d}"
                            .formatted(cluster.clusterPort(0));
            String token = data.admin(0, "POST", "/v1/invitations", invitation)
                    .path("token")
                    .asString();
            generated.put("token.open", token);
            JsonNode reusable = data.admin(0, "POST", "/v1/invitations", "{\"reusable\":true}");
            generated.put("token.deleted", reusable.path("token").asString());
            generated.put("invitation.deleted", reusable.at("/invitation/id").asString());
            data.admin(0, "DELETE", "/v1/invitations/" + generated.get("invitation.deleted"), "");

            Files.writeString(folder.resolve("token"), token);
            cluster.startAgain(1);
            stop(cluster, 1);
            Await.until(
                    () -> "node 1 is deleted",
                    () -> cluster.delete(0, "/v1/cluster/cut-off/node-1").statusCode() == 200);
            writeBackup(cluster, folder, StoredData.inviterBackup(release));
            stop(cluster, 0);
            pack(folder, "node-0/.*", StoredData.inviterArchive(release));
        }
    }

    private void configure(NodeCluster cluster, int node, String text) {
        String yaml = CONFIGURATION
                .lines()
                .filter(line -> Stream.of(PreviousRelease.values())
                        .allMatch(since -> release.isAtLeast(since) || !line.endsWith("# " + since.version())))
                .map(line -> line.replaceFirst(" # .*", "") + "\n")
                .collect(Collectors.joining())
                .replace("@ALICE@", Sha256.hex(bytes("alice-key")))
                .replace("@MALLORY@", Sha256.hex(bytes("mallory-key")))
                .replace("@DAVE@", Sha256.hex(bytes("dave-key")))
                .replace("@SCANNER@", Sha256.hex(bytes("scanner-key")))
                .replace("@INES@", Sha256.hex("ines-key"))
                .replace("@INES-LEAKED@", Sha256.hex("ines-leaked"))
                .replace("@COMMENTS@", "# Revisions of 16 KiB or more are stored as differences.\n".repeat(200))
                .replace(
                        "@LATE@",
                        IntStream.range(0, LATE_ROUTES)
                                .mapToObj(
                                        "  - { name: late-%d, match: { path: /late-%<d }, policies: [keys], respond: { status: 200 } }"
                                                ::formatted)
                                .collect(Collectors.joining("\n")))
                .replace("@TEXT@", text);
        // A rejected attempt would be in the audit log.
        Await.until(cluster.node(node)::output, () -> cluster.isReady(node) || lacksOnlyAConfiguration(cluster));
        HttpResponse<String> response = cluster.tryPut(node, yaml);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private boolean lacksOnlyAConfiguration(NodeCluster cluster) {
        return IntStream.range(0, StoredData.nodes(release))
                .allMatch(node -> cluster.readiness(node).contains("PUT /v1/config"));
    }

    private void writeAccess(StoredData data) throws GeneralSecurityException {
        revoke(data, 0, "mallory");
        generated.put("token.ci", token(data, 0, "ci"));
        data.admin(0, "POST", "/v1/upstreams/retired/endpoints/127.0.0.1:2/drain", "");

        TestCertificate certificate = TestCa.root("unused")
                .leaf("partner")
                .hosts("partner.example.com")
                .valid(WRITTEN.minus(Duration.ofDays(1)), WRITTEN.plus(Duration.ofDays(90)))
                .signedByItself();
        HttpResponse<String> upload = data.cluster.send(
                0,
                "PUT",
                "/v1/certificates/partner",
                "application/x-pem-file",
                certificate.chainPem() + certificate.keyPem());
        assertThat(upload.statusCode()).as(upload.body()).isBetween(200, 201);
        generated.put("certificate", Sha256.hex(certificate.leaf().getEncoded()));
        if (release == V0_3_0) {
            generated.put("revocation.pardoned", revoke(data, 0, "pardoned"));
        }
    }

    private static String revoke(StoredData data, int node, String consumer) {
        return revoke(data, node, "consumer", consumer);
    }

    private static String revoke(StoredData data, int node, String kind, String value) {
        return data.admin(node, "POST", "/v1/revocations", "{\"kind\":\"%s\",\"value\":\"%s\"}".formatted(kind, value))
                .findPath("id")
                .asString();
    }

    private static String token(StoredData data, int node, String name) {
        return data.admin(node, "POST", "/v1/tokens", "{\"name\":\"" + name + "\",\"role\":\"viewer\"}")
                .path("secret")
                .asString();
    }

    private void writeCounts(StoredData data) {
        data.admin(0, "POST", "/v1/maintenance/works/on", "");
        for (int i = 0; i < 3; i++) {
            expect(200, data.request(0, "/quota", "alice-key"));
        }
        for (int i = 0; i < 2; i++) {
            expect(500, data.request(0, "/broken", ""));
        }
        Await.until(
                () -> "the alert is sent: " + data.get(0, "/v1/alerts"),
                () -> data.get(0, "/v1/alerts").findValuesAsString("status").contains("sent"));
        generated.put("alert.since", data.get(0, "/v1/alerts").findPath("since").asString());
        String group = data.get(0, "/v1/errors?route=broken").at("/groups/0/id").asString();
        data.admin(0, "POST", "/v1/errors/" + group + "/mute", "");
        data.admin(0, "POST", "/v1/errors/" + group + "/comments", "{\"text\":\"known\"}");
    }

    /** Each kind of row is written before and after a snapshot of the log. */
    private void writeCustomers(StoredData data) throws GeneralSecurityException {
        data.admin(
                0,
                "PUT",
                "/v1/consumers/bob",
                "{\"plan\":\"gold\",\"external-id\":\"cus_1\",\"metadata\":{\"seats\":5}}");
        String bob = data.admin(0, "POST", "/v1/consumers/bob/keys", "{\"name\":\"main\"}")
                .path("key")
                .asString();
        generated.put("key.bob", bob);
        for (int i = 0; i < 4; i++) {
            expect(200, data.request(0, "/sold", bob));
        }
        expect(200, data.request(0, "/quota", bob));
        String registration = data.registerBackend();
        data.admin(
                0, "POST", "/v1/budgets/prepaid/top-ups", "{\"key\":\"bob\",\"amount\":\"25\",\"id\":\"payment-2\"}");
        spend(data, bob);
        pay(data, bob);

        for (int key = 0; key < StoredData.MANY_KEYS; key++) {
            expect(200, data.request(0, "/many", "key-" + key));
        }

        signUp(data);
        data.admin(
                0, "POST", "/v1/budgets/prepaid/top-ups", "{\"key\":\"alice\",\"amount\":\"10\",\"id\":\"payment-1\"}");
        spend(data, bob);
        spend(data, "alice-key");
        pay(data, "alice-key");
        data.admin(0, "DELETE", registration, "");
    }

    private void signUp(StoredData data) throws GeneralSecurityException {
        expect(200, data.portal("PUT", "plan", "{\"plan\":\"free\"}"));
        String carol = expect(201, data.portal("POST", "keys", "{\"name\":\"laptop\"}"))
                .path("key")
                .asString();
        generated.put("key.carol", carol);
        JsonNode account = expect(202, data.portal("PUT", "plan", "{\"plan\":\"gold\"}"));
        generated.put("consumer.carol", account.path("consumer").asString());
        for (int i = 0; i < 2; i++) {
            expect(200, data.request(0, "/sold", carol));
        }
    }

    private static void spend(StoredData data, String key) {
        expect(200, data.complete("/monthly", key));
        expect(200, data.complete("/prepaid", key));
    }

    private static void pay(StoredData data, String key) {
        expect(200, data.pay(key, "order-1", "{}"));
        Await.until(
                () -> "the response is stored",
                () -> data.pay(key, "order-1", "{}").status() == 200);
    }

    /** The node runs on the last day of May, and then starts again at {@link StoredData#WRITTEN}. */
    private static void closeAMonth(StoredData data) {
        for (int i = 0; i < 3; i++) {
            expect(200, data.request(0, "/metered", "dave-key"));
        }
        Await.until(
                () -> "the units: " + data.get(0, "/v1/bills/current"),
                () -> data.get(0, "/v1/bills/current").at("/lines/0/units").asInt() == 3);
        stop(data.cluster, 0);
        FakeTime.startingAt(WRITTEN).forEach(data.cluster::set);
        data.cluster.startAgain(0);
        Await.until(
                () -> "May is closed",
                () -> !data.get(0, "/v1/bills").path("closed").isEmpty());
        for (int i = 0; i < 2; i++) {
            expect(200, data.request(0, "/metered", "dave-key"));
        }
    }

    /** One colleague is a member, one was removed, and one invitation is open. */
    private void writeTeam(StoredData data) throws GeneralSecurityException {
        for (String colleague : List.of("erin", "frank")) {
            expect(200, data.portalAs(colleague, "POST", "invitation/accept", "{\"token\":\"" + invite(data) + "\"}"));
        }
        String frank =
                expect(200, data.portal("GET", "team", "")).at("/members/2/id").asString();
        expect(200, data.portal("DELETE", "team/members/" + frank, ""));
        generated.put("invitation", invite(data));
    }

    private static String invite(StoredData data) throws GeneralSecurityException {
        return expect(201, data.portal("POST", "team/invitations", ""))
                .path("token")
                .asString();
    }

    /** The log also has the region of the voter. */
    private void writeRegion(StoredData data) {
        String endpoint = data.backend.address();
        generated.put("endpoint", endpoint);
        data.admin(0, "PUT", "/v1/upstreams/regional/registrations/" + endpoint + "?ttl=1d&region=eu&zone=a", "");
        Await.until(
                () -> "the backend is in use",
                () -> data.cluster.get(0, "/v1/upstreams").contains(endpoint));
        expect(200, data.request(0, "/regional", "session-1"));
    }

    /** Its id is kept for a consumer that returns with the same name and external id. */
    private static void writeFormerConsumer(StoredData data) {
        data.admin(0, "PUT", "/v1/consumers/gina", StoredData.GINA);
        expect(200, data.request(0, "/quota", "gina-key"));
        data.admin(0, "DELETE", "/v1/consumers/gina", "");
    }

    private static void writeBans(StoredData data) {
        for (int i = 0; i < StoredData.MANY_BANS; i++) {
            data.admin(
                    0,
                    "POST",
                    "/v1/bans",
                    "{\"address\":\"203.0.113." + i + "\",\"for\":\"1d\",\"reason\":\"scraping\"}");
        }
        Await.until(
                () -> "the policy bans",
                () -> data.request(0, "/guarded", "scanner-key").status() == 403);
        Await.until(
                () -> "the audit log has the ban",
                () -> data.cluster.get(0, "/v1/audit?limit=1000").contains("abusers"));
    }

    /** Each {@link StoredCaller} gets a top-up, spends a round of it, is counted for a round, and is banned with its first credential. */
    private void writeCallers(StoredData data) throws GeneralSecurityException {
        data.admin(0, "PUT", "/v1/consumers/paul", """
                {"plan":"units","jwt":[{"issuer":"%s","subject":"paul-client"}],"api-keys":[
                  {"name":"main","sha256":"%s"},{"name":"leaked","sha256":"%s"},{"name":"deleted","sha256":"%s"}]}
                """.formatted(
                        ISSUER, Sha256.hex("paul-key"), Sha256.hex("paul-leaked"), Sha256.hex("paul-deleted")));
        data.admin(0, "PUT", "/v1/consumers/quinn", "{\"plan\":\"units\"}");
        billALogin(data);

        String registration = data.registerBackend();
        for (StoredCaller caller : StoredCaller.values()) {
            data.admin(0, "POST", caller.topUps(), caller.topUp());
            for (String header : caller.round()) {
                for (String budget : caller.budgets()) {
                    expect(200, data.completeWith("/" + budget, header));
                }
            }
        }
        data.admin(0, "DELETE", registration, "");
        countCallers(data);

        for (StoredCaller caller : StoredCaller.values()) {
            String header = caller.credentials().getFirst();
            Await.until(
                    () -> caller + " is banned",
                    () -> data.requestWith("/misuse", header).status() == 403);
        }
        Await.until(
                () -> "the audit log has the bans",
                () -> data.cluster.get(0, "/v1/audit?limit=1000").split("misuse").length
                        > StoredCaller.values().length);
        data.admin(0, "POST", "/v1/bans", "{\"consumer\":\"tess\",\"policy\":\"misuse\",\"for\":\"1d\"}");
    }

    /** The subject {@code rita} signs up in the portal, and gets a plan with a price. */
    private void billALogin(StoredData data) throws GeneralSecurityException {
        String rita = expect(200, data.portalAs("rita", "PUT", "plan", "{\"plan\":\"free\"}"))
                .path("consumer")
                .asString();
        generated.put("consumer.rita", rita);
        String key = expect(201, data.portalAs("rita", "POST", "keys", "{\"name\":\"laptop\"}"))
                .path("key")
                .asString();
        data.admin(0, "PATCH", "/v1/consumers/" + rita, "{\"plan\":\"units\"}");
        for (int i = 0; i < 7; i++) {
            expect(200, data.request(0, "/units", key));
        }
    }

    /** One round of requests of each caller and each address. */
    private static void countCallers(StoredData data) throws GeneralSecurityException {
        for (StoredCaller caller : StoredCaller.values()) {
            for (String header : caller.round()) {
                expect(200, data.requestWith("/calls", header));
                expect(caller.isConsumer() ? 200 : 403, data.requestWith("/units", header));
            }
        }
        expect(200, data.requestWith("/subjects", bearer(ISSUER, "sam")));
        StoredData.ADDRESSES.forEach((address, requests) -> IntStream.range(0, requests)
                .forEach(_ -> expect(200, data.requestWith("/addresses", "X-Forwarded-For: " + address))));
    }

    private void writeWithdrawals(StoredData data) {
        revoke(data, 0, "api-key", Sha256.hex("ines-leaked"));
        revoke(data, 0, "api-key", Sha256.hex("paul-leaked"));
        revoke(data, 0, "token", "leaked");
        revoke(data, 0, "consumer", "rex");
        data.admin(0, "DELETE", "/v1/consumers/paul/keys/deleted", "");
        JsonNode token = data.admin(0, "POST", "/v1/tokens", "{\"name\":\"former\",\"role\":\"viewer\"}");
        generated.put("token.former", token.path("secret").asString());
        data.admin(0, "DELETE", "/v1/tokens/" + token.findPath("id").asString(), "");
    }

    /** The source {@code git} applies the part {@code shop}, in one revision for each content of its bundled file. */
    private static void writeFolder(StoredData data, String... pages) {
        data.admin(0, "PUT", "/v1/secrets/partners", StoredData.NAMED_SECRET);
        for (String page : pages) {
            String content = "{\"page\":\"" + page + "\"}";
            data.admin(0, "PUT", "/v1/files/" + Sha256.hex(content), content);
            data.admin(
                    0,
                    "PUT",
                    "/v1/config/sources/git",
                    "{\"parts\":{\"shop\":%s},\"files\":{\"shop/401.json\":\"%s\"}}"
                            .formatted(StringNode.valueOf(SHOP), Sha256.hex(content)));
        }
    }

    /** An orderly stop would merge the changed rows into the file of their minute. */
    private static void crashWithChangedUsage(StoredData data, Path usage) {
        FakeTime.startingAt(WRITTEN.plus(Duration.ofMinutes(5))).forEach(data.cluster::set);
        data.cluster.startAgain(0);
        for (int route = 0; route < LATE_ROUTES; route++) {
            expect(200, data.request(0, "/late-" + route, "alice-key"));
        }
        awaitFile(usage, "MINUTE-.*-" + LATE_ROUTES + "(\\.usage1|-after-.*)");
        expect(200, data.request(0, "/late-0", "dave-key"));
        awaitFile(usage, "MINUTE-.*-after-" + LATE_ROUTES + "\\.change1");
        data.cluster.node(0).kill();
    }

    private static void awaitFile(Path folder, String pattern) {
        Await.result(
                names -> pattern + " among " + names,
                () -> List.of(Objects.requireNonNull(folder.toFile().list())),
                names -> names.stream().anyMatch(name -> name.matches(pattern)));
    }

    /** The command line of the release encrypts it. */
    private void writeBackup(NodeCluster cluster, Path folder, Path target) throws IOException {
        Path file = folder.resolve("backup");
        ProcessBuilder command = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        release.classPath(),
                        "io.weir.cli.Cli",
                        "backup",
                        file.toString())
                .inheritIO();
        command.environment().put("WEIR_SERVER", cluster.admin(0, "").toString());
        command.environment()
                .put("WEIR_TOKEN_FILE", folder.resolve("admin-token").toString());
        command.environment().put("WEIR_BACKUP_PASSPHRASE", StoredData.passphrase(release));
        assertThat(command.start().onExit().join().exitValue()).isZero();
        Files.write(target, Files.readAllBytes(file));
    }

    /** Node 0 has stopped, and misses a revision and a deletion. Then each node runs alone, and stores what no other one has. */
    private void diverge(StoredData data) {
        NodeCluster cluster = data.cluster;
        Await.until(
                () -> "node 0 has left",
                () -> !data.get(1, "/v1/cluster").path("members").toString().contains("node-0"));
        configure(cluster, 1, "three");
        data.admin(1, "DELETE", "/v1/revocations/" + generated.remove("revocation.pardoned"), "");
        stop(cluster, 1);
        stop(cluster, 2);
        for (int node = 0; node < 3; node++) {
            cluster.set(node + ":weir.cluster.seeds=127.0.0.1:" + cluster.clusterPort(node));
            cluster.startAgain(node);
            revoke(data, node, "only-" + node);
            generated.put("token.only-" + node, token(data, node, "only-" + node));
            expect(200, data.request(node, "/quota", "alice-key"));
            stop(cluster, node);
        }
    }

    private static JsonNode expect(int status, WireMessage response) {
        assertThat(response.status()).as(response.body()).isEqualTo(status);
        return json(response.body().startsWith("{") ? response.body() : "{}");
    }

    private static void stop(NodeCluster cluster, int node) {
        assertThat(cluster.node(node).terminate())
                .as(cluster.node(node).output())
                .isZero();
    }

    private void pack(Path folder, String names, Path archive) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        files.put(
                StoredData.GENERATED,
                bytes(generated.entrySet().stream().map(entry -> entry + "\n").collect(Collectors.joining())));
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                String name = folder.relativize(file).toString();
                if (name.matches(names)) {
                    files.put(name, Files.readAllBytes(file));
                }
            }
        }
        files.forEach((name, content) -> assertThat(new String(content, StandardCharsets.ISO_8859_1))
                .as(name)
                .doesNotContain(folder.toString(), System.getProperty("user.dir"), System.getProperty("java.home")));
        Files.createDirectories(archive.getParent());
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTimeLocal(LocalDateTime.ofInstant(WRITTEN, ZoneOffset.UTC));
                zip.putNextEntry(entry);
                zip.write(file.getValue());
            }
        }
    }
}
