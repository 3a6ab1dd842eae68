package io.weir.node.dataplane.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.node.x509.decide.CertificateHosts;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sites and passthrough on an HTTPS listener, and certificates that are accepted by other rules than their host. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class SitesTest {
    private static final TestCa CA = TestCa.root("sites");
    private static final String CONFIGURATION = """
    weir: 1
    certificates: [{ name: odd, uploaded: true }, { name: nameless, uploaded: true }]
    listeners:
      - name: public
        address: "127.0.0.1:0"
        tls: { certificates: [odd, nameless] }
        sites: [{ name: one, hosts: [a.test], certificates: [nameless] }, { name: wild, hosts: ["*.test"] }, { name: exact, hosts: [x.raw.test] }]
        passthrough: { "*.raw.test": [{ upstream: raw }, { upstream: other }], none.test: none }
      - { name: proxied, address: "127.0.0.1:0", tls: { certificates: [odd] }, passthrough: { raw.test: raw }, proxy-protocol: accept, trusted: [127.0.0.1], limits: { connections: 1 } }
      - { name: lenient, address: "127.0.0.1:0", tls: { certificates: [odd], client: { trust: "file:CA", mode: optional-unverified, forward: true } } }
      - { name: plain, address: "127.0.0.1:0" }
    upstreams:
      - { name: raw, endpoints: ["RAW"] }
      - { name: other, endpoints: ["OTHER"] }
      - { name: none, endpoints: [] }
      - { name: echo, endpoints: ["ECHO"] }
      - { name: dns, endpoints: ["RAW"], tls: { trust: "file:CA", server-name: sni.test, verify-names: { dns: [no.test, raw.test] } } }
      - { name: uri, endpoints: ["RAW"], tls: { trust: "file:CA", server-name: sni.test, verify-names: { uri: ["spiffe://t/raw"] } } }
      - { name: wrong, endpoints: ["RAW"], tls: { trust: "file:CA", server-name: raw.test, verify-names: { dns: [no.test], uri: ["spiffe://t/r"] } } }
      - { name: untrusted, endpoints: ["RAW"], tls: { verify-names: { dns: [raw.test] } } }
    routes:
      - { name: one, match: { sites: [one] }, respond: { body: one } }
      - { name: wild, match: { sites: [wild, exact] }, respond: { body: wild } }
      - { name: echo, match: { listeners: [lenient], path: /echo }, to: echo }
      - { name: dns, match: { path: /dns }, to: dns }
      - { name: uri, match: { path: /uri }, to: uri }
      - { name: wrong, match: { path: /wrong }, to: wrong }
      - { name: untrusted, match: { path: /untrusted }, to: untrusted }
    """;

    private static TestCertificate odd;
    private static TestBackend raw;
    private static TestBackend other;
    private static TestBackend echo;
    private static TestGateway gateway;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        odd = CA.leaf("odd").hosts("*.wild.org").uris("*").issue();
        raw = TestBackend.secure(
                CA.trusting(
                        CA.leaf("raw").hosts("raw.test").uris("spiffe://t/raw").issue()),
                "raw");
        other = TestBackend.secure(
                CA.trusting(CA.leaf("other").hosts("other.test").issue()), "other");
        echo = TestBackend.answering(request ->
                TestBackend.ok(String.valueOf(request.field("Client-Cert").isPresent())));
        gateway = TestGateway.start(
                new TestCertificates()
                        .put("odd", odd)
                        .put("nameless", CA.leaf("nameless").nameless().issue())
                        .ports(),
                CONFIGURATION
                        .replace("RAW", raw.address())
                        .replace("OTHER", other.address())
                        .replace("ECHO", echo.address())
                        .replace("file:CA", "file:" + Files.writeString(folder.resolve("ca.pem"), CA.pem())));
    }

    @AfterAll
    static void stop() {
        gateway.close();
        raw.close();
        other.close();
        echo.close();
    }

    private static WireClient secure(String serverName) {
        return WireClient.secure(
                gateway.address("public"),
                CA.trusting(),
                serverName,
                wishes -> wishes.setEndpointIdentificationAlgorithm(""));
    }

    private static String get(WireClient client, String host, String path) {
        WireMessage response = client.send("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n")
                .answer();
        return response.status() == 200 ? response.body() : String.valueOf(response.status());
    }

    @ParameterizedTest
    @CsvSource({
        "a.test, a.test, nameless, one",
        "b.test, c.d.test, odd, wild",
        "x.raw.test, x.raw.test, odd, wild",
        "a.test, b.test, nameless, 421",
        "b.test, a.test, odd, 421",
        "b.test, y.raw.test, odd, 421",
        "else.org, a.test, odd, 421",
        "a.test, else.org, nameless, 404"
    })
    void serverNameChoosesTheSite(String serverName, String host, String certificate, String expected)
            throws IOException {
        try (WireClient client = secure(serverName)) {
            assertThat(((SSLSocket) client.socket())
                            .getSession()
                            .getPeerPrincipal()
                            .getName())
                    .contains("CN=" + certificate);
            assertThat(get(client, host, "/")).isEqualTo(expected);
        }
    }

    @Test
    void passthroughDividesConnectionsByWeight() {
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < 60 && seen.size() < 2; i++) {
            try (WireClient client = secure("y.raw.test")) {
                seen.add(get(client, "any", "/"));
            }
        }
        assertThat(seen).containsOnly("raw", "other");
        Await.until(() -> "all connections released", () -> gateway.connections() == 0);
    }

    @Test
    void passthroughWithoutEndpointsCloses() {
        org.assertj.core.api.Assertions.assertThatThrownBy(
                        () -> secure("none.test").close())
                .isInstanceOf(java.io.UncheckedIOException.class);
        Await.until(
                () -> "ended",
                () -> gateway.endedTcp().stream().anyMatch(ended -> "none.test".equals(ended.serverName())));
    }

    @Test
    void passthroughCountsOnceAfterAProxyHeader() throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(gateway.address("proxied"));
            socket.getOutputStream()
                    .write("PROXY TCP4 192.0.2.7 192.0.2.1 1 2\r\n".getBytes(StandardCharsets.US_ASCII));
            try (WireClient client = WireClient.secure(socket, CA.trusting(), "raw.test")) {
                assertThat(get(client, "any", "/")).isEqualTo("raw");
            }
        }
    }

    @Test
    void aMalformedNameHidesNoOthers() {
        assertThat(CertificateHosts.of(odd.chain().getFirst()).all()).containsExactly("*.wild.org", "odd");
    }

    @ParameterizedTest
    @CsvSource({"/dns, raw", "/uri, raw", "/wrong, 502", "/untrusted, 502"})
    void backendNeedsOneOfTheNames(String path, String expected) {
        try (WireClient client = new WireClient(gateway.address("plain"))) {
            assertThat(get(client, "a", path)).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"valid, true", "expired, false", "forged, false", "none, false"})
    void anInvalidClientCertificateCountsAsNone(String kind, String forwarded) {
        TestCertificate own = switch (kind) {
            case "valid" -> CA.leaf("c").client().issue();
            case "expired" -> CA.leaf("c").client().expired().issue();
            case "forged" -> TestCa.root("sites").leaf("c").client().issue();
            default -> null;
        };
        javax.net.ssl.SSLContext context = CA.trusting(own);
        for (int connection = 0; connection < 2; connection++) { // the second one resumes
            try (WireClient client = WireClient.secure(
                    gateway.address("lenient"),
                    context,
                    "a.wild.org",
                    wishes -> wishes.setEndpointIdentificationAlgorithm(""))) {
                assertThat(get(client, "a.wild.org", "/echo")).isEqualTo(forwarded);
            }
        }
    }
}
