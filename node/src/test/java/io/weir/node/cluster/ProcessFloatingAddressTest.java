package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weir.node.certificates.local.CertFolder;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.Namespaces;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.RetryingClients;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the files of {@code docs/guides/floating-address.md} with keepalived and three nodes on one subnet. All addresses and ports
 * are those of the guide, and exist only in the namespaces. The times are printed for the guide, and are not judged.
 */
@Tag("process")
@Tag("slow")
class ProcessFloatingAddressTest {
    @Test
    void theAddressesOfTheGuideFollowTheReadyNodes(@TempDir Path folder) throws Exception {
        // In a user namespace, keepalived fails to set the groups of its check, and takes that for a success of the
        // check.
        Optional<String> obstacle =
                Namespaces.failure(List.of("unshare", "--net", "ip", "link", "add", "name", "lan", "type", "bridge"));
        assumeTrue(obstacle.isEmpty(), () -> "needs root, network namespaces and bridges: " + obstacle.orElseThrow());

        Namespaces.run(List.of("unshare", "--net"), Cases.class, folder.resolve("cases.log"), folder.toString());
    }

    /** Runs in the namespace of the clients. */
    static final class Cases {
        private static final List<Integer> NODES = List.of(0, 1, 2);
        private static final List<String> ADDRESSES = List.of("10.0.0.100", "10.0.0.101", "10.0.0.102");
        private static final String ADDRESS = ADDRESSES.getFirst();
        private static final int PORT = 8080;
        private static final int TLS_PORT = 8443;

        /** The places of the two variants among the guide's files of one name. */
        private static final int ONE_ADDRESS = 0;

        private static final int ADDRESS_FOR_EACH = 1;

        /** The resolution of the measured times. A probe that gets no response is repeated. */
        private static final int PROBE_MILLIS = 200;

        private final String guide = Files.readString(Repository.path("docs/guides/floating-address.md"));
        private final Path folder;
        private final Namespaces network;
        private final ProcessCluster cluster;
        private final List<Process> keepalived = new ArrayList<>();

        private Cases(Path folder, Namespaces network, ProcessCluster cluster) throws IOException {
            this.folder = folder;
            this.network = network;
            this.cluster = cluster;
        }

        public static void main(String[] arguments) throws IOException, GeneralSecurityException {
            Path folder = Path.of(arguments[0]);
            try (Namespaces network = Namespaces.onOneSubnet(NODES.size());
                    ProcessCluster cluster = ProcessCluster.prepareIn(
                            network, folder, "weir.admin.allow-plaintext=true", "weir.node.port-offset=0")) {
                Cases cases = new Cases(folder, network, cluster);
                try {
                    cases.run();
                } catch (AssertionError | RuntimeException e) {
                    cases.printLogs();
                    throw e;
                } finally {
                    cases.stopKeepalived();
                }
            }
        }

        private void run() throws IOException, GeneralSecurityException {
            startNodes();
            startKeepalived(ONE_ADDRESS);
            assertHttp3(ADDRESS);
            startAgain(crash("one address", ADDRESS));
            // The restarts also bring the settings of the second variant into force.
            writeSettings(ADDRESS_FOR_EACH);
            rollingRestart();
            cutAndHeal("one address", ADDRESS);

            stopKeepalived();
            cluster.configure(document().replace(ADDRESS + ":", "0.0.0.0:"));
            startKeepalived(ADDRESS_FOR_EACH);
            awaitOwnAddresses();
            for (String address : ADDRESSES) {
                assertHttp3(address);
            }
            restartWithOwnAddress(1);
            cutAndHeal("an address for each node", ADDRESSES.get(2));
            awaitOwnAddresses();
            crash("an address for each node", ADDRESSES.get(1));
        }

        /** Returns the node that has crashed. */
        private int crash(String variant, String address) throws IOException {
            int node = holder(address);
            long crashed = System.nanoTime();
            cluster.node(node).kill();
            awaitResponse(address);
            report(variant + ", after a crash", crashed);
            assertThat(holder(address)).isNotEqualTo(node);
            assertHttp3(address);
            return node;
        }

        /** To the others, a machine that has crashed looks the same. */
        private void cutAndHeal(String variant, String address) throws IOException {
            int node = holder(address);
            long cut = System.nanoTime();
            network.unplug(node);
            awaitResponse(address);
            report(variant + ", after a cut", cut);
            assertHttp3(address);
            assertThat(holders(address)).as("one on each side").hasSize(2).contains(node);

            long healed = System.nanoTime();
            network.plugIn(node);
            holder(address);
            awaitResponse(address);
            report(variant + ", with one holder after the cut has ended", healed);
            NODES.forEach(cluster::awaitReady);
        }

        /** Each node is stopped while it has the address, if it ever gets it. */
        private void rollingRestart() throws IOException {
            List<Integer> left = new ArrayList<>(NODES);
            try (RetryingClients clients = clients(ADDRESS)) {
                while (!left.isEmpty()) {
                    int holder = holder(ADDRESS);
                    Integer node = left.contains(holder) ? holder : left.getFirst();
                    left.remove(/* element */ node);
                    assertThat(cluster.node(node).terminate()).isZero();
                    startAgain(node);
                    if (node != holder) {
                        assertThat(holder(ADDRESS)).as("nopreempt").isEqualTo(holder);
                    }
                }
                assertNothingLost("one address, rolling restart", clients);
            }
            assertHttp3(ADDRESS);
        }

        /** Connections do not move with the address. */
        private void stopDuringRequest(int node, String address) throws IOException {
            try (Socket unfinished = new Socket(address, PORT)) {
                unfinished.setSoTimeout(Await.MILLIS);
                unfinished.getOutputStream().write("GET / HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII));
                cluster.signal(node, "TERM");
                Await.until(() -> "the address has moved", () -> holder(address) != node);
                unfinished.getOutputStream().write("Host: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThatThrownBy(() -> unfinished.getInputStream().read()).isInstanceOf(SocketException.class);
            }
            // It has no clients left, but would wait for that request until its grace period ends.
            cluster.node(node).kill();
        }

        /** The address leaves, and returns. */
        private void restartWithOwnAddress(int node) throws IOException {
            try (RetryingClients clients = clients(ADDRESSES.get(node))) {
                stopDuringRequest(node, ADDRESSES.get(node));
                startAgain(node);
                awaitOwnAddresses();
                assertNothingLost("an address for each node, restart", clients);
            }
        }

        private static RetryingClients clients(String address) {
            RetryingClients clients = RetryingClients.retryingOnce(8, new InetSocketAddress(address, PORT), "/");
            Await.until(() -> "the clients are served", () -> clients.answered() > 0);
            return clients;
        }

        private static void assertNothingLost(String what, RetryingClients clients) {
            int before = clients.answered();
            Await.until(() -> "the clients are still served", () -> clients.answered() > before + 40);
            clients.close();
            System.out.printf(
                    "%s: %d requests, %d retried, %d lost, the slowest took %.1f s%n",
                    what, clients.answered(), clients.retried(), clients.lost().size(), clients.slowestNanos() / 1e9);
            assertThat(clients.lost()).isEmpty();
        }

        private static void report(String what, long since) {
            System.out.printf("%s: served again in %.1f s%n", what, (System.nanoTime() - since) / 1e9);
        }

        private static void awaitResponse(String address) {
            Await.until(() -> "a response at " + address, () -> {
                try (KeepAliveClient client = new KeepAliveClient(new InetSocketAddress(address, PORT), PROBE_MILLIS)) {
                    return client.get("/", "").status() == 200;
                } catch (IOException _) {
                    return false;
                }
            });
        }

        private void assertHttp3(String address) throws IOException {
            awaitResponse(address);
            Process client = new ProcessBuilder(
                            "gtlsclient",
                            "--exit-on-all-streams-close",
                            "--no-quic-dump",
                            "--handshake-timeout=" + Await.SECONDS + "s",
                            address,
                            "" + TLS_PORT,
                            "https://example.com/")
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(output).contains("[:status: 200]");
            assertThat(output.lines().filter(line -> line.startsWith("Received packet")))
                    .isNotEmpty()
                    .allMatch(line -> line.contains("remote=[" + address + "]:" + TLS_PORT));
        }

        /** Waits until exactly one machine has the address. */
        private int holder(String address) {
            return Await.result(all -> address + " is on " + all, () -> holders(address), all -> all.size() == 1)
                    .getFirst();
        }

        private List<Integer> holders(String address) {
            return NODES.stream().filter(node -> network.has(node, address)).toList();
        }

        private void awaitOwnAddresses() {
            Await.until(
                    () -> "each node has its own address",
                    () -> NODES.stream()
                            .allMatch(node -> holders(ADDRESSES.get(node)).equals(List.of(node))));
        }

        private void startNodes() throws IOException, GeneralSecurityException {
            CertFolder.Leaf leaf =
                    new CertFolder(folder.resolve("certs"), Instant.now()).server(List.of("example.com"));
            Files.copy(leaf.chain(), folder.resolve("certs/example.pem"));
            Files.copy(leaf.key(), folder.resolve("certs/example.key"));
            cluster.writeFiles(document());
            writeSettings(ONE_ADDRESS);
            Path sysctl = Files.writeString(folder.resolve("sysctl.conf"), file("/etc/sysctl.d/60-weir.conf", 0));
            for (int node : NODES) {
                Namespaces.shell(network.enter(node), "sysctl -p " + sysctl);
                start(node);
            }
            NODES.forEach(cluster::awaitReady);
        }

        private void start(int node) {
            cluster.startUnready(node, "--config", folder.resolve("node.conf").toString());
        }

        /** Returns when the node is ready, as {@code systemctl restart} does. */
        private void startAgain(int node) {
            start(node);
            cluster.awaitReady(node);
        }

        private void writeSettings(int variant) throws IOException {
            Files.writeString(folder.resolve("node.conf"), file("/etc/weir/node.conf", variant));
        }

        private void startKeepalived(int variant) throws IOException {
            Path file = Files.writeString(
                    folder.resolve("keepalived.conf"), file("/etc/keepalived/keepalived.conf", variant));
            for (int node : NODES) {
                String command = "keepalived --use-file=" + file + " --config-id=gateway-" + (node + 1);
                String files = folder.resolve("keepalived-" + node).toString();
                keepalived.add(network.start(
                        node,
                        command + " --dont-fork --log-console --no-syslog --pid=" + files + ".pid --vrrp_pid=" + files
                                + "-vrrp.pid",
                        keepalivedLog(node)));
            }
        }

        private void stopKeepalived() {
            keepalived.forEach(Process::destroy);
            keepalived.forEach(process -> process.onExit().join());
            keepalived.clear();
        }

        private Path keepalivedLog(int node) {
            return folder.resolve("keepalived-" + node + ".log");
        }

        private void printLogs() throws IOException {
            for (int node : NODES) {
                for (Path log : List.of(cluster.log(node), keepalivedLog(node))) {
                    if (Files.exists(log)) {
                        System.out.println(log.getFileName() + ":\n" + Files.readString(log));
                    }
                }
            }
        }

        private String document() {
            return block("```yaml", 0);
        }

        private String file(String path, int variant) {
            return block("`" + path + "`:\n\n```", variant);
        }

        private String block(String opening, int index) {
            return Pattern.compile(Pattern.quote(opening) + "\n(.*?)```", Pattern.DOTALL)
                    .matcher(guide)
                    .results()
                    .toList()
                    .get(index)
                    .group(1);
        }
    }
}
