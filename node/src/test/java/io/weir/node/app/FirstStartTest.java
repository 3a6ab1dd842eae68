package io.weir.node.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.weir.cli.Cli;
import io.weir.cli.Terminal;
import io.weir.node.support.NodeEnvironment;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.Pebble;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.TestClock;
import io.weir.policy.api.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ways in which a newcomer starts and reloads one node. */
@Tag("cluster")
class FirstStartTest {
    private final List<Integer> ports = Ports.lasting(4);
    private final int port = ports.getFirst();

    @TempDir
    private Path folder;

    private String main(String body) {
        return """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:%d" }]
                routes: [{ name: all, respond: { body: %s } }]
                """.formatted(port, body);
    }

    private static String part(String name) {
        return "weir: 1\nroutes: [{ name: %s, match: { path: /%<s }, respond: { body: %<s } }]\n".formatted(name);
    }

    @Test
    void anEditIsReportedAndAppliedByReloadOrByARestart() throws IOException {
        Path file = Files.writeString(folder.resolve("weir.yaml"), main("first"));
        try (EmbeddedNode node = start(file.toString())) {
            awaitBody("/", "first");
            assertThat(cli("reload")).contains("No changes.");
            Files.writeString(file, main("second"));
            Await.until(() -> cli("status"), () -> cli("status").contains("has changed, and is not in force"));
            assertThat(body("/")).isEqualTo("first");

            assertThat(cli("reload")).contains("route all: changed", "Revision 2 is live.");
            assertThat(body("/")).isEqualTo("second");
            Await.until(() -> cli("status"), () -> !cli("status").contains("has changed"));

            Files.writeString(file, main("third") + "routs: []\n");
            assertThat(cli("reload")).contains(file + ":4:1", "did you mean routes?");
            assertThat(cli("apply weir.yaml")).contains("weir.yaml:4:1");
            assertThat(node.terminate()).isZero();
        }
        Files.writeString(file, main("third"));
        try (EmbeddedNode node = start("--config", file.toString())) {
            awaitBody("/", "third");
            Files.delete(file);
            assertThat(cli("reload")).contains("weir.yaml does not exist");
            assertThat(node.isAlive()).isTrue();
        }
    }

    @Test
    void aRootBesideTheConfigurationServesNoneOfTheNodesFiles() throws IOException {
        Files.writeString(folder.resolve("index.html"), "page");
        Files.writeString(folder.resolve("keys.txt"), "ann:" + "0".repeat(64) + "\n");
        Files.writeString(folder.resolve("users"), "ann:$apr1$r31.....$HqJZimcKQFAMYayBlzkrA/\n");
        Path settings = Files.writeString(folder.resolve("node.conf"), "weir.node.zone = a\n");
        Path file = Files.writeString(folder.resolve("weir.yaml"), """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:%d" }]
                policies:
                  - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key, keys: "file:keys.txt" } }] } }
                  - { name: users, authenticate: { any-of: [{ basic: { users: "file:users" } }] } }
                  - { name: stored, cache: { disk: { path: "%s" } } }
                routes: [{ name: site, files: { root: . } }]
                """.formatted(port, folder.resolve("responses")));
        Files.writeString(Files.createDirectory(folder.resolve("responses")).resolve("segment"), "response");
        try (EmbeddedNode node = start(file.toString(), "--config", settings.toString())) {
            awaitBody("/", "page");
            for (String path : List.of(
                    "data/admin-token",
                    "data/log-synced",
                    "weir.yaml",
                    "node.conf",
                    "keys.txt",
                    "users",
                    "responses/segment")) {
                assertThat(folder.resolve(path)).exists();
                assertThat(body("/" + path)).as(path).contains("no-file");
            }
            assertThat(node.isAlive()).isTrue();
        }
    }

    @Test
    void anOldFileReplacesNothingThatAnotherSourceHasApplied() throws IOException {
        Path file = Files.writeString(folder.resolve("weir.yaml"), main("file"));
        Files.writeString(Files.createDirectory(folder.resolve("conf")).resolve("weir.yaml"), main("git"));
        try (EmbeddedNode node = start(file.toString())) {
            awaitSettled("file");
            assertThat(cli("apply conf")).contains("Revision 2 is live.");
            assertThat(cli("reload --yes")).contains("comes from the source folder", "--take-over");
            assertThat(node.terminate()).isZero();
        }
        Files.writeString(file, main("edited"));
        try (EmbeddedNode node = start(file.toString())) {
            awaitBody("/", "git");
            Await.until(node::output, () -> cli("status").contains("comes from the source folder"));
            assertThat(body("/")).isEqualTo("git");
            assertThat(cli("reload --yes --take-over")).contains("Revision 3 is live.");

            Files.writeString(file, main("mistake"));
            assertThat(cli("reload")).contains("Revision 4 is live.");
            assertThat(cli("rollback --yes")).contains("Revision 5 is live.");
            Files.writeString(file, main("mended"));
            assertThat(cli("reload")).as("a rollback is no other source").contains("Revision 6 is live.");
        }
    }

    /** Runs the unit's {@code ExecReload}, which has to find the node by its settings. */
    private String reloadService() throws IOException {
        Files.writeString(folder.resolve("node.conf"), "weir { node.data-dir = \"" + folder.resolve("data") + "\" }\n");
        return cli(
                Map.of("XDG_CONFIG_HOME", folder.toString()),
                Files.readString(Repository.path("packaging/weir.service"))
                        .replaceFirst("(?s).*\nExecReload=\\S+ ([^\n]*).*", "$1")
                        .replace("/etc/weir/", ""));
    }

    /** A node serves a revision a moment before it accepts changes that are based on it. */
    private void awaitSettled(String body) {
        awaitBody("/", body);
        Await.until(
                () -> cli("status"), () -> cli("reload --take-over --dry-run").contains("Dry run"));
    }

    @Test
    void theReloadOfTheServiceAppliesOnlyAFileThatHasChanged() throws IOException {
        Path file = Files.writeString(folder.resolve("weir.yaml"), main("sample"));
        Files.writeString(folder.resolve("real.yaml"), main("real"));
        try (EmbeddedNode node = start("--set", "weir.node.document=" + file)) {
            awaitSettled("sample");
            assertThat(cli("apply real.yaml")).contains("Revision 2 is live.");

            assertThat(reloadService()).isEqualTo("No changes.\n");
            assertThat(body("/")).isEqualTo("real");
            assertThat(node.output()).doesNotContain("weir reload");

            assertThat(cli("reload --yes")).contains("was changed in another way", "--take-over");
            assertThat(cli("reload --yes --take-over")).contains("Revision 3 is live.");
            assertThat(body("/")).isEqualTo("sample");
            assertThat(cli("history")).contains("reload of " + file + " on ");

            Files.writeString(file, main("edited"));
            assertThat(reloadService()).contains("Revision 4 is live.");
            assertThat(cli("apply real.yaml")).contains("Revision 5 is live.");
            assertThat(reloadService()).isEqualTo("No changes.\n");
            assertThat(body("/")).isEqualTo("real");
        }
    }

    @Test
    void aFileThatWasNeverInForceNeedsATakeOver() throws IOException {
        Files.writeString(folder.resolve("real.yaml"), main("real"));
        try (EmbeddedNode node = start()) {
            Await.until(node::output, () -> cli("apply real.yaml --dry-run").contains("Dry run"));
            assertThat(cli("apply real.yaml")).contains("Revision 1 is live.");
            assertThat(node.terminate()).isZero();
        }
        Path file = Files.writeString(folder.resolve("weir.yaml"), main("sample"));
        try (EmbeddedNode node = start(file.toString())) {
            Await.until(node::output, () -> node.output().contains("has never been in force from this node"));
            awaitSettled("real");
            assertThat(reloadService()).contains(file + " may be an old copy");
            assertThat(cli("reload --yes")).contains(file + " may be an old copy");
            assertThat(cli("key new acme --part main")).contains("revision 2");
            assertThat(body("/")).isEqualTo("real");
            assertThat(node.output() + cli("status")).doesNotContain("weir reload", "--take-over");

            assertThat(cli("reload --take-over --yes")).contains("Revision 3 is live.");
            assertThat(body("/")).isEqualTo("sample");
            assertThat(cli("reload")).contains("No changes.");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFileCorrectsAStoredRevisionThatTheNodeCannotUse(boolean byRestart) throws IOException {
        String text = main("first")
                + "policies: [{ name: users, authenticate: { any-of: [{ basic: { users: \"file:%s\" } }] } }]\n";
        text = text.replace("respond:", "policies: [users], respond:");
        Path users = Files.writeString(
                folder.resolve("old-users"),
                "ann:" + OpenBSDBCrypt.generate("secret".toCharArray(), new byte[16], 4) + "\n");
        Path file = Files.writeString(folder.resolve("weir.yaml"), text.formatted(users));
        String[] options =
                byRestart ? new String[] {file.toString()} : new String[] {"--set", "weir.node.document=" + file};
        try (EmbeddedNode node = start(options)) {
            Await.until(
                    node::output,
                    () -> cli("reload").contains("No changes.") && body("/").contains("401"));
            assertThat(node.terminate()).isZero();
        }
        Files.delete(users);
        Files.setLastModifiedTime(Files.writeString(file, main("second")), FileTime.fromMillis(0));
        try (EmbeddedNode node = start(options)) {
            if (!byRestart) {
                Await.until(node::output, () -> node.output().contains("cannot be used"));
                Await.until(
                        () -> cli("reload --dry-run"),
                        () -> cli("reload --dry-run").contains("Dry run"));
                assertThat(cli("reload --yes")).contains("Revision 2 is live.");
            }
            awaitBody("/", "second");
        }
    }

    @Test
    void anEditOfTheFileDeletesNoNewKey() throws IOException {
        Path file = Files.writeString(folder.resolve("weir.yaml"), main("first"));
        try (EmbeddedNode node = start(file.toString(), "--watch")) {
            awaitSettled("first");
            assertThat(cli("key new lasting")).contains("Created the stored consumer");
            Files.move(Files.writeString(folder.resolve("next"), main("second")), file, StandardCopyOption.ATOMIC_MOVE);
            awaitSettled("second");
            assertThat(cli("key new acme --part main")).contains("revision 3");
            Files.move(Files.writeString(folder.resolve("next"), main("third")), file, StandardCopyOption.ATOMIC_MOVE);
            Await.until(node::output, () -> node.output().contains("was changed in another way"));
            assertThat(body("/")).isEqualTo("second");
            assertThat(cli("get consumers")).contains("lasting", "acme");
        }
    }

    @Test
    void aWatchedFolderAddsAndDeletesItsOwnPartsOnly() throws IOException {
        Path parts = Files.createDirectory(folder.resolve("conf"));
        Files.writeString(parts.resolve("weir.yaml"), main("first"));
        Path shop = Files.writeString(parts.resolve("shop.yaml"), part("shop"));
        Files.writeString(folder.resolve("team.yaml"), part("team"));
        try (EmbeddedNode node = start(parts.toString(), "--watch")) {
            awaitBody("/shop", "shop");
            assertThat(cli("apply team.yaml --part team")).contains("is live");
            Files.writeString(parts.resolve("blog.yaml"), part("blog"));
            awaitBody("/blog", "blog");
            Files.delete(parts.resolve("blog.yaml"));
            awaitBody("/blog", "first");

            // The node serves a revision a moment before it accepts changes that are based on it.
            Await.until(
                    () -> cli("rollback --dry-run"),
                    () -> cli("rollback --dry-run").contains("route blog: added"));
            assertThat(cli("rollback --yes")).contains("Revision 5 is live.");
            assertThat(body("/blog")).isEqualTo("blog");
            assertThat(cli("reload --yes --take-over")).contains("route blog: removed");
            assertThat(cli("reload")).contains("No changes.");
            assertThat(node.terminate()).isZero();
        }
        Files.delete(shop);
        try (EmbeddedNode node = start(parts.toString(), "--watch")) {
            awaitBody("/shop", "first");
            assertThat(body("/team")).as(node.output()).isEqualTo("team");
        }
    }

    @Test
    void aSingleNodeEndsIfItsPortIsInUse() throws IOException {
        Path file = Files.writeString(folder.resolve("weir.yaml"), main("first"));
        try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
                EmbeddedNode node = start(file.toString())) {
            assertThat(node.awaitEnd()).isEqualTo(1);
            assertThat(node.output())
                    .containsPattern("weir: the node cannot start: .*" + other.getLocalPort() + ".* in use");
        }
    }

    @Test
    @Tag("process")
    void aProxyNamesTheTermsAndThenServesWithAnOrderedCertificate() throws Exception {
        HttpServer backend = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        backend.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        backend.start();
        int secure = ports.get(1);
        try (Pebble authority = new Pebble(folder).start(port, secure, false)) {
            ByteArrayOutputStream printed = new ByteArrayOutputStream();
            PrintStream out = new PrintStream(printed, true, UTF_8);
            String line =
                    "%d --host shop.example.com --listen 127.0.0.1:%d --listen-tls 127.0.0.1:%d --acme-directory %s --acme-trust %s"
                            .formatted(
                                    backend.getAddress().getPort(),
                                    port,
                                    secure,
                                    authority.directory(),
                                    folder.resolve("acme-ca.pem"));
            List<String> arguments = new ProxyCommand(
                            ProxyCommand.SYNTAX.parse(List.of(line.split(" "))),
                            new NodeEnvironment(new TestClock(), variables(), _ -> {}))
                    .prepare(out, out);
            assertThat(printed.toString(UTF_8))
                    .startsWith("weir: 1\n")
                    .contains("ordered from " + authority.directory());

            try (EmbeddedNode node = start(arguments.toArray(String[]::new))) {
                Await.until(node::output, () -> statusLine(authority, secure).startsWith("HTTP/1.1 204"));
                assertThat(node.output()).containsSubsequence("its terms of service: data:text/plain", "was created");
            }
        } finally {
            backend.stop(0);
        }
    }

    private static String statusLine(Pebble authority, int secure) {
        try (SSLSocket socket =
                (SSLSocket) authority.trusting().getSocketFactory().createSocket("127.0.0.1", secure)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName("shop.example.com")));
            socket.setSSLParameters(parameters);
            socket.getOutputStream()
                    .write("GET / HTTP/1.1\r\nHost: shop.example.com\r\nConnection: close\r\n\r\n".getBytes(UTF_8));
            return new String(socket.getInputStream().readNBytes(12), UTF_8);
        } catch (IOException notYet) {
            return "";
        }
    }

    private Map<String, String> variables() {
        return Map.of("WEIR_NODE_DATA_DIR", folder.resolve("data").toString());
    }

    private EmbeddedNode start(String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        for (String setting :
                List.of("admin.port=" + ports.get(2), "cluster.port=" + ports.get(3), "node.warm-up=never")) {
            all.addAll(List.of("--set", "weir." + setting));
        }
        return EmbeddedNode.start(all, variables(), new TestClock(), folder.resolve("node.log"), () -> {});
    }

    /** The listeners can serve before the admin API does. */
    private void awaitBody(String path, String expected) {
        Await.result(found -> expected + " instead of " + found, () -> body(path), expected::equals);
        Await.until(() -> "the admin API is open", () -> !cli("token whoami").contains("The node is starting"));
    }

    private String body(String path) {
        try (KeepAliveClient client = new KeepAliveClient(port)) {
            return client.get(path, "").body();
        } catch (IOException e) {
            return e.toString();
        }
    }

    private String cli(String line) {
        return cli(
                Map.of(
                        "WEIR_SERVER",
                        "http://127.0.0.1:" + ports.get(2),
                        "WEIR_TOKEN_FILE",
                        folder.resolve("data/admin-token").toString()),
                line);
    }

    private String cli(Map<String, String> environment, String line) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(output, true, UTF_8);
        Cli.run(
                new Terminal(InputStream.nullInputStream(), out, out, environment, folder, false, false),
                line.split(" "));
        return output.toString(UTF_8);
    }
}
