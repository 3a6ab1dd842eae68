package io.weir.node.app;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.TestCli;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Access that was withdrawn stays withdrawn, and no change loses money, unless the operator names it. One node, with the command line. */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WithdrawalsEndToEndTest {
    private static final String BASE = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { query: key } }] } }
            routes:
              - { name: api, match: { path: /api }, policies: [keys], respond: { body: in } }
            """;

    private Path folder;
    private Path token;
    private EmbeddedCluster cluster;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        cluster = EmbeddedCluster.start(folder, 1, BASE);
        token = Files.writeString(folder.resolve("token-of-the-test"), cluster.token());
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private String cli(int status, String line) {
        return TestCli.run(cluster, folder, token, status, line);
    }

    private String secret(String line) {
        return cli(0, line).lines().findFirst().orElseThrow();
    }

    private int get(String target) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(0)))) {
            return client.get(target).status();
        }
    }

    private String apply(int status, String text, String options) throws IOException {
        Files.writeString(folder.resolve("next.yaml"), cluster.document(text));
        return cli(status, "apply next.yaml --yes" + options);
    }

    private String revision() {
        return cluster.get(0, "/v1/config/parts").replaceFirst("(?s).*?\"revision\"\\s*:\\s*(\\d+).*", "$1");
    }

    private static String with(String consumer, String key) {
        return BASE
                + "consumers: [{ name: %s, api-keys: [{ name: k, sha256: \"%s\" }] }]\n"
                        .formatted(consumer, Hashes.sha256(key));
    }

    @Test
    void aRestoreGivesAccessBackOnlyByName() throws IOException {
        apply(0, with("configured", "of-the-file"), " --accept *");
        String revoked = secret("key new revoked --name k");
        String deleted = secret("key new rotated --name k");
        String gone = secret("key new gone");
        String kept = secret("key new kept");
        String admin = secret("token new leaked --role admin");
        cli(0, "backup before.weir");
        cli(0, "key revoke revoked k");
        cli(0, "key delete rotated k --yes");
        cli(0, "delete consumer gone --yes");
        cli(0, "token revoke leaked --yes");
        apply(0, BASE, "");

        assertThat(cli(2, "restore before.weir --yes")).contains("--accept configured");
        assertThat(get("/api?key=of-the-file")).isEqualTo(401);
        for (int repeated = 0; repeated < 2; repeated++) {
            assertThat(cli(0, "restore before.weir --yes --accept configured"))
                    .contains("leave the admin token leaked revoked", "--accept rotated", "--accept gone");
            assertThat(get("/api?key=of-the-file")).isEqualTo(200);
            assertThat(get("/api?key=" + kept)).isEqualTo(200);
            assertThat(get("/api?key=" + revoked)).isEqualTo(401);
            assertThat(get("/api?key=" + deleted)).isEqualTo(401);
            assertThat(get("/api?key=" + gone)).isEqualTo(401);
            assertThat(cluster.status(0, "/v1/whoami", admin)).isEqualTo(401);
        }

        cli(0, "restore before.weir --yes --accept gone --accept leaked");
        assertThat(get("/api?key=" + gone)).isEqualTo(200);
        assertThat(cluster.status(0, "/v1/whoami", admin)).isEqualTo(200);
        assertThat(get("/api?key=" + deleted)).isEqualTo(401);
    }

    @Test
    void aRollbackRevivesNoKeyUnlessItNamesTheConsumer() throws IOException {
        apply(0, with("ann", "removed-by-an-edit"), " --accept *");
        String restore = "/v1/config/revisions/" + revision() + "/restore";
        apply(0, BASE, "");
        HttpResponse<String> rejected = cluster.post(0, restore, "", cluster.token());
        assertThat(rejected.statusCode()).isEqualTo(409);
        assertThat(rejected.body()).contains("not-accepted", "--accept ann");
        assertThat(get("/api?key=removed-by-an-edit")).isEqualTo(401);
        assertThat(cluster.post(0, restore + "?accept=ann", "", cluster.token()).statusCode())
                .isEqualTo(200);
        assertThat(get("/api?key=removed-by-an-edit")).isEqualTo(200);

        cli(0, "key delete ann k --yes");
        assertThat(cluster.post(0, restore, "", cluster.token()).statusCode()).isEqualTo(200);
        assertThat(get("/api?key=removed-by-an-edit"))
                .as("deleting has revoked it")
                .isEqualTo(401);
    }

    @Test
    @NeedsFeature(MODELS)
    void aBalanceIsNeitherLostNorInheritedInSilence() throws IOException {
        String paid = with("bob", "of-bob").replace("routes:\n", """
                  - { name: prepaid, budget: { key: consumer, balance: 0, prices: { m: { input: 1, output: 1 } } } }
                upstreams: [{ name: provider, endpoints: ["127.0.0.1:1"] }]
                routes:
                  - { name: chat, match: { path: /v1/** }, policies: [keys, prepaid], to: provider }
                """);
        apply(0, paid, " --accept *");
        cli(0, "budget top-up prepaid bob 25 --id payment-1");
        String before = revision();
        assertThat(apply(2, paid.replace("prepaid", "credit"), ""))
                .contains("balances of the budget prepaid", "--accept prepaid");
        assertThat(apply(2, paid.replace("name: bob", "name: robert"), "")).contains("--accept bob");
        assertThat(revision()).isEqualTo(before);

        apply(0, paid.replaceFirst("consumers:.*", ""), "");
        assertThat(apply(2, paid, "")).contains("bob would inherit a top-up of the budget prepaid");
        apply(0, paid, " --accept bob");
        apply(0, BASE, " --accept prepaid");
    }

    @Test
    void aBrokenFileKeepsNoKeyAndNoAddressValid() throws IOException {
        Path keys = Files.writeString(
                folder.resolve("keys.txt"), "one:" + Hashes.sha256("one") + "\ntwo:" + Hashes.sha256("two") + "\n");
        Path page = Files.writeString(folder.resolve("page.html"), "sorry");
        Path office = Files.writeString(folder.resolve("office.txt"), "127.0.0.1\n");
        Path bad = Files.writeString(folder.resolve("bad.txt"), "");
        String text = BASE.replace("routes:\n", """
                  - { name: listed, authenticate: { any-of: [{ api-key: { query: key, keys: "file:%s" } }] } }
                  - { name: pages, errors: { pages: [{ status: 404, body: { from: "file:%s" } }] } }
                  - { name: office, address: { allow: ["file:%s"], deny: ["file:%s"] } }
                routes:
                  - { name: listed, match: { path: /listed }, policies: [listed, pages], respond: { body: in } }
                  - { name: office, match: { path: /office }, policies: [office], respond: { body: in } }
                """.formatted(keys, page, office, bad));
        assertThat(apply(2, text, " --accept *")).contains("bad.txt: has no networks", "# empty");
        replace(bad, "# empty\n");
        apply(0, text, " --accept *");
        assertThat(get("/listed?key=one")).isEqualTo(200);
        assertThat(get("/office")).isEqualTo(200);

        Files.delete(page);
        replace(keys, "two:" + Hashes.sha256("two") + "\n");
        replace(office, "");
        Await.until(() -> "the key is rejected", () -> get("/listed?key=one") == 401);
        Await.until(() -> "the address is rejected", () -> get("/office") == 403);
        assertThat(get("/listed?key=two")).isEqualTo(200);
        assertThat(cluster.get(0, "/v1/status")).contains("page.html").doesNotContain("keys.txt");
        apply(0, BASE, "");
    }

    private void replace(Path file, String text) throws IOException {
        Files.move(Files.writeString(folder.resolve("next"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
