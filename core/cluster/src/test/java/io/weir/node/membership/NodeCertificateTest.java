package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestLeaf;
import io.weir.node.x509.UsedCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Which certificates a node takes for its cluster traffic, and what it reports of them. */
class NodeCertificateTest {
    private static final TestCa CA = TestCa.root("cluster");

    @TempDir
    private Path folder;

    private ClusterTls start(TestCertificate own) throws IOException {
        own.write(folder, "node");
        Path trust = Files.writeString(
                folder.resolve("trust.pem"), TestCa.root("another").pem() + CA.pem());
        return ClusterTls.of(
                new NodeSettings.ClusterTls(folder.resolve("node.pem"), folder.resolve("node.key"), trust));
    }

    static Stream<Arguments> unfit() {
        return Stream.of(
                Arguments.of(CA.leaf("weir-node"), "lacks clientAuth"),
                Arguments.of(CA.leaf("weir-node").client(), "lacks serverAuth"),
                Arguments.of(CA.leaf("weir-node").both().nameless(), "has no subject alternative name"),
                Arguments.of(CA.leaf("weir-node").both().expired(), "expired at"),
                Arguments.of(CA.leaf("weir-node").both().notYetValid(), "is not valid before"),
                Arguments.of(TestCa.root("cluster").leaf("weir-node").both(), "is not issued by an authority"));
    }

    @ParameterizedTest
    @MethodSource("unfit")
    void aReplacementThatOtherNodesWouldRejectIsNotUsed(TestLeaf replacement, String reason) throws IOException {
        TestCertificate first = CA.leaf("weir-node").both().issue();
        ClusterTls tls = start(first);

        replacement.issue().write(folder, "node");
        UsedCertificate kept = tls.inUse().get(0);
        assertThat(kept.chain()).isEqualTo(first.chain());
        assertThat(kept.problem()).contains("the previous ones stay in use", reason);
        assertThat(tls.obstacle()).isEmpty();

        TestCertificate second = CA.leaf("weir-node").both().issue().write(folder, "node");
        assertThat(tls.inUse().get(0).chain()).isEqualTo(second.chain());
        assertThat(tls.inUse()).allMatch(one -> one.problem().isEmpty());
    }

    @Test
    void aNodeStartsWithACertificateOnlyForServersAndReportsIt() throws IOException {
        ClusterTls tls = start(CA.leaf("weir-node").issue());

        assertThat(tls.inUse().get(0).problem())
                .isEqualTo("is not for TLS clients: its extended key usage lacks clientAuth");
        assertThat(tls.obstacle().orElseThrow()).contains("node.pem", "clientAuth");
    }

    @Test
    void ofTheTrustedAuthoritiesTheNodesOwnIsReported() throws IOException {
        UsedCertificate authority =
                start(CA.leaf("weir-node").both().issue()).inUse().get(1);

        assertThat(authority.name()).isEqualTo("weir.cluster.tls.trust");
        assertThat(authority.chain()).containsExactly(CA.certificate());
    }
}
