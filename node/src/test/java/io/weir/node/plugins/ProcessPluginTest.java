package io.weir.node.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.weir.config.model.Policy;
import io.weir.node.testkit.Jars;
import io.weir.node.testkit.JvmChild;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.Filter;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.PolicyTester;
import io.weir.protocol.http.Problem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example plugin, built by Maven outside of the checkout, and one that misbehaves. */
@Tag("process")
class ProcessPluginTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            policies: [{ name: customers, tenant: { domain: example.com, suspended: [late], daily: 20 } }]
            routes: [{ name: all, policies: [customers], respond: { body: hello } }]
            """;
    private static final String BAD_DOCUMENT = DOCUMENT.replaceFirst("tenant: .*20 }", "bad: {}");
    private static final String BAD = """
            import io.weir.config.parse.PolicyKind;
            import io.weir.policy.api.*;
            import java.nio.file.*;

            public class Bad implements PolicyModule {
                record Settings(String name) implements io.weir.config.model.Policy {}

                public java.util.List<PolicyKind<?>> kinds() {
                    return java.util.List.of(PolicyKind.of("bad", Settings.class, "{}", (name, fields) -> new Settings(name)));
                }

                public void addFilters(Filters filters, Gateway gateway) {
                    filters.perPolicy(Stage.PROTECT, Settings.class, policy -> exchange -> {
                        if (exchange.request().path().equals("/throw")) {
                            throw new IllegalStateException("version %d");
                        }
                        if (exchange.request().path().equals("/later")) {
                            exchange.loop().execute(() -> { throw new IllegalStateException("later"); });
                            return Filter.Outcome.WAIT;
                        }
                        while (exchange.request().path().equals("/block") && Files.notExists(Path.of("%s"))) {
                            java.util.concurrent.locks.LockSupport.parkNanos(10_000_000);
                        }
                        return Filter.Outcome.CONTINUE;
                    });
                }
            }
            """;

    @TempDir
    private Path folder;

    @Test
    void pluginsRunOnNodesThatHaveTheSameJars() throws Exception {
        Path example = buildExample();
        for (int node = 0; node < 2; node++) {
            Files.copy(example, buildBad(node).resolveSibling("tenant.jar"));
        }
        assertThat(tool("schema", "--plugins", plugins(0).toString())).contains("\"tenant\"", "\"suspended\"");
        try (ProcessCluster cluster = ProcessCluster.startWithTestClock(
                folder,
                3,
                DOCUMENT,
                "0:weir.plugins.dir=" + plugins(0),
                "2:weir.plugins.dir=" + plugins(0),
                "1:weir.plugins.dir=" + plugins(1))) {
            assertThat(get(cluster, "acme.example.com", "/").body()).isEqualTo("hello");
            assertThat(get(cluster, "late.example.com", "/").status()).isEqualTo(403);
            LocalDate day = LocalDate.now(ZoneOffset.UTC);
            assertThat(admitted(cluster, 0, 1, 2)).isEqualTo(12);
            assertThat(cluster.tryPut(0, DOCUMENT.replace("domain:", "domian:")).body())
                    .contains("domian");
            assertThat(cluster.tryPut(0, BAD_DOCUMENT).body()).contains("bad.jar", "is missing or different on node-");

            cluster.node(1).terminate();
            Files.copy(
                    plugins(0).resolve("bad.jar"), plugins(1).resolve("bad.jar"), StandardCopyOption.REPLACE_EXISTING);
            cluster.startAgain(1);
            long rest = admitted(cluster, 1, 2, 0);
            assertThat(rest).isBetween(8L, day.equals(LocalDate.now(ZoneOffset.UTC)) ? 8L : 12L);
            cluster.configure(BAD_DOCUMENT);

            assertThat(get(cluster, "a", "/throw").body())
                    .contains("plugin-failed")
                    .doesNotContain("version 0");
            assertThat(get(cluster, "a", "/").body()).isEqualTo("hello");
            assertThat(cluster.get(0, "/metrics")).contains("weir_plugin_failures_total{plugin=\"bad.jar\"} 1");
            assertThat(get(cluster, "a", "/later").body()).contains("plugin-failed");
            assertThat(cluster.get(0, "/metrics")).contains("weir_plugin_failures_total{plugin=\"bad.jar\"} 2");
            try (WireClient blocked = client(cluster).send("GET /block HTTP/1.1\r\nHost: a\r\n\r\n")) {
                Await.until(
                        () -> "the log names the plugin",
                        () -> cluster.node(0).output().contains("the plugin bad.jar blocks the event loop"));
                Files.createFile(folder.resolve("release"));
                assertThat(blocked.answer().body()).isEqualTo("hello");
            }
            assertThat(cluster.get(1, "/v1/status")).contains("the plugin bad.jar blocked an event loop");
        }
    }

    @Test
    void aJarWithoutAModuleIsNamed() throws IOException {
        Jars.pack(Files.createDirectory(folder.resolve("empty")), plugins(0).resolve("library.jar"));
        assertThatIOException()
                .isThrownBy(() -> Plugins.load(plugins(0)))
                .withMessageContainingAll("library.jar", "no policy module");
    }

    /** Of four requests at each node. */
    private static long admitted(ProcessCluster cluster, int... nodes) {
        return IntStream.of(nodes)
                .flatMap(node -> IntStream.of(node, node, node, node))
                .filter(node -> {
                    try (WireClient client =
                            new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
                        return client.send("GET / HTTP/1.1\r\nHost: busy.example.com\r\n\r\n")
                                        .answer()
                                        .status()
                                == 200;
                    }
                })
                .count();
    }

    private Path plugins(int node) {
        return folder.resolve("plugins-" + node);
    }

    private static WireClient client(ProcessCluster cluster) {
        return new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(0)));
    }

    private static WireMessage get(ProcessCluster cluster, String host, String path) {
        try (WireClient client = client(cluster)) {
            return client.send("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n")
                    .answer();
        }
    }

    private String tool(String... arguments) {
        try (JvmChild tool = JvmChild.start("tool", folder.resolve("tool.log"), List.of(arguments))) {
            assertThat(tool.awaitEnd()).as(tool.output()).isZero();
            return tool.output();
        }
    }

    private Path buildBad(int node) throws IOException {
        Path classes = folder.resolve("bad-" + node);
        Files.writeString(
                Files.createDirectories(classes.resolve("META-INF/services"))
                        .resolve("io.weir.config.parse.PolicyKind$Provider"),
                "Bad");
        Path source = Files.writeString(classes.resolve("Bad.java"), BAD.formatted(node, folder.resolve("release")));
        Jars.run("javac", "-proc:none", "-cp", System.getProperty("java.class.path"), source.toString());
        return Jars.pack(classes, plugins(node).resolve("bad.jar"));
    }

    /** Against the classes under test, with a version of their own so that Maven's cache has no older ones. */
    private Path buildExample() throws IOException, InterruptedException {
        String version = "0-" + folder.getFileName();
        Map<String, Class<?>> modules =
                Map.of("protocols", Problem.class, "cluster-config", Policy.class, "policy-api", Filter.class);
        publish("", version);
        for (var module : modules.entrySet()) {
            Jars.pack(Jars.sourceOf(module.getValue()), Path.of(publish(module.getKey(), version) + ".jar"));
        }
        Jars.pack(Jars.sourceOf(PolicyTester.class), Path.of(publish("policy-api", version) + "-tests.jar"));
        Path project = folder.resolve("tenant");
        new ProcessBuilder("cp", "-r", "../examples/plugin", project.toString())
                .start()
                .waitFor();
        Path cache =
                Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));
        ProcessBuilder maven = new ProcessBuilder(
                        "mvn",
                        "-B",
                        "package",
                        "-Dweir.version=" + version,
                        "-Dmaven.repo.local=" + cache,
                        "-Dweir.repository=" + folder.resolve("repository").toUri())
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("maven.log").toFile());
        maven.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        int status = maven.start().waitFor();
        try (Stream<Path> cached = Files.walk(Files.createDirectories(cache.resolve("io/weir")))) {
            cached.filter(path -> path.toString().contains(version))
                    .sorted(Comparator.reverseOrder())
                    .forEach(path -> path.toFile().delete());
        }
        assertThat(Files.readString(folder.resolve("maven.log"))).contains("Tests run: 4, Failures: 0, Errors: 0");
        assertThat(status).isZero();
        return project.resolve("target/tenant.jar");
    }

    /** Returns the path of the module's files without their ending. */
    private Path publish(String module, String version) throws IOException {
        String artifact = module.isEmpty() ? "weir" : "weir-" + module;
        Path files = Files.createDirectories(folder.resolve("repository/io/weir/" + artifact + "/" + version))
                .resolve(artifact + "-" + version);
        String pom = Files.readString(Repository.path(module).resolve("pom.xml"));
        Files.writeString(Path.of(files + ".pom"), pom.replaceFirst("<version>[^<]*", "<version>" + version));
        return files;
    }
}
