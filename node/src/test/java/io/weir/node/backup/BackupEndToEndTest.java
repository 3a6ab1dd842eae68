package io.weir.node.backup;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.secrets.ClusterSecret;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestCli;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("cluster")
@Tag("slow")
@ExtendWith(RememberedKeys.class)
class BackupEndToEndTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
              - { name: three, rate-limit: { key: address, quota: { requests: 3, per: month } } }
            routes:
              - { name: private, match: { path: /private }, policies: [keys], respond: { status: 200 } }
              - { name: counted, match: { path: /counted }, policies: [three], respond: { status: 200 } }
            """;

    private static final String EMPTY = "weir: 1\nlisteners: [{ name: public, address: '127.0.0.1:@PORT@' }]";

    @TempDir
    private Path folder;

    private int port;
    private String acme = "";
    private String banned = "";
    private String token = "";

    @Test
    void restoresIntoTheRunningClusterAndIntoANewOne() throws IOException {
        try (EmbeddedCluster first = EmbeddedCluster.start(folder.resolve("first"), 1, DOCUMENT)) {
            port = first.dataPort(0);
            crash(first);
            fill(first);
            weir(first, 0, "backup saved");
            restoreIntoRunning(first);
        }
        try (EmbeddedCluster second = EmbeddedCluster.start(folder.resolve("second"), 1, EMPTY)) {
            restoreIntoNew(second);
            restoreOfRelease(second);
        }
        try (EmbeddedCluster third = withGeneratedSecret("third")) {
            assertThat(weir(third, 2, "restore saved --yes"))
                    .as("a secret that the operator has provided is in no backup")
                    .contains("encrypted with another cluster secret");
        }
    }

    @Test
    @NeedsFeature(PORTAL)
    void aScheduledBackupHasTheEventsThatWait() throws IOException {
        AtomicBoolean accepts = new AtomicBoolean();
        List<String> accepted = new CopyOnWriteArrayList<>();
        Path saved = Files.createDirectory(folder.resolve("saved"));
        Files.writeString(folder.resolve("passphrase"), "\uFEFFa passphrase for tests\r\n");
        Files.writeString(folder.resolve("secret"), "whsec_" + "abcd".repeat(8));
        String schedule = "backups: [{ name: daily, folder: '%s', passphrase: 'file:%s/passphrase' }]\n";
        try (TestBackend receiver = TestBackend.answering(request -> accepts.get() && accepted.add(request.body())
                ? TestBackend.ok("")
                : "HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n")) {
            String document = EMPTY
                    + "\nwebhooks: [{ name: billing, url: 'http://%s/', secret: 'file:%s/secret' }]\n"
                            .formatted(receiver.address(), folder);
            String file;
            try (EmbeddedCluster first = EmbeddedCluster.start(folder.resolve("first"), 1, document)) {
                first.send(0, "PUT", "/v1/consumers/waiting", "application/json", "{}");
                Await.until(() -> "an attempt", () -> !receiver.requests().isEmpty());
                assertThat(first.tryPut(0, first.document(document + schedule.formatted("/not-mounted", folder)))
                                .body())
                        .contains("backup daily: /not-mounted is not a folder");
                first.configure(document + schedule.formatted(saved, folder));
                file = awaitBackup(first);
                assertThat(weir(first, 0, "get backups")).contains("daily", file);
                assertThat(first.get(0, "/metrics")).contains("weir_backup_overdue{backup=\"daily\"} 0");
            }

            accepts.set(true);
            try (EmbeddedCluster second = EmbeddedCluster.start(folder.resolve("second"), 1, document)) {
                assertThat(weir(second, 0, "backup --verify " + file)).contains("is intact");
                // The queue has passed the saved event.
                second.send(0, "PUT", "/v1/consumers/later", "application/json", "{}");
                Await.until(() -> "the later event", () -> !accepted.isEmpty());
                Instant beforeRestore = Instant.now().truncatedTo(ChronoUnit.SECONDS);
                weir(second, 0, "restore --yes " + file);

                Await.until(() -> "the saved event", () -> accepted.toString().contains("waiting"));
                assertThat(second.get(0, "/v1/consumer-events")).contains("waiting", "later");
                String own = awaitBackup(second);
                assertThat(new FolderStore(saved).list("")).hasSize(2);
                // So small a restore is usually over before a backup could begin, even without the pause.
                assertThat(Instant.parse(json(second, "/v1/backups")
                                .at("/backups/0/last")
                                .asString()))
                        .as("the restore has paused the schedule")
                        .isAfterOrEqualTo(beforeRestore.plus(ScheduledBackups.PAUSE));
                assertThat(weir(second, 0, "restore --dry-run " + own))
                        .as("the schedule has waited for the end of the restore")
                        .doesNotContain("stored consumer");

                Files.write(Path.of(own), Arrays.copyOf(Files.readAllBytes(Path.of(own)), 500));
                assertThat(weir(second, 2, "backup --verify " + own)).contains("damaged");
            }
        }
    }

    @Test
    void certificatesAreRestoredIntoANodeThatHasGeneratedAnotherSecret() throws IOException {
        Path saved = Files.createDirectory(folder.resolve("saved"));
        Files.writeString(folder.resolve("passphrase"), "a passphrase for tests");
        String scheduled;
        String secret;
        try (EmbeddedCluster first = withGeneratedSecret("first")) {
            secret = Files.readString(folder.resolve("first/node-0/cluster-secret"))
                    .strip();
            uploadCertificate(first);
            first.configure(EMPTY + "\ncertificates: [{ name: shop, uploaded: true }]\n"
                    + "backups: [{ name: daily, folder: '%s', passphrase: 'file:%s/passphrase' }]"
                            .formatted(saved, folder));
            scheduled = awaitBackup(first);
            assertThat(weir(first, 0, "backup manual")
                            + first.get(0, "/v1/audit")
                            + first.node(0).output())
                    .doesNotContain(secret);
        }
        for (String file : List.of("manual", scheduled)) {
            try (EmbeddedCluster next =
                    withGeneratedSecret("for-" + Path.of(file).getFileName())) {
                String output = weir(next, 0, "restore --yes " + file);

                assertThat(next.get(0, "/v1/certificates")).contains("shop.example.com");
                assertThat(output + next.get(0, "/v1/audit") + next.node(0).output())
                        .doesNotContain(secret);
            }
        }
    }

    private EmbeddedCluster withGeneratedSecret(String name) throws IOException {
        Path file = ClusterSecret.generate(
                Files.createDirectories(folder.resolve(name).resolve("node-0")));
        return EmbeddedCluster.start(folder.resolve(name), 1, EMPTY, "weir.cluster.secret-file=" + file);
    }

    private static String awaitBackup(EmbeddedCluster cluster) {
        Supplier<String> file =
                () -> json(cluster, "/v1/backups").at("/backups/0/file").asString();
        Await.until(() -> cluster.get(0, "/v1/backups"), () -> !file.get().isEmpty());
        return file.get();
    }

    /** Written by that release, with the stored consumer {@code earlier} and one revocation. */
    private void restoreOfRelease(EmbeddedCluster cluster) throws IOException {
        Files.writeString(folder.resolve("passphrase"), "a backup of 0.4.0");
        Files.copy(Path.of("src/test/resources/stored-data/backup-0.4.0.weir"), folder.resolve("old"));

        weir(cluster, 0, "restore old --yes --passphrase-file passphrase");

        assertThat(cluster.get(0, "/v1/consumers/earlier")).contains("30a613f42417f096");
        assertThat(cluster.get(0, "/v1/revocations")).contains("gone", "banned");
        assertThat(cluster.get(0, "/v1/config")).contains("/private").doesNotContain("/counted");
    }

    private void crash(EmbeddedCluster cluster) {
        assertThat(status("/private", "")).isEqualTo(401);
        Await.until(
                () -> "the node has begun to count", () -> Files.exists(folder.resolve("first/node-0/usage/counting")));
        cluster.node(0).kill();
        cluster.startAgain(0);
    }

    private void uploadCertificate(EmbeddedCluster cluster) throws IOException {
        TestCertificate certificate =
                TestCa.root("ca").leaf("shop").hosts("shop.example.com").issue();
        Files.writeString(folder.resolve("shop.pem"), certificate.chainPem() + certificate.keyPem());
        weir(cluster, 0, "cert upload shop shop.pem");
    }

    private void fill(EmbeddedCluster cluster) throws IOException {
        uploadCertificate(cluster);
        cluster.configure(DOCUMENT + "certificates: [{ name: shop, uploaded: true }]\n");
        acme = firstLine(weir(cluster, 0, "key new acme --name ci --part main"));
        banned = firstLine(weir(cluster, 0, "key new banned --part main"));
        token = firstLine(weir(cluster, 0, "token new deploy --role admin"));
        weir(cluster, 0, "revoke consumer banned");
        assertThat(status("/counted", "")).isEqualTo(200);
        awaitSpent(cluster, 1);
    }

    private void restoreIntoRunning(EmbeddedCluster cluster) {
        weir(cluster, 0, "revoke consumer acme");
        weir(cluster, 0, "key delete acme ci --yes");
        weir(cluster, 0, "token revoke deploy --yes");
        assertThat(status("/counted", "")).isEqualTo(200);
        awaitSpent(cluster, 2);
        long before = revision(cluster);

        assertThat(weir(cluster, 2, "restore saved"))
                .contains("leave the admin token deploy revoked", "set back 1 quota count, by 1 request", "add --yes")
                .doesNotContain("valid again");
        assertThat(weir(cluster, 2, "restore saved --yes --no-new-access"))
                .contains("the consumer acme with an API key", "nothing was changed");

        assertThat(status("/private", acme)).isEqualTo(401);
        String state =
                cluster.post(0, "/v1/backup", "", cluster.token()).body().replaceAll("\\{\"(usage|rows).*\n", "");
        assertThat(cluster.post(0, "/v1/restore?plan=outdated", state, cluster.token())
                        .statusCode())
                .isEqualTo(409);

        weir(cluster, 0, "restore saved --yes");
        assertThat(revision(cluster)).isEqualTo(before + 1);
        assertThat(status("/private", acme)).as("stays withdrawn").isEqualTo(401);
        assertThat(cluster.get(0, "/v1/tokens")).doesNotContain("deploy");
        weir(cluster, 0, "restore saved --yes --accept deploy");
        assertRestored(cluster, 2);
        assertThat(cluster.get(0, "/v1/audit")).contains("/v1/backup");
    }

    private void restoreIntoNew(EmbeddedCluster cluster) throws IOException {
        try (ServerSocket taken = new ServerSocket()) {
            taken.setReuseAddress(true);
            taken.bind(new InetSocketAddress("127.0.0.1", port));
            assertThat(weir(cluster, 2, "restore saved --yes")).contains("cannot use the configuration");
            assertThat(cluster.get(0, "/v1/revocations")).doesNotContain("banned");
        }
        weir(cluster, 0, "restore saved --yes");
        assertRestored(cluster, 1);
        assertThat(status("/private", acme)).isEqualTo(200);
        assertThat(json(cluster, "/v1/usage/consumers").path("crashes")).hasSize(1);
        assertThat(cluster.get(0, "/v1/certificates")).contains("shop.example.com");
        assertThat(status("/counted", "")).isEqualTo(200);
        assertThat(status("/counted", "")).isEqualTo(200);
        assertThat(status("/counted", "")).isEqualTo(429);
    }

    private void assertRestored(EmbeddedCluster cluster, int usage) {
        assertThat(status("/private", banned)).isEqualTo(401);
        assertThat(cluster.get(0, "/v1/whoami", token)).contains("deploy");
        assertThat(spent(cluster)).isOne();
        assertThat(json(cluster, "/v1/usage?route=counted")
                        .at("/total/requests")
                        .asInt())
                .isEqualTo(usage);
        assertThat(cluster.get(0, "/v1/audit")).contains("/v1/tokens", "/v1/restore?plan=");
    }

    private void awaitSpent(EmbeddedCluster cluster, long requests) {
        Await.until(() -> requests + " stored requests", () -> spent(cluster) == requests);
    }

    private long spent(EmbeddedCluster cluster) {
        return json(cluster, "/v1/limits?policy=three&key=127.0.0.1")
                .at("/quota/spent")
                .asLong();
    }

    private long revision(EmbeddedCluster cluster) {
        return json(cluster, "/v1/config/parts").path("revision").asLong();
    }

    private static JsonNode json(EmbeddedCluster cluster, String path) {
        return DataFormat.JSON.mapper().readTree(cluster.get(0, path));
    }

    private int status(String path, String key) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", port))) {
            return client.get(path, "X-Api-Key: " + key + "\r\n").status();
        }
    }

    private static String firstLine(String output) {
        return output.lines().findFirst().orElseThrow();
    }

    private String weir(EmbeddedCluster cluster, int status, String line) {
        return TestCli.run(cluster, folder, folder.resolve("first/admin-token"), status, line);
    }
}
