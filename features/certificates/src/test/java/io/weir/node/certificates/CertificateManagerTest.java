package io.weir.node.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.node.certificates.CertificateService.Outcome;
import io.weir.node.secrets.ClusterVault;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.Occasion;
import io.weir.node.support.PeriodicWork;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.NoChallenges;
import io.weir.node.testkit.NoOrders;
import io.weir.node.testkit.Secret;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestClock;
import io.weir.node.x509.UsedCertificates;
import io.weir.policy.api.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is uploaded on one node is in use on all, also on those that come later; nothing of it can be read on a disk. */
@Tag("cluster")
final class CertificateManagerTest {
    private static final TestCa CA = TestCa.root("Test Root");
    private static final byte[] NO_OCSP = new byte[0];

    @TempDir
    private Path folder;

    /** What a node has of certificates. */
    private record Node(NodeCertificates certificates, CertificateService service) {
        static Node start(ActorSystem<?> system, Path folder, Sealer sealing) {
            InstantSource clock = InstantSource.system();
            ClusterCertificateStore kept = new ClusterCertificateStore(ClusterVault.start(system, sealing), clock);
            NodeCertificates certificates = NodeCertificates.start(
                    new LocalSecrets(folder, Map.of()),
                    kept,
                    new NoChallenges(),
                    new TestClock(clock),
                    new PeriodicWork());
            system.getWhenTerminated().whenComplete((_, _) -> certificates.close());
            return new Node(
                    certificates,
                    new CertificateManager(
                            certificates,
                            kept,
                            new NoOrders(),
                            new UsedCertificates(clock, Runnable::run),
                            Runnable::run));
        }

        Outcome upload(String name, TestCertificate made) {
            return service.upload(name, made.chainPem(), made.keyPem(), NO_OCSP)
                    .toCompletableFuture()
                    .join();
        }

        Outcome remove(String name) {
            return service.remove(name).toCompletableFuture().join();
        }

        void awaitCurrent(String name, TestCertificate made) {
            Await.until(() -> name + " is the new one", () -> {
                CertificateMaterial current = certificates.current(name);
                return current != null && current.leaf().equals(made.leaf());
            });
        }
    }

    private static GatewayConfig document(String... certificates) {
        return ConfigReader.read("weir: 1\ncertificates: [" + String.join(", ", certificates) + "]\n", "test.yaml")
                .orThrow();
    }

    @Test
    void aCertificateWhoseKeyFileIsMissingIsListedWithTheReason() throws Exception {
        TestCertificate made = CA.leaf("a.test").issue();
        Files.writeString(folder.resolve("site.pem"), made.chainPem());
        Files.writeString(folder.resolve("good.pem"), made.chainPem() + made.keyPem());
        GatewayConfig document = document(
                "{ name: site, chain: 'file:site.pem', key: 'file:site.key' }",
                "{ name: good, chain: 'file:good.pem', key: 'file:good.pem' }");
        try (InProcessCluster cluster = InProcessCluster.of(1, folder.resolve("cluster"))) {
            Node node = Node.start(cluster.system(0), folder, Secret.of(1));
            assertThatThrownBy(() -> node.certificates.stage(document, Occasion.DECIDED))
                    .hasMessageContaining("site.key");
            assertThat(node.service.list())
                    .extracting(CertificateService.Status::name)
                    .containsExactly("good", "site");
            CertificateService.Status site = node.service.find("site").orElseThrow();
            assertThat(site.live()).isTrue();
            assertThat(site.fault().text()).contains("site.key");
            assertThat(site.chain()).isEmpty();

            Files.writeString(folder.resolve("site.key"), made.keyPem());
            node.certificates.stage(document, Occasion.DECIDED).activate();
            assertThat(node.service.find("site").orElseThrow().fault().text()).isEmpty();
        }
    }

    @Test
    void anUploadIsInUseOnEveryNodeAndStaysSo() throws Exception {
        TestCertificate first = CA.leaf("a.test").issue();
        TestCertificate second = CA.leaf("a.test").issue();
        GatewayConfig document = document("{ name: up, uploaded: true }");
        try (InProcessCluster cluster = InProcessCluster.of(2, folder)) {
            Node a = Node.start(cluster.system(0), folder, Secret.of(1));
            Node b = Node.start(cluster.system(1), folder, Secret.of(1));
            assertThat(a.upload("up", first)).isInstanceOf(Outcome.Done.class);
            assertThat(a.service.find("up").orElseThrow().live()).isFalse();
            a.certificates.stage(document, Occasion.CHANGE).activate();
            b.certificates.stage(document, Occasion.CHANGE).activate();
            b.awaitCurrent("up", first);

            assertThat(b.upload("up", second)).isInstanceOf(Outcome.Done.class);
            a.awaitCurrent("up", second);
            b.awaitCurrent("up", second);
            assertThat(a.service.find("up").orElseThrow().live()).isTrue();
            assertThat(a.remove("up")).isEqualTo(new Outcome.InUse("certificate up is used by the live configuration"));
            assertThat(a.remove("none")).isEqualTo(new Outcome.Unknown());
            b.upload("unused", first);
            assertThat(b.remove("unused")).isInstanceOf(Outcome.Done.class);
            assertThat(b.service.find("unused")).isEmpty();

            Node c = Node.start(cluster.grow(), folder, Secret.of(1));
            c.certificates.stage(document, Occasion.DECIDED).activate();
            c.awaitCurrent("up", second);

            Node other = Node.start(cluster.system(1), folder, Secret.of(2));
            Await.until(
                    () -> "it is seen to be unreadable",
                    () -> other.service
                            .find("up")
                            .filter(one -> one.fault().text().contains("cannot be decrypted"))
                            .isPresent());
        }
        try (InProcessCluster cluster = InProcessCluster.of(3, folder)) {
            Node a = Node.start(cluster.system(0), folder, Secret.of(1));
            a.certificates.stage(document, Occasion.DECIDED).activate();
            a.awaitCurrent("up", second);
        }
        String secret = second.keyPem().split("\n", -1)[1];
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1))
                        .as(file.toString())
                        .doesNotContain(secret, "PRIVATE KEY");
            }
        }
    }

    @Test
    void whatCannotBeKeptIsRefused() {
        try (InProcessCluster cluster = InProcessCluster.of(1, folder)) {
            Node without = Node.start(cluster.system(0), folder, Sealer.UNAVAILABLE);
            TestCertificate good = CA.leaf("a.test").issue().write(folder, "a");
            assertThat(without.upload("up", good)).isEqualTo(new Outcome.NoSecret(Sealer.NO_SECRET_MESSAGE));

            Node node = Node.start(cluster.system(0), folder, Secret.of(1));
            Outcome refused = node.upload("up", CA.leaf("a.test").expired().issue());
            assertThat(((Outcome.Refused) refused).reason()).startsWith("expired at");
            node.certificates
                    .stage(document("{ name: up, chain: \"file:a.pem\", key: \"file:a.key\" }"), Occasion.CHANGE)
                    .activate();
            assertThat(node.upload("up", good))
                    .isEqualTo(new Outcome.InUse(
                            "certificate up of the live configuration is from file:a.pem, not uploaded"));
            assertThat(Objects.requireNonNull(node.certificates.current("up")).leaf())
                    .isEqualTo(good.leaf());
            assertThat(node.certificates.daysLeft().get("up")).isBetween(89.0, 90.0);
        }
    }

    @Test
    void aCertificateIsCheckedForWhatTheConfigurationUsesItFor() throws Exception {
        GatewayConfig document = ConfigReader.read("""
                        weir: 1
                        certificates: [{ name: a, uploaded: true }]
                        upstreams: [{ name: bank, endpoints: ["127.0.0.1:1"], tls: { certificate: a } }]
                        """, "test.yaml").orThrow();
        String unfit = "is not for TLS clients: its extended key usage lacks clientAuth";
        try (InProcessCluster cluster = InProcessCluster.of(1, folder.resolve("cluster"))) {
            Node node = Node.start(cluster.system(0), folder, Secret.of(1));
            node.upload("a", CA.leaf("a.test").issue());
            node.certificates.stage(document, Occasion.CHANGE).activate();
            assertThat(node.service.warnings(document)).containsExactly("certificate a: " + unfit);
            assertThat(node.service.find("a").orElseThrow().fault().text()).isEqualTo(unfit);
            assertThat(node.service.find("a").orElseThrow().usedBy()).containsExactly("upstream bank");

            TestCertificate fitting = CA.leaf("a.test").client().issue();
            node.upload("a", fitting);
            node.awaitCurrent("a", fitting);
            assertThat(node.service.find("a").orElseThrow().fault().text()).isEmpty();
            assertThat(node.upload("a", CA.leaf("a.test").issue()))
                    .isEqualTo(new Outcome.Refused("the new certificate " + unfit));
        }
    }
}
