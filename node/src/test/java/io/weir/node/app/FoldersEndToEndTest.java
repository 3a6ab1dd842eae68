package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.app.InvitedMachines.Machine;
import io.weir.node.app.InvitedMachines.Outcome;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Folders, bundled files, named secrets and the role of a pipeline, through the command line. */
@Tag("cluster")
class FoldersEndToEndTest {
    private static final String MAIN = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:1" }]
            upstreams:
              - { name: app, endpoints: ["%s"] }
              - { name: keyed, endpoints: ["%<s"], credentials: { bearer: "secret:backend" } }
            policies:
              - { name: pages, errors: { pages: [{ body: { from: "bundle:pages/error.html" } }] } }
              - { name: blocked, address: { deny: ["bundle:lists/bad.txt"] } }
            routes:
              - { name: guarded, match: { path: /guarded }, policies: [pages, blocked], to: app }
              - { name: keyed, match: { path: /keyed }, to: keyed }
            """;
    private static final String SHOP = """
            weir: 1
            policies: [{ name: shop, address: { deny: ["bundle:shop/bad.txt"] } }]
            routes: [{ name: shop, match: { path: /shop }, policies: [shop], to: app }]
            """;
    private static final String DEBUG = "weir: 1\nroutes: [{ name: debug, match: { path: /debug }, to: app }]\n";
    private static final String SELF = "127.0.0.0/8\n";
    private static final String OTHERS = "192.0.2.0/24\n";

    @TempDir
    private Path folder;

    private final TestBackend backend = TestBackend.saying("fine");
    private InvitedMachines machines;
    private Machine first;

    @BeforeEach
    void prepare() throws IOException {
        machines = new InvitedMachines(folder);
        first = machines.machine("first");
        write("conf/weir.yaml", MAIN.formatted(backend.address()));
        write("conf/debug.yaml", DEBUG);
        write("conf/pages/error.html", "first page");
        // Several pieces of the log.
        write("conf/lists/bad.txt", SELF + OTHERS.repeat(30_000));
    }

    @AfterEach
    void stop() {
        machines.close();
        backend.close();
    }

    /** By a rename, as editors and git do. */
    private void write(String path, String text) throws IOException {
        Files.createDirectories(folder.resolve(path).resolveSibling(""));
        Files.move(
                Files.writeString(folder.resolve("next"), text), folder.resolve(path), StandardCopyOption.ATOMIC_MOVE);
    }

    private void startWithFolder() {
        first.startEmpty();
        setSecret(first, 0, "backend", "s3cr3t-one\n");
        first.cli(0, "apply conf");
    }

    private static String setSecret(Machine machine, int status, String name, String value) {
        Outcome outcome = machine.cli("secret set " + name, machine.dataDir.resolve("admin-token"), value);
        assertThat(outcome.status()).as(outcome.output()).isEqualTo(status);
        return outcome.output();
    }

    private String as(String token, int status, String line) {
        Outcome outcome = first.cli(line, folder.resolve(token), "");
        assertThat(outcome.status()).as("weir %s: %s", line, outcome.output()).isEqualTo(status);
        return outcome.output();
    }

    private void newToken(String name, String options) throws IOException {
        write(
                name,
                first.json("token new " + name + " " + options).path("secret").asString());
    }

    private static String get(Machine machine, String path) {
        try (WireClient client =
                new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), machine.port))) {
            WireMessage response = client.get(path);
            return response.status() + " " + response.body();
        }
    }

    private String credentialFrom(Machine machine) {
        assertThat(get(machine, "/keyed")).startsWith("200");
        return backend.request().field("Authorization").orElse("");
    }

    private int status(Machine machine, String method, String path, String token, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + machine.adminPort + path))
                .header(
                        "Authorization",
                        "Bearer " + Files.readString(folder.resolve(token)).strip())
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void emptyMachinesServeTheFilesAndSecretsAndARestoreBringsThemBack() throws IOException {
        startWithFolder();
        String token = first.invite("--nodes 2 " + first.ownAddress());
        Machine second = machines.machine("second").join(token);
        assertThat(get(second, "/guarded")).as("as an edge node").isEqualTo("403 first page");
        Machine third = machines.machine("third").join(token);
        first.awaitMembers("first core", "second core", "third core");
        List<Machine> all = List.of(first, second, third);
        all.forEach(machine -> assertThat(credentialFrom(machine)).isEqualTo("Bearer s3cr3t-one"));

        write("conf/pages/error.html", "second page");
        assertThat(third.cli(1, "diff conf"))
                .contains("policy pages: changed", "-first page", "+second page")
                .doesNotContain("bad.txt");
        assertThat(third.cli(0, "apply conf")).contains("Revision 2 is live");
        all.forEach(machine -> assertThat(get(machine, "/guarded")).isEqualTo("403 second page"));
        assertThat(first.cli(0, "apply conf")).contains("No changes");

        assertThat(setSecret(second, 0, "backend", "s3cr3t-two")).contains("upstreams/keyed credentials.bearer");
        all.forEach(machine ->
                Await.until(() -> "the new value", () -> credentialFrom(machine).endsWith("two")));
        assertThat(first.cli(0, "rollback")).contains("comes from the source folder");
        all.forEach(machine -> assertThat(get(machine, "/guarded")).isEqualTo("403 first page"));
        assertThat(credentialFrom(third)).as("no rollback restores a secret").endsWith("two");

        third.node().terminate();
        try (Stream<Path> copies = Files.walk(third.dataDir.resolve("bundle"))) {
            for (Path copy : copies.filter(Files::isRegularFile).toList()) {
                Files.writeString(copy, "x".repeat((int) Files.size(copy)));
            }
        }
        assertThat(get(third.start(), "/guarded"))
                .as("after damage of its copies")
                .isEqualTo("403 first page");

        first.cli(0, "backup saved.weir");
        Machine fresh = machines.machine("fresh").startEmpty();
        fresh.cli(0, "restore saved.weir --yes");
        assertThat(get(fresh, "/guarded")).isEqualTo("403 first page");
        assertThat(credentialFrom(fresh)).endsWith("two");
        fresh.cli(0, "show --to copy");
        assertThat(folder.resolve("copy/lists/bad.txt")).hasSameBinaryContentAs(folder.resolve("conf/lists/bad.txt"));
        fresh.cli(0, "diff copy");
        for (Machine machine : List.of(first, second, third, fresh)) {
            assertThat(machine.node().output()
                            + machine.cli(0, "get audit -o json")
                            + machine.cli(0, "get secrets -o json"))
                    .doesNotContain("s3cr3t");
        }
    }

    @Test
    void aFolderDeletesItsOwnPartsAndNoOthers() throws IOException {
        startWithFolder();
        write("other/shop.yaml", SHOP);
        write("other/shop/bad.txt", OTHERS);
        assertThat(first.cli(2, "apply other")).contains("has no part main", "--source");
        first.cli(0, "apply other --source other");

        Files.move(folder.resolve("conf/debug.yaml"), folder.resolve("conf/renamed.yaml"));
        first.cli(0, "apply conf");
        Files.delete(folder.resolve("conf/renamed.yaml"));
        assertThat(first.cli(1, "diff conf")).contains("route debug: removed");
        assertThat(first.cli(2, "apply conf")).contains("add --yes to delete routes/debug");
        first.cli(0, "apply conf --yes --confirm 1h");
        assertThat(get(first, "/debug")).startsWith("404");
        assertThat(get(first, "/shop")).startsWith("200");
        first.cli(0, "rollback");
        assertThat(first.cli(1, "diff conf"))
                .as("the part has its source again")
                .contains("route debug: removed");

        write("conf/shop.yaml", SHOP);
        write("conf/shop/bad.txt", SELF);
        assertThat(first.cli(2, "apply conf --yes")).contains("from the source other", "--take-over");
        first.cli(0, "apply conf --yes --take-over");
        assertThat(get(first, "/shop")).startsWith("403");
        String revision = first.json("history").get(0).path("id").asString();
        write("conf/pages/error.html", "later page");
        first.cli(0, "apply conf");
        first.cli(0, "revert " + revision + " --yes");
        assertThat(get(first, "/shop")).startsWith("200");
        assertThat(get(first, "/guarded")).isEqualTo("403 later page");
    }

    @Test
    void badInputChangesNothing() throws IOException {
        first.startEmpty();
        assertThat(first.cli(2, "apply conf")).contains("secret:backend is not set", "weir secret set backend");
        setSecret(first, 0, "backend", "s3cr3t");
        first.cli(0, "apply conf");

        assertThat(setSecret(first, 2, "backend", "two\nlines of s3cr3t"))
                .contains("is not a header value")
                .doesNotContain("s3cr3t");
        assertThat(setSecret(first, 2, "backend", "\n")).contains("empty");
        assertThat(first.cli(2, "secret set backend s3cr3t"))
                .contains("standard input")
                .doesNotContain("s3cr3t");
        assertThat(first.cli(2, "delete secret backend --yes")).contains("upstreams/keyed");

        Files.delete(folder.resolve("conf/pages/error.html"));
        assertThat(first.cli(2, "apply conf"))
                .containsPattern("conf/weir.yaml:7:\\d+: .*conf/pages/error.html: does not exist");
        write("conf/pages/error.html", "other page");
        write("conf/lists/bad.txt", "no network\n");
        assertThat(first.cli(2, "apply conf")).contains("bundle:lists/bad.txt").doesNotContainPattern("[0-9a-f]{64}");
        write("conf/lists/bad.txt", "");
        assertThat(first.cli(2, "apply conf")).contains("bundle:lists/bad.txt: has no networks");
        write("local.yaml", MAIN.formatted(backend.address()).replace("bundle:lists", "file:lists"));
        assertThat(first.cli(2, "apply local.yaml")).contains("does not exist", "write bundle:PATH for file:PATH");

        assertThat(first.json("history")).hasSize(1);
        assertThat(get(first, "/guarded")).isEqualTo("403 first page");
        assertThat(credentialFrom(first)).isEqualTo("Bearer s3cr3t");
    }

    @Test
    void certificatesAndBackupsFollowNamedSecrets() throws IOException {
        first.startEmpty();
        TestCa authority = TestCa.root("authority");
        TestCertificate before = authority.leaf("shop.test").hosts("shop.test").issue();
        TestCertificate after = authority.leaf("shop.test").hosts("shop.test").issue();
        setSecret(first, 0, "chain", before.chainPem());
        setSecret(first, 0, "key", before.keyPem());
        setSecret(first, 0, "passphrase", "long enough for a backup");
        write("tls/clients.pem", authority.pem());
        write("tls/weir.yaml", """
        weir: 1
        certificates: [{ name: shop, chain: "secret:chain", key: "secret:key" }]
        listeners: [{ name: public, address: "127.0.0.1:1", tls: { certificates: [shop], client: { trust: "bundle:clients.pem", mode: optional } } }]
        backups: [{ name: daily, folder: "%s", passphrase: "secret:passphrase" }]
        """.formatted(Files.createDirectory(folder.resolve("backups"))));
        first.cli(0, "apply tls");
        assertThat(served(authority)).isEqualTo(before.leaf());

        assertThat(setSecret(first, 2, "key", after.chainPem())).contains("has no private key");
        assertThat(setSecret(first, 2, "passphrase", "short")).contains("at least 12 characters");
        // A node that starts, and a restore, could not use half of a new pair.
        assertThat(setSecret(first, 2, "chain", after.chainPem())).contains("does not match", "under a new name");
        assertThat(setSecret(first, 2, "key", after.keyPem())).contains("does not match");

        String separate = Files.readString(folder.resolve("tls/weir.yaml"));
        setSecret(first, 0, "pair", after.chainPem() + after.keyPem());
        write("tls/weir.yaml", separate.replaceAll("secret:(chain|key)", "secret:pair"));
        first.cli(0, "apply tls --yes --confirm 1h");
        assertThat(served(authority)).isEqualTo(after.leaf());
        assertThat(setSecret(first, 2, "key", after.keyPem()))
                .contains("could no longer be rolled back", "does not match");
        newToken("other", "--role admin");
        assertThat(as("other", 2, "confirm --own")).contains("the pending change is by");
        first.cli(0, "rollback --yes");
        assertThat(served(authority)).isEqualTo(before.leaf());

        first.cli(0, "apply tls --yes --confirm 1h");
        first.cli(0, "confirm --own");
        setSecret(first, 0, "pair", before.chainPem() + before.keyPem());
        Await.until(first.node()::output, () -> served(authority).equals(before.leaf()));

        newToken("preview", "--role preview");
        write(
                "tls/weir.yaml",
                Files.readString(folder.resolve("tls/weir.yaml"))
                        + "upstreams: [{ name: shop, endpoints: [\"127.0.0.1:1\"], tls: { trust: \"bundle:shop.pem\" } }]\n");
        write("tls/shop.pem", "nonsense");
        assertThat(as("preview", 2, "diff tls")).contains("upstream shop: bundle:shop.pem");

        String withoutList = first.json("history").get(0).path("id").asString();
        write("tls/weir.yaml", separate.replace("mode: optional", "mode: optional, crl: \"bundle:clients.crl\""));
        write("tls/clients.crl", authority.crl(Instant.now().minus(Duration.ofDays(2)), Duration.ofDays(1)));
        assertThat(first.cli(2, "apply tls --yes")).contains("listener public: bundle:clients.crl", "expired");
        String earlier = authority.crl(Instant.now().minus(Duration.ofHours(1)), Duration.ofDays(2));
        write("tls/clients.crl", earlier);
        first.cli(0, "apply tls --yes");
        String later = authority.crl(Instant.now().minus(Duration.ofMinutes(1)), Duration.ofDays(2));
        write("tls/clients.crl", later);
        write("tls/weir.yaml", Files.readString(folder.resolve("tls/weir.yaml")) + "# a mistake\n");
        first.cli(0, "apply tls --yes");
        first.cli(0, "rollback --yes");
        assertThat(first.cli(0, "show")).doesNotContain("# a mistake");
        first.cli(0, "show --to after-rollback");
        assertThat(folder.resolve("after-rollback/clients.crl")).hasContent(later);
        assertThat(first.cli(2, "rollback --yes " + withoutList)).contains("--accept clients.crl");
        write("tls/clients.crl", earlier);
        assertThat(first.cli(2, "apply tls --yes")).contains("older revocation list", "--accept clients.crl");
        Files.move(folder.resolve("tls/clients.crl"), folder.resolve("tls/renamed.crl"));
        write("tls/weir.yaml", Files.readString(folder.resolve("tls/weir.yaml")).replace("clients.crl", "renamed.crl"));
        assertThat(first.cli(2, "apply tls --yes")).contains("--accept renamed.crl");
    }

    @Test
    void aSecretStaysUsableForTheRollbackOfAPendingChange() throws IOException {
        startWithFolder();
        setSecret(first, 0, "next", "another");
        write(
                "conf/weir.yaml",
                Files.readString(folder.resolve("conf/weir.yaml")).replace("secret:backend", "secret:next"));
        first.cli(0, "apply conf --yes --confirm 1h");
        assertThat(credentialFrom(first)).isEqualTo("Bearer another");

        assertThat(setSecret(first, 2, "backend", "two\nlines")).contains("could no longer be rolled back");
        setSecret(first, 0, "backend", "renewed");
        first.cli(0, "rollback --yes");
        assertThat(credentialFrom(first)).isEqualTo("Bearer renewed");
    }

    @Test
    void aPathHasOneContentAlsoAfterTheRollbackOfAPendingChange() throws IOException {
        startWithFolder();
        write("conf/lists/bad.txt", OTHERS);
        first.cli(0, "apply conf --yes --confirm 1h");
        write("other/shop.yaml", SHOP.replace("shop/bad.txt", "lists/bad.txt"));
        write("other/lists/bad.txt", OTHERS);

        assertThat(first.cli(2, "apply other --source other --yes"))
                .contains("after its rollback, bundle:lists/bad.txt");
        first.cli(0, "confirm");
        first.cli(0, "apply other --source other --yes");
    }

    private Certificate served(TestCa authority) {
        try (WireClient client = WireClient.secure(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), first.port),
                authority.trusting(),
                "shop.test")) {
            return ((SSLSocket) client.socket()).getSession().getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aTeamReachesOnlyItsOwnFiles() throws Exception {
        startWithFolder();
        newToken("team", "--role admin --part shop");
        write("shop/shop.yaml", SHOP);
        write("shop/shop/bad.txt", OTHERS);
        as("team", 0, "apply shop");
        first.cli(0, "diff conf");
        as("team", 0, "show --to copy");
        assertThat(folder.resolve("copy").toFile().list()).containsExactlyInAnyOrder("shop.yaml", "shop");

        String page = Sha256.hex("first page");
        assertThat(status(first, "GET", "/v1/files/" + page, "team", "")).isEqualTo(404);
        String byDigest = "{\"keep\":[\"shop\"],\"files\":{\"shop/bad.txt\":\"" + page + "\"}}";
        assertThat(status(first, "PUT", "/v1/config/sources/shop", "team", byDigest))
                .isEqualTo(409);
        assertThat(as("team", 0, "show 1 --diff")).contains("pages/error.html").doesNotContain("first page");
        assertThat(as("team", 2, "apply shop --source folder --yes")).contains("another source than shop");
        as("team", 2, "secret set backend");

        write("shop/shop.yaml", SHOP.replace("shop/bad.txt", "lists/bad.txt"));
        write("shop/lists/bad.txt", OTHERS);
        assertThat(as("team", 2, "apply shop")).contains("bundle:lists/bad.txt");
        write("shop/shop.yaml", SHOP.replace("shop/bad.txt", "lists/new.txt"));
        write("shop/lists/new.txt", OTHERS);
        assertThat(as("team", 2, "apply shop")).contains("expected a path below shop/");
        assertThat(get(first, "/guarded")).isEqualTo("403 first page");
    }

    @Test
    void aPreviewComparesAndNeitherChangesNorReadsAnything() throws IOException {
        startWithFolder();
        newToken("pipeline", "--role preview");
        as("pipeline", 0, "diff conf");
        get(first, "/guarded");
        write("conf/lists/bad.txt", OTHERS);
        assertThat(as("pipeline", 1, "diff conf --no-new-access"))
                .contains("policy blocked: changed", "bundle:lists/bad.txt")
                .doesNotContainPattern("[0-9a-f]{64}");
        Await.until(
                () -> "the request",
                () -> first.cli("what-if conf", folder.resolve("pipeline"), "")
                        .output()
                        .contains("1 of 1 recent"));
        assertThat(as("pipeline", 2, "apply conf --yes")).contains("has the role preview");

        write("conf/lists/bad.txt", "no network\n");
        assertThat(as("pipeline", 2, "diff conf")).contains("bundle:lists/bad.txt");
        write("conf/lists/bad.txt", OTHERS);
        // The mistakes of a list quote its lines.
        Path token = first.dataDir.resolve("admin-token");
        for (String reference : List.of("file:" + token, "file:/none", "env:PATH")) {
            write(
                    "conf/debug.yaml",
                    "weir: 1\npolicies: [{ name: x, address: { deny: ['" + reference + "'] } }]\n"
                            + "routes: [{ name: debug, match: { path: /debug }, policies: [x], to: app }]\n");
            assertThat(as("pipeline", 1, "diff conf") + as("pipeline", 2, "what-if conf"))
                    .contains("which a preview cannot read")
                    .doesNotContain("does not exist", Files.readString(token).strip());
        }
        try (TestBackend issuer = TestBackend.saying("{}")) {
            write("conf/debug.yaml", """
        weir: 1
        policies: [{ name: x, authenticate: { any-of: [{ jwt: { issuer: i, audience: a, jwks: "http://%s/keys" } }] } }]
        routes: [{ name: debug, match: { path: /debug }, policies: [x], to: app }]
        """.formatted(issuer.address()));
            as("pipeline", 1, "diff conf");
            assertThat(first.json("history")).hasSize(1);
            // A fetch that the preview had begun would come first, and would have the other path.
            write(
                    "conf/debug.yaml",
                    Files.readString(folder.resolve("conf/debug.yaml")).replace("/keys", "/applied"));
            first.cli(0, "apply conf");
            Await.until(() -> "a fetch", () -> !issuer.requests().isEmpty());
            assertThat(issuer.requests()).map(WireMessage::target).containsOnly("/applied");
        }
    }

    @Test
    void aNodeWaitsForTheSecretsOfItsFolderAndFollowsItsFiles() throws IOException {
        EmbeddedNode node = first.launch(folder.resolve("conf").toString(), "--watch");
        Await.until(
                node::output,
                () -> node.output().contains("weir secret set backend")
                        && first.cli("get secrets").status() == 0);
        setSecret(first, 0, "backend", "s3cr3t");
        Await.until(node::output, () -> node.output().contains("revision 1 is live") && first.serves());
        assertThat(get(first, "/guarded")).isEqualTo("403 first page");

        for (String page : List.of("second page", "first page")) {
            write("conf/pages/error.html", page);
            Await.until(node::output, () -> get(first, "/guarded").endsWith(page));
        }
        assertThat(first.cli(0, "status")).contains("Bundled files: 2", "Named secrets: 1");
        assertThat(first.cli(1, "diff conf")).contains("part debug: gets the source folder");
    }

    @Test
    void anUploadThatNoRevisionNamesIsDeleted() throws Exception {
        startWithFolder();
        write("conf/pages/error.html", "second page");
        first.cli(0, "apply conf");
        write("conf/pages/error.html", "never applied");
        first.cli(1, "diff conf");
        String unused = "/v1/files/" + Sha256.hex("never applied");
        assertThat(status(first, "GET", unused, "first/admin-token", "")).isEqualTo(200);

        first.node().terminate();
        machines.clock.setTo(machines.clock.instant().plus(Duration.ofHours(1)));
        first.start();
        Await.until(() -> "its deletion", () -> first.cli("get files").status() == 0 && isGone(unused));
        first.cli(0, "rollback");
        assertThat(get(first, "/guarded")).isEqualTo("403 first page");
    }

    private boolean isGone(String content) {
        try {
            return status(first, "GET", content, "first/admin-token", "") == 404;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
