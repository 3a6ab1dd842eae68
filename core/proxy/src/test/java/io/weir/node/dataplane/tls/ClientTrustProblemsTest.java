package io.weir.node.dataplane.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.Listener.ListenerTls;
import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.TestCa;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

/** What a listener reports of its {@code trust} and {@code crl}. */
class ClientTrustProblemsTest {
    private static final TestCa ROOT = TestCa.root("root");

    private static ClientTrust read(String trust, String lists) throws IOException {
        String text = """
                weir: 1
                certificates: [{ name: a, uploaded: true }]
                listeners:
                  - name: public
                    address: "127.0.0.1:0"
                    tls: { certificates: [a], client: { mode: required, trust: "env:TRUST", crl: "env:CRL" } }
                """;
        ListenerTls.Client terms = ConfigReader.read(text, "test.yaml")
                .orThrow()
                .listeners()
                .getFirst()
                .tls()
                .flatMap(ListenerTls::client)
                .orElseThrow();
        return ClientTrust.read(
                terms,
                ref -> (ref.equals(terms.trust()) ? trust : lists).getBytes(StandardCharsets.US_ASCII),
                InstantSource.system());
    }

    private static void connect(ClientTrust trust, TestCa issuer) throws CertificateException {
        trust.checkClientTrusted(issuer.leaf("client").client().issue().chain().toArray(X509Certificate[]::new), "EC");
    }

    @Test
    void anIssuerWithoutAListIsNamedOnceOneOfItsClientsIsRejected() throws Exception {
        TestCa issuing = ROOT.intermediate("issuing");
        ClientTrust trust = read(ROOT.pem(), issuing.crl());

        connect(trust, issuing);
        assertThatThrownBy(() -> connect(trust, TestCa.root("stranger"))).isInstanceOf(CertificateException.class);
        assertThat(trust.problems()).isEmpty();

        assertThatThrownBy(() -> connect(trust, ROOT.intermediate("unlisted")))
                .isInstanceOf(CertificateException.class);
        assertThat(trust.problems()).singleElement().asString().contains("CN=unlisted", "crl has no list");
    }

    @Test
    void expiredAuthoritiesShareOneLine() throws IOException {
        String expired = TestCa.root("older", Duration.ofHours(-9)).pem()
                + TestCa.root("old", Duration.ofHours(-1)).pem();

        assertThat(read(ROOT.pem() + expired, ROOT.crl()).problems())
                .singleElement()
                .asString()
                .contains("CN=old in", "2 in that file");
    }
}
