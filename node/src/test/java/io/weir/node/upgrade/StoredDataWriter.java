package io.weir.node.upgrade;

import static io.weir.node.testkit.PreviousRelease.V0_2_0;
import static io.weir.node.testkit.PreviousRelease.V0_3_0;
import static io.weir.node.testkit.PreviousRelease.V0_4_0;
import static io.weir.node.testkit.PreviousRelease.V0_5_0;
import static io.weir.node.testkit.PreviousRelease.V0_6_0;
import static io.weir.node.upgrade.StoredData.WRITTEN;
import static io.weir.node.upgrade.StoredData.bytes;
import static io.weir.node.upgrade.StoredData.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.node.testkit.FakeTime;
import io.weir.node.testkit.NodeCluster;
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
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams:
              - { name: app, endpoints: [{ address: "127.0.0.1:1", backup: true }] } # 0.4.0
              - { name: retired, endpoints: ["127.0.0.1:2"] }
              - { name: regional, endpoints: [{ address: "127.0.0.1:1", backup: true }], sticky: { key: "header:X-Key", scope: region } } # 0.5.0
            consumers:
              - { name: alice, api-keys: [{ sha256: "@ALICE@" }] }
              - { name: mallory, api-keys: [{ sha256: "@MALLORY@" }] }
              - { name: dave, plan: metered, external-id: cus_2, api-keys: [{ sha256: "@DAVE@" }] } # 0.5.0
              - { name: scanner, api-keys: [{ sha256: "@SCANNER@" }] } # 0.5.0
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
            @LATE@ # 0.6.0
            plans: # 0.4.0
              - { name: free, routes: [sold], quota: { requests: 3, per: month } } # 0.4.0
              - { name: gold, routes: [sold], quota: { requests: 100, per: month }, approval: true } # 0.4.0
              - { name: metered, routes: [metered], price: { fixed: 31, unit: 0.5 } } # 0.5.0
            alerts: # 0.2.0
              - { name: broken, when: "errors(broken) >= 1 over 30m", to: { webhook: "env:WEBHOOK" } } # 0.2.0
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
            if (release.isAtLeast(V0_4_0)) {
                writeCustomers(data);
            }
            if (release.isAtLeast(V0_5_0)) {
                writeTeam(data);
                writeRegion(data);
                writeFormerConsumer(data);
            }
            stop(cluster, 0);
            if (release == V0_3_0) {
                diverge(data);
            }
            if (release.isAtLeast(V0_6_0)) {
                crashWithChangedUsage(data, folder.resolve("node-0/usage"));
            }
            pack(folder);
            if (release.isAtLeast(V0_5_0)) {
                cluster.startAgain(0);
                writeBackup(cluster, folder, classPath);
            }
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
        return data.admin(node, "POST", "/v1/revocations", "{\"kind\":\"consumer\",\"value\":\"" + consumer + "\"}")
                .findPath("id")
                .asText();
    }

    private static String token(StoredData data, int node, String name) {
        return data.admin(node, "POST", "/v1/tokens", "{\"name\":\"" + name + "\",\"role\":\"viewer\"}")
                .path("secret")
                .asText();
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
                () -> data.get(0, "/v1/alerts").findValuesAsText("status").contains("sent"));
        generated.put("alert.since", data.get(0, "/v1/alerts").findPath("since").asText());
        String group = data.get(0, "/v1/errors?route=broken").at("/groups/0/id").asText();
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
                .asText();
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
                .asText();
        generated.put("key.carol", carol);
        JsonNode account = expect(202, data.portal("PUT", "plan", "{\"plan\":\"gold\"}"));
        generated.put("consumer.carol", account.path("consumer").asText());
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
                expect(200, data.portal("GET", "team", "")).at("/members/2/id").asText();
        expect(200, data.portal("DELETE", "team/members/" + frank, ""));
        generated.put("invitation", invite(data));
    }

    private static String invite(StoredData data) throws GeneralSecurityException {
        return expect(201, data.portal("POST", "team/invitations", ""))
                .path("token")
                .asText();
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
    private void writeBackup(NodeCluster cluster, Path folder, String classPath) throws IOException {
        Path file = folder.resolve("backup");
        ProcessBuilder command = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        classPath,
                        "io.weir.cli.Cli",
                        "backup",
                        file.toString())
                .inheritIO();
        command.environment().put("WEIR_SERVER", cluster.admin(0, "").toString());
        command.environment()
                .put("WEIR_TOKEN_FILE", folder.resolve("admin-token").toString());
        command.environment().put("WEIR_BACKUP_PASSPHRASE", StoredData.passphrase(release));
        assertThat(command.start().onExit().join().exitValue()).isZero();
        Files.write(StoredData.backup(release), Files.readAllBytes(file));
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

    private void pack(Path folder) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        files.put(
                StoredData.GENERATED,
                bytes(generated.entrySet().stream().map(entry -> entry + "\n").collect(Collectors.joining())));
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                String name = folder.relativize(file).toString();
                if (name.matches("node-\\d/.*")) {
                    files.put(name, Files.readAllBytes(file));
                }
            }
        }
        files.forEach((name, content) -> assertThat(new String(content, StandardCharsets.ISO_8859_1))
                .as(name)
                .doesNotContain(folder.toString(), System.getProperty("user.dir"), System.getProperty("java.home")));
        Files.createDirectories(StoredData.archive(release).getParent());
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(StoredData.archive(release)))) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTimeLocal(LocalDateTime.ofInstant(WRITTEN, ZoneOffset.UTC));
                zip.putNextEntry(entry);
                zip.write(file.getValue());
            }
        }
    }
}
