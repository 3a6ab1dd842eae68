package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.formation.NodeSettings;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestLeaf;
import io.weir.node.x509.UsedCertificate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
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
                Arguments.of(CA.leaf("other-name").both(), "shares no name with the other nodes"),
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
        UsedCertificate kept = tls.inUse().getFirst();
        assertThat(kept.chain()).isEqualTo(first.chain());
        assertThat(kept.problem()).contains("a restart will use the replacement or fail", reason);
        assertThat(kept.fault().critical()).isTrue();
        assertThat(tls.obstacle()).isEmpty();

        TestCertificate second = CA.leaf("weir-node").both().issue().write(folder, "node");
        assertThat(tls.inUse().getFirst().chain()).isEqualTo(second.chain());
        assertThat(tls.inUse()).allMatch(one -> one.problem().isEmpty());
    }

    @Test
    void aNodeStartsWithACertificateOnlyForServersAndReportsIt() throws IOException {
        ClusterTls tls = start(CA.leaf("weir-node").issue());

        assertThat(tls.inUse().getFirst().problem())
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

    /** A whole handshake in memory, with a node that has this certificate and trusts this authority. */
    private void connect(ClusterTls tls, TestLeaf peer, TestCa trusted) throws IOException {
        peer.both().issue().write(folder, "peer");
        SSLEngine server = ClusterTls.of(new NodeSettings.ClusterTls(
                        folder.resolve("peer.pem"),
                        folder.resolve("peer.key"),
                        Files.writeString(folder.resolve("peer-ca.pem"), trusted.pem())))
                .createServerSSLEngine("peer", 1);
        SSLEngine client = tls.createClientSSLEngine("peer", 1);
        for (int flight = 0; flight < 10; flight++) {
            send(client, server);
            send(server, client);
        }
        assertThat(tls.verifyClientSession("peer", client.getSession()).isEmpty())
                .isTrue();
    }

    private static void send(SSLEngine from, SSLEngine to) throws SSLException {
        ByteBuffer wire = ByteBuffer.allocate(1 << 16);
        from.wrap(ByteBuffer.allocate(0), wire);
        to.unwrap(wire.flip(), ByteBuffer.allocate(1 << 16));
        for (Runnable task = to.getDelegatedTask(); task != null; task = to.getDelegatedTask()) {
            task.run();
        }
    }

    private String replace(ClusterTls tls, TestLeaf leaf) {
        leaf.both().issue().write(folder, "node");
        return tls.inUse().getFirst().problem();
    }

    @Test
    void aReplacementKeepsANameThatOtherNodesHaveAndNamesChangeInTwoSteps() throws IOException {
        ClusterTls tls = start(CA.leaf("own").hosts("own", "weir-node").both().issue());
        connect(tls, CA.leaf("weir-node"), CA);

        assertThat(replace(tls, CA.leaf("own"))).contains("shares no name", "weir-node");
        assertThat(replace(tls, CA.leaf("next").hosts("next", "weir-node"))).isEmpty();
        assertThat(replace(tls, CA.leaf("next"))).isEmpty();
    }

    @Test
    void aNodeWithTheWrongNameReportsItAndTakesTheRightOne() throws IOException {
        ClusterTls tls = start(CA.leaf("wrong").both().issue());
        assertThatThrownBy(() -> connect(tls, CA.leaf("weir-node"), CA)).isInstanceOf(SSLException.class);
        assertThat(tls.obstacle().orElseThrow()).contains("shares no name");
        assertThat(tls.fault().text()).contains("shares no name");

        assertThat(replace(tls, CA.leaf("weir-node"))).isEmpty();
        connect(tls, CA.leaf("weir-node"), CA);
        assertThat(tls.obstacle()).isEmpty();
    }

    @Test
    void anAuthorityThatEitherNodeLacksIsTheObstacle() throws IOException {
        ClusterTls tls = start(CA.leaf("weir-node").both().issue());
        TestCa foreign = TestCa.root("foreign");

        assertThatThrownBy(() -> connect(tls, foreign.leaf("weir-node"), CA)).isInstanceOf(SSLException.class);
        assertThat(tls.obstacle().orElseThrow()).contains("is not signed by");
        assertThatThrownBy(() -> connect(tls, CA.leaf("weir-node"), foreign)).isInstanceOf(SSLException.class);
        assertThat(tls.obstacle().orElseThrow()).contains("lacks this node's authority CN=cluster");
    }

    @Test
    void aBadTrustFileIsReportedInItsOwnRow() throws IOException {
        ClusterTls tls = start(CA.leaf("weir-node").both().issue());
        Files.writeString(folder.resolve("trust.pem"), "");
        assertThat(tls.inUse()).map(one -> one.fault().critical()).containsExactly(false, true);
        Files.delete(folder.resolve("trust.pem"));
        assertThat(tls.inUse()).map(one -> one.fault().critical()).containsExactly(false, true);
    }

    @Test
    void aTrustWithoutTheNodesIssuerIsReported() throws IOException {
        assertThat(start(TestCa.root("foreign").leaf("weir-node").both().issue())
                        .fault()
                        .text())
                .contains("is not issued by an authority");
    }

    @Test
    void aNodeReportsWhichCertificatesOfOthersItWouldReject() throws IOException {
        ClusterTls tls = start(CA.leaf("new").both().issue());

        assertThat(tls.rejection(tls.chainPem())).isEmpty();
        assertThat(tls.rejection(CA.intermediate("issuing")
                        .leaf("old")
                        .hosts("old", "new")
                        .both()
                        .issue()
                        .chainPem()))
                .isEmpty();
        assertThat(tls.rejection(CA.leaf("old").both().issue().chainPem()).orElseThrow())
                .contains("lacks a shared");
        assertThat(tls.rejection(TestCa.root("old").leaf("new").both().issue().chainPem())
                        .orElseThrow())
                .contains("is not signed by");
    }
}
