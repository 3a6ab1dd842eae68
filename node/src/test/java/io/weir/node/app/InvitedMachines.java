package io.weir.node.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.cli.Cli;
import io.weir.cli.Terminal;
import io.weir.node.support.NodeEnvironment;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Whole nodes in the JVM of the test that have no settings for a cluster. The port 1 of a listener is each machine's {@link Machine#port}. */
final class InvitedMachines implements AutoCloseable {
    final TestClock clock = new TestClock();
    private final Path folder;
    private final List<EmbeddedNode> started = new ArrayList<>();

    InvitedMachines(Path folder) {
        this.folder = folder;
    }

    record Outcome(int status, String output) {}

    Machine machine(String name) {
        return new Machine(name);
    }

    /** In order: without relays that cut its connections, the transport of a killed node could wait for them. */
    @Override
    public void close() {
        for (int i = started.size() - 1; i >= 0; i--) {
            started.get(i).terminate();
        }
    }

    final class Machine {
        final String name;
        final Path dataDir;
        final int port;
        final int clusterPort;
        final int peerPort;
        final Map<String, String> variables = new HashMap<>();
        TestClock ownClock = clock;
        final int adminPort;
        private @Nullable EmbeddedNode node;

        private Machine(String name) {
            this.name = name;
            dataDir = folder.resolve(name);
            List<Integer> ports = Ports.lasting(4).stream().sorted().toList();
            port = ports.get(0);
            adminPort = ports.get(1);
            clusterPort = ports.get(2);
            peerPort = ports.get(3);
            variables.putAll(Map.of(
                    "WEIR_NODE_DATA_DIR", dataDir.toString(),
                    "WEIR_NODE_WARM_UP", "never",
                    "WEIR_NODE_PORT_OFFSET", "" + (port - 1),
                    "WEIR_ADMIN_PORT", "" + adminPort,
                    "WEIR_CLUSTER_PEER_PORT", "" + (peerPort - port + 1)));
        }

        /** {@code weir node}. */
        EmbeddedNode launch(String... options) {
            EmbeddedNode next =
                    EmbeddedNode.start(List.of(options), variables, ownClock, folder.resolve(name + ".log"), () -> {});
            started.add(next);
            node = next;
            return next;
        }

        /** Returns when the node has bound its listener. */
        Machine start(String... options) {
            EmbeddedNode next = launch(options);
            Await.until(() -> name + " serves:\n" + next.output(), () -> !next.isAlive() || serves());
            assertThat(next.isAlive()).as(next.output()).isTrue();
            return this;
        }

        /** Without a configuration. Returns when the admin API accepts one. */
        Machine startEmpty() {
            EmbeddedNode next = launch("--set=weir.node.name=" + name);
            Await.until(next::output, () -> cli("get parts").status() == 0);
            return this;
        }

        EmbeddedNode node() {
            return Objects.requireNonNull(node);
        }

        boolean serves() {
            try (WireClient client =
                    new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), adminPort))) {
                return client.get("/health/ready").status() == 200;
            } catch (UncheckedIOException notYet) {
                return false;
            }
        }

        /** {@code weir join}, up to the start of the node. The token comes from standard input. */
        Outcome tryJoin(String token, String... options) {
            return tryJoinAs(name, token, options);
        }

        private Outcome tryJoinAs(String wanted, String token, String... options) {
            String[] arguments = Stream.concat(
                            Stream.of("-", "--name=" + wanted, "--port=" + clusterPort), Stream.of(options))
                    .toArray(String[]::new);
            StringBuilder output = new StringBuilder();
            int status = new JoinCommand(
                            JoinCommand.SYNTAX.parse(List.of(arguments)),
                            new NodeEnvironment(ownClock, variables, _ -> {}))
                    .join(
                            new ByteArrayInputStream(token.getBytes(UTF_8)),
                            line -> output.append(line).append('\n'));
            return new Outcome(status, output.toString());
        }

        Machine join(String token, String... options) {
            Outcome outcome = tryJoin(token, options);
            assertThat(outcome.status).as(outcome.output).isZero();
            return start();
        }

        /** The message of a join that has to fail. */
        String rejectedWith(String token, String... options) {
            return rejectedAs(name, token, options);
        }

        String rejectedAs(String wanted, String token, String... options) {
            Outcome outcome = tryJoinAs(wanted, token, options);
            assertThat(outcome.status).as(outcome.output).isEqualTo(JoinCommand.FAILED);
            return outcome.output;
        }

        /** The token of {@code weir invite}. */
        String invite(String options) {
            return json(("invite " + options).strip()).path("token").asString();
        }

        /** For the first invitation. */
        String ownAddress() {
            return "--address 127.0.0.1 --port " + clusterPort;
        }

        JsonNode json(String line) {
            return DataFormat.JSON.mapper().readTree(cli(0, line + " -o json"));
        }

        /** Requires the exit status, and returns standard output, then standard error. */
        String cli(int status, String line) {
            Outcome outcome = cli(line);
            assertThat(outcome.status).as("weir %s: %s", line, outcome.output).isEqualTo(status);
            return outcome.output;
        }

        Outcome cli(String line) {
            return cli(line, dataDir.resolve("admin-token"), "");
        }

        Outcome cli(String line, Path tokenFile, String input) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            Terminal terminal = new Terminal(
                    new ByteArrayInputStream(input.getBytes(UTF_8)),
                    new PrintStream(out, true, UTF_8),
                    new PrintStream(err, true, UTF_8),
                    Map.of(
                            "WEIR_SERVER",
                            "http://127.0.0.1:" + adminPort,
                            "WEIR_TOKEN_FILE",
                            tokenFile.toString(),
                            "WEIR_BACKUP_PASSPHRASE",
                            "a passphrase for tests"),
                    folder,
                    false,
                    false);
            int status = Cli.run(terminal, line.split(" "));
            return new Outcome(status, out.toString(UTF_8) + err.toString(UTF_8));
        }

        /** Waits until this node lists exactly these members as up, each as {@code NAME ROLE}. */
        void awaitMembers(String... members) {
            Await.result(
                    found -> name + " lists " + List.of(members) + ", not " + found,
                    () -> json("get nodes")
                            .valueStream()
                            .filter(member -> member.path("status").asString().equals("up"))
                            .map(member -> member.path("name").asString() + " "
                                    + member.path("role").asString())
                            .sorted()
                            .toList(),
                    List.of(members)::equals);
        }
    }
}
