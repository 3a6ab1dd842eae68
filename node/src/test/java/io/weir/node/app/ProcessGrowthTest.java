package io.weir.node.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weir.node.testkit.Answer;
import io.weir.node.testkit.CountedLoad;
import io.weir.node.testkit.JvmChild;
import io.weir.node.testkit.Namespaces;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The two commands of the README, on five machines that have the files of the package and a network namespace each. Scripts stand in for
 * systemd, which runs the unit's own command, and for the change of the user, since the namespace has only one.
 */
@Tag("process")
class ProcessGrowthTest {
    private static final int QUOTA = 1_000_000;
    private static final String CONFIGURATION = """
            weir: 1
            listeners:
              - { name: public, address: "0.0.0.0:8080" }
              - { name: secure, address: "0.0.0.0:8443", tls: { certificates: [shop] } }
            certificates: [{ name: shop, uploaded: true }]
            upstreams: [{ name: app, endpoints: ["%s"] }]
            policies:
              - { name: key, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
              - { name: plan, rate-limit: { key: consumer, rate: 1000/s, quota: { requests: %d, per: year } } }
            routes:
              - { name: open, match: { path: /open }, to: app }
              - { name: api, match: { path: /api }, policies: [key, plan], to: app }
            """;

    private static final Map<String, String> PROGRAMS = Map.of(
            "systemctl",
            """
            echo "$*" >>"$ROOT/systemctl.log"
            [ "$1" = start ] || exit 0
            [ ! -f "$ROOT/pid" ] || ! curl -sf 127.0.0.1:8180/health/live || exit 0
            set -a
            . "$ROOT/etc/weir/environment"
            $(sed -n "s|^ExecStart=| |; T; s| /| $ROOT/|g; p" "$ROOT/weir.service") >>"$ROOT/node.log" 2>&1 </dev/null &
            echo $! >"$ROOT/pid"
            until curl -sf 127.0.0.1:8180/health/ready; do kill -0 $! || exit 1; sleep 0.2; done
            """,
            "setpriv",
            "[ \"$1 $2\" = '--reuid weir' ] && shift 5 && exec \"$@\"",
            "chown",
            "[ \"$1\" = weir:weir ]");

    @Test
    void oneNodeUnderLoadBecomesFiveWhichOutlastIt(@TempDir Path folder) throws Exception {
        Optional<String> obstacle = Namespaces.obstacle();
        assumeTrue(obstacle.isEmpty(), () -> "no namespaces: " + obstacle.orElseThrow());
        JvmChild.install(folder.resolve("home"));
        Namespaces.run(Story.class, folder.resolve("story.log"), folder.toString());
    }

    /** Runs in the namespace of the router. */
    static final class Story {
        private final Path folder;
        private final Namespaces network;
        private final TestCa authority = TestCa.root("shop");

        private Story(Path folder, Namespaces network) {
            this.folder = folder;
            this.network = network;
        }

        public static void main(String[] arguments) throws Exception {
            try (Namespaces network = new Namespaces(5);
                    CountedLoad load = new CountedLoad(InetAddress.getByName(Namespaces.ROUTER))) {
                Story story = new Story(Path.of(arguments[0]), network);
                try {
                    story.run(load);
                } finally {
                    IntStream.range(0, 5).forEach(story::kill);
                }
            }
        }

        private void run(CountedLoad load) throws IOException {
            install();
            run(0, 0, "systemctl start weir");
            TestCertificate shop = authority.leaf("shop").hosts("shop.test").issue();
            Files.writeString(folder.resolve("shop.pem"), shop.chainPem() + shop.keyPem());
            Files.writeString(folder.resolve("weir.yaml"), CONFIGURATION.formatted(load.backend(), QUOTA));
            admin(0, "cert upload shop " + folder + "/shop.pem");
            admin(0, "apply --yes " + folder + "/weir.yaml");
            String key = "X-Api-Key: " + admin(0, "key new acme --stored").strip() + "\r\n";
            List<Queue<Answer>> clients = List.of(
                    load.request(address(0, 8080), "/open", "", 20), load.request(address(0, 8080), "/api", key, 20));
            Await.until(() -> "traffic", () -> clients.get(1).size() > 20);

            String line = admin(0, "invite --nodes 2").strip();
            assertThat(line).startsWith("sudo weir join weirjoin_");
            String join = line.substring("sudo ".length());
            network.drop((from, to) -> from == 1 || to == 1);
            assertThat(run(1, 1, join + " 2>&1")).contains(network.host(0) + ":7401 cannot be reached");
            network.heal();
            run(1, 0, join);
            run(2, 0, join + " --discard");
            run(1, 0, join + " --discard");
            assertThat(root(1).resolve("systemctl.log"))
                    .as("a repeated join")
                    .content()
                    .doesNotContain("stop");
            awaitMembers(0, 3, 3);
            assertThat(run(3, 1, join + " 2>&1")).contains("the token has been used");

            join = admin(2, "invite --nodes 2").strip().substring("sudo ".length());
            run(3, 0, join);
            run(4, 0, join);
            awaitMembers(0, 5, 3);
            for (Queue<Answer> client : clients) {
                assertThat(client).extracting(Answer::status).containsOnly(200);
                long longest = client.stream()
                        .mapToLong(one -> one.receivedNanos() - one.sentNanos())
                        .max()
                        .orElseThrow();
                System.out.println(client.size() + " requests, the slowest in " + longest / 1_000_000 + " ms");
            }
            assertThat(root(4).resolve("systemctl.log")).content().contains("enable weir", "start weir");

            kill(0);
            long served = clients.get(1).stream()
                    .filter(answer -> answer.status() == 200)
                    .count();
            for (int node = 1; node < 5; node++) {
                assertThat(used(node, key)).isBetween(served, (long) QUOTA / 2);
            }

            // An emptied node must not found a cluster with the sample file.
            run(0, 0, "rm -r $ROOT/var/lib/weir");
            run(0, 1, "systemctl start weir");
            assertThat(root(0).resolve("node.log")).content().contains("needs a new invitation");
            run(0, 0, admin(1, "invite").strip().substring("sudo ".length()));
            assertThat(used(0, key)).isGreaterThan(served);
        }

        /** Of the quota, after this node has served a request with the uploaded certificate and the stored key. */
        private long used(int node, String key) {
            WireMessage response = Await.result(
                    last -> "node " + node + " serves: " + last,
                    () -> {
                        try (WireClient client =
                                WireClient.secure(address(node, 8443), authority.trusting(), "shop.test")) {
                            return client.send("GET /api HTTP/1.1\r\nHost: shop.test\r\n" + key + "X-Sent: 0\r\n\r\n")
                                    .answer();
                        }
                    },
                    last -> last.status() != 503);
            assertThat(response.status()).isEqualTo(200);
            return json(admin(node, "limit show plan acme -o json"))
                    .findPath("quota")
                    .path("used")
                    .asLong();
        }

        private void awaitMembers(int node, int all, int cores) {
            Await.result(
                    roles -> all + " members with " + cores + " core nodes: " + roles,
                    () -> json(admin(node, "get nodes -o json")).findValuesAsString("role"),
                    roles -> roles.size() == all
                            && roles.stream().filter("core"::equals).count() == cores);
        }

        private void install() throws IOException {
            Path bin = Files.createDirectories(folder.resolve("bin"));
            for (Map.Entry<String, String> program : PROGRAMS.entrySet()) {
                Files.setPosixFilePermissions(
                        Files.writeString(bin.resolve(program.getKey()), "#!/bin/sh\n" + program.getValue()),
                        PosixFilePermissions.fromString("rwx------"));
            }
            for (int node = 0; node < 5; node++) {
                Path home = Files.createDirectories(root(node).resolve("usr/lib/weir"));
                Files.copy(folder.resolve("home/weir"), home.resolve("weir"), StandardCopyOption.COPY_ATTRIBUTES);
                Files.createSymbolicLink(home.resolve("lib"), folder.resolve("home/lib"));
                Files.createSymbolicLink(home.resolve("jvm"), folder.resolve("home/jvm"));
                Path etc = Files.createDirectories(root(node).resolve("etc/weir"));
                Files.writeString(
                        etc.resolve("node.conf"),
                        Files.readString(Repository.path("packaging/node.conf"))
                                .replace("\"/", "\"" + root(node) + "/"));
                Files.copy(Repository.path("packaging/weir.yaml"), etc.resolve("weir.yaml"));
                // The machines share one host name.
                Files.writeString(
                        etc.resolve("environment"), "WEIR_NODE_NAME=machine-" + node + "\nWEIR_NODE_WARM_UP=never\n");
                Files.copy(Repository.path("packaging/weir.service"), root(node).resolve("weir.service"));
            }
        }

        private Path root(int node) {
            return folder.resolve("machine-" + node);
        }

        private InetSocketAddress address(int node, int port) {
            return new InetSocketAddress(network.host(node), port);
        }

        private String admin(int node, String arguments) {
            return run(node, 0, "WEIR_NODE_DATA_DIR=$ROOT/var/lib/weir weir " + arguments);
        }

        /** Runs a shell command on the machine, and returns its standard output. */
        private String run(int node, int status, String script) {
            List<String> command = new ArrayList<>(network.enter(node));
            command.addAll(List.of("sh", "-c", script));
            ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
            builder.environment().remove("CLASSPATH");
            builder.environment()
                    .putAll(Map.of(
                            "ROOT",
                            root(node).toString(),
                            "PATH",
                            root(node) + "/usr/lib/weir:" + folder + "/bin:" + System.getenv("PATH"),
                            "JAVA_HOME",
                            System.getProperty("java.home"),
                            "WEIR_JAVA_OPTS",
                            "-Xshare:off -XX:TieredStopAtLevel=1 -XX:-UsePerfData"));
            try {
                Process process = builder.start();
                String output = new String(process.getInputStream().readAllBytes(), UTF_8);
                assertThat(process.onExit().join().exitValue())
                        .as(() -> script + "\n" + output + log(node))
                        .isEqualTo(status);
                return output;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private String log(int node) {
            return read(root(node).resolve("node.log"));
        }

        private void kill(int node) {
            read(root(node).resolve("pid"))
                    .lines()
                    .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                    .forEach(ProcessHandle::destroyForcibly);
        }

        private static String read(Path file) {
            try {
                return Files.exists(file) ? Files.readString(file) : "";
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static JsonNode json(String text) {
            return DataFormat.JSON.mapper().readTree(text);
        }
    }
}
