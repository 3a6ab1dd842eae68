package io.weir.node.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestLeaf;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What an operator sees of certificates that are not under {@code certificates}. */
@Tag("cluster")
class CertificateExpiryEndToEndTest {
    private static final TestCa CA = TestCa.root("cluster");
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            upstreams: [{ name: bank, endpoints: ["127.0.0.1:1"], tls: { trust: "file:bank.pem" } }]
            routes: [{ name: all, respond: { status: 204 } }]
            """;

    @TempDir
    private Path folder;

    private EmbeddedCluster prepare(TestLeaf first, TestLeaf second) throws IOException {
        List<String> settings = new ArrayList<>(List.of(
                "weir.cluster.tls.trust=" + Files.writeString(folder.resolve("ca.pem"), CA.pem()),
                "weir.cluster.discovery.form-after=1s",
                "pekko.remote.artery.ssl.weir.look-again=10ms"));
        for (int node = 0; node < 2; node++) {
            (node == 0 ? first : second).issue().write(folder, "own-" + node);
            settings.add(node + ":weir.cluster.tls.certificate=" + folder.resolve("own-" + node + ".pem"));
            settings.add(node + ":weir.cluster.tls.key=" + folder.resolve("own-" + node + ".key"));
        }
        Files.writeString(folder.resolve("bank.pem"), CA.pem());
        EmbeddedCluster cluster = EmbeddedCluster.prepare(folder, 2, settings.toArray(String[]::new));
        cluster.writeFiles(DOCUMENT);
        return cluster;
    }

    private static TestLeaf node() {
        return CA.leaf("weir-node").both();
    }

    private static TestLeaf endingInNineDays(TestLeaf leaf) {
        return leaf.valid(
                Instant.now().minus(Duration.ofDays(80)), Instant.now().plus(Duration.ofHours(9 * 24 + 12)));
    }

    private static void awaitIn(EmbeddedCluster cluster, int node, String path, String part) {
        Await.until(
                () -> part + " in " + cluster.get(node, path),
                () -> cluster.get(node, path).contains(part));
    }

    @Test
    void statusMetricsAndTheListShowTheCertificatesOfTheClusterAndOfTrustFiles() throws IOException {
        try (EmbeddedCluster cluster = prepare(node(), endingInNineDays(node()))) {
            cluster.startAll();

            awaitIn(
                    cluster,
                    0,
                    "/v1/status",
                    "\"weir.cluster.tls.certificate\",\"text\":\"expires in 9 days (on node-1)");
            awaitIn(
                    cluster,
                    1,
                    "/metrics",
                    "weir_certificate_expiry_days{certificate=\"weir.cluster.tls.certificate\"} 9.");
            JsonNode list = DataFormat.JSON
                    .mapper()
                    .readTree(cluster.get(1, "/v1/certificates"))
                    .path("certificates");
            assertThat(list)
                    .map(one -> one.path("name").asString() + " "
                            + one.path("usedBy").path(0).asString())
                    .containsExactly(
                            "file:bank.pem upstream bank",
                            "weir.cluster.tls.certificate cluster traffic",
                            "weir.cluster.tls.trust cluster traffic");

            CA.leaf("weir-node").issue().write(folder, "own-1");
            awaitIn(cluster, 0, "/v1/status", "its extended key usage lacks clientAuth (on node-1)");

            awaitIn(
                    cluster,
                    1,
                    "/metrics",
                    "weir_certificate_unusable{certificate=\"weir.cluster.tls.certificate\"} 1");

            node().issue().write(folder, "own-1");
            Files.writeString(
                    folder.resolve("bank.pem"),
                    endingInNineDays(CA.leaf("bank.test")).signedByItself().chainPem());
            awaitIn(cluster, 0, "/v1/status", "\"file:bank.pem\",\"text\":\"expires in 9 days");
            assertThat(cluster.get(0, "/v1/status")).doesNotContain("weir.cluster.tls");
        }
    }

    @Test
    void bothNodesNameAnExpiredCertificateAsTheCauseAndJoinOnceItIsReplaced() throws IOException {
        try (EmbeddedCluster cluster = prepare(node(), node().expired())) {
            cluster.startUnready(0);
            cluster.startUnready(1);

            Await.until(() -> cluster.readiness(1), () -> cluster.readiness(1).contains("own-1.pem) expired at"));
            Await.until(
                    () -> cluster.readiness(0),
                    () -> cluster.readiness(0).contains("the node CN=weir-node expired at"));
            Await.until(() -> "its warning", () -> cluster.node(1).output().contains("waits for a usable certificate"));
            assertThat(cluster.readiness(0)
                            + cluster.readiness(1)
                            + cluster.node(1).output())
                    .doesNotContain("--form-cluster");

            node().issue().write(folder, "own-1");
            cluster.awaitReady(0);
            cluster.awaitReady(1);
        }
    }

    @Test
    void aNodeWithAnotherNameReportsThatCauseAndJoinsOnceItIsReplaced() throws IOException {
        try (EmbeddedCluster cluster = prepare(node(), CA.leaf("other-name").both())) {
            cluster.startUnready(0);
            cluster.startUnready(1);

            Await.until(() -> cluster.readiness(1), () -> cluster.readiness(1).contains("shares no name"));
            assertThat(cluster.readiness(1)).doesNotContain("--form-cluster");

            node().issue().write(folder, "own-1");
            cluster.awaitReady(0);
            cluster.awaitReady(1);
        }
    }

    @Test
    void aNodeThatARotationHasForgottenIsReportedUntilItHasItsCertificate() throws IOException {
        try (EmbeddedCluster cluster = prepare(node(), node())) {
            cluster.startAll();
            TestCa next = TestCa.root("next");
            Files.writeString(folder.resolve("ca.pem"), next.pem());
            next.leaf("weir-node").both().issue().write(folder, "own-0");

            awaitIn(cluster, 0, "/v1/status", "the certificate of node-1 is no longer accepted by node-0");
            awaitIn(cluster, 1, "/v1/status", "the certificate of node-1 is no longer accepted by node-0");
            assertThat(cluster.get(0, "/v1/status")).doesNotContain("the certificate of node-0");

            next.leaf("weir-node").both().issue().write(folder, "own-1");
            Await.until(
                    () -> cluster.get(0, "/v1/status"),
                    () -> !cluster.get(0, "/v1/status").contains("weir.cluster.tls"));
        }
    }
}
