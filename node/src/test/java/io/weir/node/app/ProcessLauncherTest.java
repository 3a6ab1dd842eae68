package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.JvmChild;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node as in production: the real launcher, its class archive, and the flags of the optimizing compiler. */
@Tag("process")
class ProcessLauncherTest {
    private static final long PREPARE_SECONDS = 900;
    /** A line of {@code Compiler.codelist}: number, tier, state, method. */
    private static final Pattern OPTIMIZED = Pattern.compile("(?m)^\\d+ 4 \\d+ io\\.weir\\.node\\.dataplane\\.");

    @TempDir
    private Path folder;

    @Test
    void servesWithOptimizedCodeAndNoWarningOfTheJvm() throws Exception {
        Path launcher = JvmChild.install(folder.resolve("weir"));
        try (JvmChild prepare = JvmChild.launch(launcher, folder.resolve("prepare.log"), List.of("prepare"))) {
            assertThat(prepare.awaitEnd(PREPARE_SECONDS)).as(prepare::output).isZero();
        }
        int port = Ports.lasting(1).getFirst();

        try (JvmChild node = JvmChild.launch(launcher, folder.resolve("node.log"), arguments(port))) {
            Await.until(node::output, () -> !node.isAlive() || node.output().contains("revision 1 is live"));
            assertThat(node.isAlive()).as(node::output).isTrue();
            Await.until(() -> "optimized code of the data plane", () -> {
                request(port, 2000);
                return OPTIMIZED.matcher(node.jcmd("Compiler.codelist")).find();
            });
            request(port, 2000);

            assertThat(node.jcmd("VM.flags -all")).containsPattern("BytecodeVerificationRemote += true");
            assertThat(Files.readAllLines(Path.of("/proc/" + node.pid() + "/maps")))
                    .as("the mapped class archive")
                    .anyMatch(line -> line.matches(".*/weir/jvm/node-.*\\.jsa"));
            assertThat(node.terminate()).as(node::output).isZero();
            assertThat(node.output().lines().filter(line -> !line.startsWith("{")))
                    .as("lines that are not from the node's JSON log")
                    .isEmpty();
        }
    }

    /** The node is its own backend. */
    private List<String> arguments(int port) throws IOException {
        Path document = Files.writeString(folder.resolve("weir.yaml"), """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:%1$d" }]
                upstreams: [{ name: self, endpoints: ["127.0.0.1:%1$d"] }]
                routes:
                  - { name: there, match: { path: /there }, respond: { body: there } }
                  - { name: via, match: { path: /via }, rewrite: { prefix: /via, replacement: /there }, to: self }
                """.formatted(port));
        return List.of(
                "node",
                "--log-format=json",
                "--set=weir.node.data-dir=" + folder.resolve("data"),
                "--set=weir.node.document=" + document,
                "--set=weir.access-log.output=" + folder.resolve("access.log"),
                "--set=weir.admin.port=0");
    }

    private static void request(int port, int count) {
        try (WireClient client = new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
            for (int i = 0; i < count; i++) {
                assertThat(client.get("/via").body()).isEqualTo("there");
            }
        }
    }
}
