package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.app.InvitedMachines.Machine;
import io.weir.node.certificates.local.CertFolder;
import io.weir.node.invitations.JoinToken;
import io.weir.node.secrets.ClusterSecret;
import io.weir.node.testkit.Hammer;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestClock;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code weir invite}, {@code weir join} and the authority of the nodes. {@link ProcessGrowthTest} has the package. */
@Tag("cluster")
class InvitationsEndToEndTest {
    private static final String CONFIGURATION = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:1" }]
            upstreams: [{ name: app, endpoints: ["%s"] }]
            policies:
              - { name: rate, rate-limit: { key: address, rate: 100000/s } }
              - { name: small, rate-limit: { key: address, rate: 1/h, burst: 5 } }
              - { name: quota, rate-limit: { key: address, rate: 100000/s, quota: { requests: 100000000, per: month } } }
            routes:
              - { name: plain, match: { path: /plain }, to: app }
              - { name: rate, match: { path: /rate }, policies: [rate], to: app }
              - { name: small, match: { path: /small }, policies: [small], to: app }
              - { name: quota, match: { path: /quota }, policies: [quota], to: app }
            """;
    private static final List<String> PATHS = List.of("/plain", "/rate", "/quota", "/small");

    @TempDir
    private Path folder;

    private final TestBackend backend = TestBackend.saying("fine");
    private InvitedMachines machines;
    private Machine first;
    private String file;

    @BeforeEach
    void prepare() throws IOException {
        machines = new InvitedMachines(folder);
        first = machines.machine("first");
        file = Files.writeString(folder.resolve("weir.yaml"), CONFIGURATION.formatted(backend.address()))
                .toString();
    }

    @AfterEach
    void stop() {
        machines.close();
        backend.close();
    }

    private void startFirst() {
        first.start(file, "--set=weir.node.name=first");
    }

    private static Hammer load(Machine machine) {
        Hammer load = Hammer.start(
                PATHS.size(), List.of(machine.port), client -> new Hammer.Target(machine.port, PATHS.get(client), ""));
        awaitMore(load);
        return load;
    }

    private static void awaitMore(Hammer load) {
        for (int client = 0; client < PATHS.size(); client++) {
            int own = client;
            int before = load.answers(own).size();
            Await.until(() -> "more responses", () -> load.answers(own).size() > before + 10);
        }
    }

    private static void assertNoFailure(Hammer load) {
        assertThat(load.failures()).isEmpty();
        for (int client = 0; client < 3; client++) {
            assertThat(load.answers(client).stream()
                            .filter(answer -> answer.status() != 200)
                            .limit(3))
                    .as(PATHS.get(client))
                    .isEmpty();
        }
    }

    @Test
    void aNodeUnderLoadBecomesThreeWhichReplaceTheirAuthorityAndRestartWithoutArguments() throws IOException {
        startFirst();
        Machine second = machines.machine("second");
        Machine third = machines.machine("third");
        Hammer load = load(first);
        String token;
        long invited;
        try (load) {
            token = first.invite("--nodes 2 " + first.ownAddress());
            invited = System.nanoTime();
            awaitMore(load);
            second.join(token);
            first.awaitMembers("first core", "second edge");
            third.join(token);
            first.awaitMembers("first core", "second core", "third core");
            String open = third.invite("");
            String trust = Files.readString(second.dataDir.resolve("cluster/trust.pem"));

            assertThat(second.cli(0, "cert rotate")).contains("Step 1/3", "Step 3/3", "All nodes have certificates of");
            awaitMore(load);

            assertThat(second.dataDir.resolve("cluster/trust.pem"))
                    .content()
                    .containsOnlyOnce("BEGIN")
                    .isNotEqualTo(trust);
            assertThat(machines.machine("late").rejectedWith(open))
                    .contains("has replaced its authority", "weir invite");
        }
        assertNoFailure(load);
        // The first invitation fills the buckets once, like a restart. The joins and the rotation do not.
        assertThat(load.answers(3).stream().filter(answer -> answer.status() == 200))
                .hasSizeBetween(5, 10)
                .filteredOn(answer -> answer.sentNanos() > invited)
                .hasSizeLessThanOrEqualTo(5);

        List<Machine> all = List.of(first, second, third);
        for (Machine machine : all) {
            machine.node().terminate();
            machine.start();
        }
        third.awaitMembers("first core", "second core", "third core");
        Await.until(
                () -> third.cli("status").output(), () -> third.cli("status").status() == 0);
        assertThat(third.cli(0, "get audit")).contains("/join/second", "/join/third");
        assertThat(third.cli(0, "get invitations")).contains("used", "ended");
        for (Machine machine : all) {
            assertThat(machine.node().output()).doesNotContain(JoinToken.PREFIX, "PRIVATE KEY", " ERROR ");
            try (Stream<Path> files = Files.walk(machine.dataDir)) {
                for (Path one : files.filter(path -> path.toString().matches(".*/(audit|cluster)/.*"))
                        .toList()) {
                    assertThat(one).content().doesNotContain(token);
                }
            }
        }
    }

    @Test
    void aSecondNodeNeverMakesTheFirstDependOnIt() {
        startFirst();
        Machine second = machines.machine("second").join(first.invite(first.ownAddress()));
        Await.until(() -> "a warning", () -> first.cli("status").output().contains("is the only voter"));
        first.node().terminate();
        first.start();
        first.awaitMembers("first core", "second edge");
        assertThat(first.node().output()).doesNotContain("is promoted");

        second.node().terminate();
        first.cli(0, "key new acme --stored");
    }

    @Test
    void eachFailureNamesItsCauseAndCostsNoUse() throws IOException {
        startFirst();
        assertThat(first.cli(2, "invite --address 192.0.2.1")).contains("192.0.2.1 is no address of this machine");
        assertThat(first.cli(2, "invite --address 127.0.0.1 --port " + first.port))
                .contains("cannot be opened", "--port");
        assertThat(first.cli(0, "invite " + first.ownAddress())).containsPattern("valid until 20\\d\\d-");
        String token = first.invite("");
        Machine second = machines.machine("second");

        assertThat(second.rejectedWith(token.substring(0, 80))).contains("incomplete");
        assertThat(second.rejectedAs("first", token)).contains("a running member has the name first");
        second.ownClock = new TestClock().setTo(machines.clock.instant().plus(Duration.ofMinutes(5)));
        assertThat(second.rejectedWith(token)).contains("the clock of this machine shows", "NTP");
        second.ownClock = new TestClock().setTo(machines.clock.instant().minus(Duration.ofDays(400)));
        assertThat(second.rejectedWith(token)).contains("the clock of this machine shows", "NTP");
        second.ownClock = machines.clock;
        Path secret = ClusterSecret.generate(Files.createDirectories(folder.resolve("other")));
        assertThat(second.rejectedWith(token, "--set=weir.cluster.secret-file=" + secret))
                .contains("another secret");
        assertThat(second.rejectedWith(token, "--set=weir.cluster.seeds=127.0.0.1:1"))
                .contains("weir.cluster.seeds", "Remove");

        JsonNode deleted = first.json("invite");
        first.cli(
                0,
                "delete invitation -y " + deleted.path("invitation").path("id").asString());
        assertThat(second.rejectedWith(deleted.path("token").asString())).contains("has been deleted");

        // The natural order: the new machine has been started already.
        second.start(file, "--set=weir.node.name=second");
        assertThat(second.rejectedWith(token)).contains("is in use by", "run `weir invite` here instead");
        String foreign = second.invite(second.ownAddress());
        second.node().terminate();
        assertThat(machines.machine("third").rejectedWith(foreign))
                .contains("cannot be reached", "open TCP port " + second.peerPort);
        assertThat(second.rejectedWith(token)).contains("another cluster", "--discard");
        assertThat(second.dataDir.resolve("log")).exists();
        second.join(token, "--discard");
        first.awaitMembers("first core", "second edge");
        try (Stream<Path> aside =
                Files.list(second.dataDir).filter(path -> path.toString().contains("discarded-"))) {
            assertThat(aside.findFirst().orElseThrow().resolve("log/entries")).exists();
        }

        assertThat(second.tryJoin(token))
                .extracting(InvitedMachines.Outcome::output)
                .asString()
                .contains("already joined");
        assertThat(machines.machine("fourth").rejectedWith(token)).contains("the token has been used", "weir invite");
        String brief = first.invite("--expires 60s");
        machines.clock.advance(Duration.ofSeconds(90));
        assertThat(machines.machine("fifth").rejectedWith(brief)).contains("the token has expired at");
    }

    @Test
    void anInterruptedJoinStartsNoClusterAndCanBeRepeated() throws IOException {
        startFirst();
        String token = first.invite(first.ownAddress());
        Machine second = machines.machine("second");
        // The use is counted before this file is written.
        Path obstacle = Files.createDirectories(second.dataDir.resolve("cluster/trust.pem"));
        second.rejectedWith(token);
        assertThat(first.cli("status").output()).contains("second at 127.0.0.1 is joining");

        assertThat(second.launch(file).awaitEnd()).isEqualTo(2);
        assertThat(second.node().output()).contains("`weir join` was interrupted");
        assertThat(machines.machine("third").rejectedWith(token)).contains("the token has been used");

        // Its public key is no secret, so it must not be enough to repeat the join.
        Machine thief = machines.machine("thief");
        Path stolen = Files.createDirectories(thief.dataDir.resolve("cluster")).resolve("joining.key");
        String otherKey = TestCa.root("other").leaf("thief").issue().keyPem();
        Files.writeString(
                stolen,
                Files.readAllLines(second.dataDir.resolve("cluster/joining.key"))
                                .getFirst() + "\n" + otherKey);
        assertThat(thief.rejectedAs("second", token)).contains("is not signed with the key that it names");
        assertThat(ClusterSecret.generatedFile(thief.dataDir)).doesNotExist();

        Files.delete(obstacle);
        second.join(token);
        first.awaitMembers("first core", "second edge");
        Await.until(
                () -> "nobody is joining", () -> !first.cli("status").output().contains("is joining"));
    }

    @Test
    void aDeletedNodeNeedsANewInvitation() throws IOException {
        Path secret = ClusterSecret.generate(folder);
        first.start(file, "--set=weir.node.name=first", "--set=weir.cluster.secret-file=" + secret);
        Machine second = machines.machine("second").join(first.invite(first.ownAddress()));
        assertThat(first.cli(2, "delete node second -y")).contains("Stop the node second first");
        second.node().terminate();
        first.awaitMembers("first core");
        Await.until(() -> "a warning", () -> first.cli("status").output().contains("is the only member: start second"));
        first.cli(0, "delete node second -y");
        first.node().terminate();
        first.start();

        assertThat(second.launch().awaitEnd()).isEqualTo(1);
        assertThat(second.node().output()).contains("is revoked, because the node second was deleted", "weir join");
        assertThat(second.launch().awaitEnd()).as("systemd does not try again").isEqualTo(2);
        first.awaitMembers("first core");

        second.join(first.invite(""));
        first.awaitMembers("first core", "second edge");
    }

    @Test
    void theOnlyVoterStartsOverWithoutItsCertificate() throws IOException {
        startFirst();
        Machine second = machines.machine("second").join(first.invite(first.ownAddress()));
        first.cli(0, "key new acme --stored");
        second.node().terminate();
        first.node().terminate();
        Files.writeString(first.dataDir.resolve("cluster/node.pem"), "damaged");
        assertThat(first.launch().awaitEnd()).isEqualTo(2);

        Files.move(first.dataDir.resolve("cluster"), folder.resolve("aside"));
        startFirst();
        second.join(first.invite(first.ownAddress()));

        first.awaitMembers("first core", "second edge");
        assertThat(second.cli(0, "get consumers")).contains("acme");
    }

    @Test
    void autoscaledNodesShareATokenFileAndEndWithItsInvitation() throws IOException {
        startFirst();
        Path tokenFile = Files.writeString(
                folder.resolve("token"), first.invite("--reusable --expires 1y " + first.ownAddress()) + "\r\n");
        String id = first.json("get invitations").path(0).path("id").asString();
        List<Machine> edges = List.of(machines.machine("edge-1"), machines.machine("edge-2"));
        for (Machine edge : edges) {
            edge.variables.putAll(Map.of(
                    "WEIR_CLUSTER_JOIN_TOKEN_FILE",
                    Files.copy(tokenFile, folder.resolve(edge.name + "-token")).toString(),
                    "WEIR_CLUSTER_PORT",
                    "" + edge.clusterPort,
                    "WEIR_NODE_NAME",
                    edge.name));
            edge.start();
        }
        first.awaitMembers("edge-1 edge", "edge-2 edge", "first core");

        // One of them gets the next token while it runs.
        Path own = folder.resolve("edge-1-token");
        Path certificate = edges.get(0).dataDir.resolve("cluster/node.pem");
        String before = Files.readString(certificate);
        Files.writeString(own, first.invite("--reusable --expires 1y"));
        assertThat(first.cli(0, "get invitations")).contains("any");

        first.cli(0, "delete invitation -y " + id);
        Await.until(
                () -> "a certificate for the new token",
                () -> !read(certificate).equals(before));
        assertThat(edges.get(1).node().awaitEnd()).isEqualTo(1);
        assertThat(edges.get(1).node().output()).contains("the invitation " + id + " was deleted");
        assertThat(edges.get(1).launch().awaitEnd()).isEqualTo(1);
        assertThat(edges.get(1).node().output()).contains("has been deleted");
        first.awaitMembers("edge-1 edge", "first core");

        // It misses a rotation, and gets a new token.
        edges.get(0).node().terminate();
        first.awaitMembers("first core");
        first.cli(0, "cert rotate");
        Files.writeString(own, first.invite("--reusable"));
        edges.get(0).start().node().terminate();
        first.awaitMembers("first core");

        first.cli(0, "delete node edge-1 -y");
        edges.get(0).variables.remove("WEIR_CLUSTER_JOIN_TOKEN_FILE");
        assertThat(edges.get(0).launch().awaitEnd()).isEqualTo(1);
        assertThat(edges.get(0).node().output()).contains("the node edge-1 was deleted");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aClusterWithItsOwnSettingsAdoptsItsAuthorityAndRotatesWithItsOperator()
            throws IOException, GeneralSecurityException {
        CertFolder.Leaf leaf = new CertFolder(folder.resolve("certs"), Instant.now()).node("first", List.of());
        CertFolder.Leaf next = new CertFolder(folder.resolve("next"), Instant.now()).node("first", List.of());
        Path trust = Files.copy(leaf.authority(), folder.resolve("trust.pem"));
        first.variables.putAll(Map.of(
                "WEIR_PROFILE",
                "static",
                "WEIR_CLUSTER_ADDRESS",
                "127.0.0.1",
                "WEIR_CLUSTER_PORT",
                "" + first.clusterPort,
                "WEIR_CLUSTER_SEEDS",
                "127.0.0.1:" + first.clusterPort,
                "WEIR_CLUSTER_CORES",
                "1",
                "WEIR_CLUSTER_DISCOVERY_FORM_AFTER",
                "0s",
                "WEIR_CLUSTER_TLS_CERTIFICATE",
                leaf.chain().toString(),
                "WEIR_CLUSTER_TLS_KEY",
                leaf.key().toString(),
                "WEIR_CLUSTER_TLS_TRUST",
                trust.toString(),
                "WEIR_CLUSTER_SECRET_FILE",
                ClusterSecret.generate(folder).toString()));
        startFirst();
        assertThat(first.cli(2, "invite")).contains("weir cert adopt DIR");
        assertThat(first.cli(2, "cert adopt next")).contains("first has to add the authority");
        first.cli(0, "cert adopt certs");
        Machine second = machines.machine("second").join(first.invite(""));
        first.awaitMembers("first core", "second edge");

        assertThat(first.cli(2, "cert rotate")).contains("first", "--from DIR");
        assertThat(first.cli(1, "cert rotate --from next")).contains("first has to add the authority");
        assertThat(first.cli(2, "invite")).contains("weir cert rotate");
        Files.writeString(trust, read(leaf.authority()) + read(next.authority()));
        assertThat(second.cli(1, "cert rotate")).contains("first has to get a certificate");
        Files.copy(next.chain(), leaf.chain(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(next.key(), leaf.key(), StandardCopyOption.REPLACE_EXISTING);
        assertThat(first.cli(1, "cert rotate")).contains("first has to remove");
        Files.copy(next.authority(), trust, StandardCopyOption.REPLACE_EXISTING);
        first.cli(0, "cert rotate");

        second.node().terminate();
        second.start();
        first.awaitMembers("first core", "second edge");
    }
}
