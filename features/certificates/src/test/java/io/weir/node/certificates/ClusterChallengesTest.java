package io.weir.node.certificates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.Secret;
import io.weir.node.testkit.TestCertificate;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
final class ClusterChallengesTest {
    private volatile Duration ahead = Duration.ZERO;

    @TempDir
    private Path folder;

    @Test
    void everyNodeAnswersWhatOneHasOpenedUntilItIsClosedOrTooOld() {
        InstantSource clock = () -> Instant.now().plus(ahead);
        try (InProcessCluster cluster = InProcessCluster.of(1, folder)) {
            // As if the node were too busy for its periodic notifications.
            cluster.grow("pekko.cluster { weir.replicators = [], distributed-data.notify-subscribers-interval = 1h }");
            AcmeChallenges a = ClusterChallenges.start(cluster.system(0), Secret.of(1), clock);
            AcmeChallenges b = ClusterChallenges.start(cluster.system(1), Secret.of(1), clock);
            assertNull(b.http("token"));
            assertEquals(
                    WriteQuorum.EVERY_NODE,
                    a.openHttp("token", "token.thumbprint")
                            .toCompletableFuture()
                            .join());
            assertEquals("token.thumbprint", b.http("token"));
            assertEquals("token.thumbprint", a.http("token"));
            assertNull(b.http("other"));
            assertNull(b.tls("token"));

            TestCertificate made = MadeByHand.selfSigned("secp256r1", "SHA256withECDSA");
            a.openTls("shop.test", made.chainPem(), made.keyPem())
                    .toCompletableFuture()
                    .join();
            CertificateMaterial shown = b.tls("shop.test");
            assertNotNull(shown);
            assertEquals(made.chain(), shown.chain());
            assertEquals(made.key(), shown.key());

            b.closeHttp("token").toCompletableFuture().join();
            assertNull(a.http("token"));
            assertNotNull(a.tls("shop.test"));
            ahead = Duration.ofMinutes(61);
            assertNull(a.tls("shop.test"));

            AcmeChallenges without = ClusterChallenges.start(cluster.system(1), Sealer.UNAVAILABLE, clock);
            assertThrows(IllegalStateException.class, () -> without.openHttp("x", "y"));
            assertNull(without.tls("shop.test"));
        }
    }
}
