package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.weir.config.formation.NodeSettings;
import io.weir.node.certificates.local.CertFolder;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class NodeCertificateLogTest {
    @Test
    void aNodeWarnsOnceThatItsOwnCertificateIsAboutToExpire(@TempDir Path folder) throws Exception {
        TestCa authority = TestCa.root("cluster");
        authority
                .leaf("weir-node")
                .both()
                .valid(Instant.now().minus(Duration.ofDays(85)), Instant.now().plus(Duration.ofHours(100)))
                .issue()
                .write(folder, "node");
        Path chain = folder.resolve("node.pem");
        Path trust = Files.writeString(folder.resolve("trust.pem"), authority.pem());
        List<ILoggingEvent> lines = listen(ClusterTls.class);
        ClusterTls tls = ClusterTls.of(new NodeSettings.ClusterTls(chain, folder.resolve("node.key"), trust));
        tls.refresh(Instant.now());
        tls.refresh(Instant.now());
        assertThat(lines)
                .filteredOn(line -> line.getLevel() == Level.WARN)
                .singleElement()
                .satisfies(line -> assertThat(line.getFormattedMessage())
                        .startsWith("certificate weir.cluster.tls.certificate (" + chain + ") expires at ")
                        .endsWith(", in 4 days"));
    }

    @Test
    void aNodeWarnsThatItsAuthorityExpiresBeforeItsCertificate(@TempDir Path folder) throws Exception {
        TestCa authority = TestCa.root("cluster", Duration.ofHours(100));
        TestCertificate own = authority.leaf("weir-node").both().issue();
        Path trust = Files.writeString(folder.resolve("trust.pem"), authority.pem());
        List<ILoggingEvent> lines = listen(ClusterTls.class);
        ClusterTls.of(new NodeSettings.ClusterTls(
                        Files.writeString(folder.resolve("node.pem"), own.chainPem()),
                        Files.writeString(folder.resolve("node.key"), own.keyPem()),
                        trust))
                .refresh(Instant.now());
        assertThat(lines)
                .filteredOn(line -> line.getLevel() == Level.WARN)
                .singleElement()
                .satisfies(line -> assertThat(line.getFormattedMessage())
                        .startsWith("certificate of this node's authority in weir.cluster.tls.trust (" + trust
                                + ") expires at ")
                        .endsWith(", in 4 days"));
    }

    @Test
    void aCertificateOfAnotherAuthorityIsNamed(@TempDir Path folder) throws Exception {
        ClusterCredential stranger = credential(folder.resolve("theirs"), "gateway-3");
        Path trust = folder.resolve("ours");
        credential(trust, "gateway-1");
        KeyStore authorities = KeyStore.getInstance("PKCS12");
        authorities.load(null, null);
        try (InputStream pem = Files.newInputStream(trust.resolve("cluster-ca.pem"))) {
            authorities.setCertificateEntry(
                    "ours", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(authorities);
        X509ExtendedTrustManager judge =
                NamesakesTrust.of(factory.getTrustManagers(), Set.of("weir-node"), _ -> {}, () -> RevokedNodes.NONE);
        List<ILoggingEvent> lines = listen(NamesakesTrust.class);
        assertThatThrownBy(() -> judge.checkClientTrusted(stranger.chain().toArray(new X509Certificate[0]), "EC"))
                .isInstanceOf(CertificateException.class);
        assertThat(lines)
                .singleElement()
                .satisfies(line -> assertThat(line.getFormattedMessage())
                        .contains("gateway-3")
                        .endsWith("is not signed by an unexpired authority of weir.cluster.tls.trust"));
    }

    private static ClusterCredential credential(Path folder, String name) throws Exception {
        CertFolder.Leaf leaf = new CertFolder(folder, Instant.now()).node(name, List.of());
        return ClusterCredential.of(
                ClusterCredential.Texts.read(leaf.chain(), leaf.key(), leaf.authority()),
                _ -> {},
                () -> RevokedNodes.NONE);
    }

    private static List<ILoggingEvent> listen(Class<?> source) {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        ((Logger) LoggerFactory.getLogger(source)).addAppender(lines);
        return lines.list;
    }
}
