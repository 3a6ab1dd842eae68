package io.weir.node.dataplane.http3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.quic.QuicSslContext;
import io.weir.node.dataplane.LateLoop;
import io.weir.node.dataplane.tls.TlsEngine;
import io.weir.node.dataplane.tls.TlsResources;
import io.weir.node.state.TrafficRecorder.TlsHandshakeOutcome;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.SharedTickets;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestGateway;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Certificates and session tickets over QUIC. */
@Tag("wire")
class Http3TlsTest {
    private static final TestCa CLIENTS = TestCa.root("clients");
    private static final TestCertificate GOOD = CLIENTS.leaf("robot").client().issue();
    private static final TestCertificate REVOKED = CLIENTS.leaf("lost").client().issue();

    private static X509Certificate presented(Http3Gateway h3, String name) throws IOException {
        try (Http3Client client = new Http3Client(h3.address(), Http3Client.trusting(Http3Gateway.CA, null), name)) {
            return client.certificate();
        }
    }

    /** A client has finished its handshake before the gateway has checked its certificate. */
    private static boolean isServed(InetSocketAddress address, QuicSslContext tls) {
        try (Http3Client client = new Http3Client(address, tls, "example.com")) {
            return client.request("GET", "/").end().completes();
        } catch (Exception closed) {
            return false;
        }
    }

    @Test
    void handshakesAndRequestsWaitForALoopThatIsBehind() {
        try (Http3Gateway h3 = new Http3Gateway();
                Http3Client connected = h3.client()) {
            assertThat(connected.get("/").status()).isEqualTo(200);
            LateLoop loop = new LateLoop(h3.gateway);
            Http3Client.Request late = connected.request("GET", "/").end();
            loop.awaitWaiting(1);
            loop.overload();
            assertThat(late.response().body()).contains("The node is low on CPU");

            Http3Client.Request upload = connected.request("POST", "/").end("waited");
            loop.awaitWaiting(1);
            loop.serve();
            assertThat(upload.response().body()).isEqualTo("waited");

            CompletableFuture<Http3Client> next =
                    CompletableFuture.supplyAsync(h3::client, task -> new Thread(task).start());
            Await.until(() -> "its first packets wait", () -> loop.waiting() > 0);
            assertThat(h3.gateway.handshakes()).hasSize(1);
            loop.catchUp();
            try (Http3Client established = next.join()) {
                assertThat(established.get("/").status()).isEqualTo(200);
            }
        }
    }

    private static String clientAuth(Path folder, String more) throws IOException {
        return Http3Gateway.H3
                + ", client: { trust: \"file:%s\", crl: \"file:%s\", %s }"
                        .formatted(
                                Files.writeString(folder.resolve("trust.pem"), CLIENTS.pem()),
                                Files.writeString(folder.resolve("crl.pem"), CLIENTS.crl(REVOKED.leaf())),
                                more);
    }

    @Test
    void selectsByNameAndPresentsARenewedCertificate() throws IOException {
        TestCertificate shop =
                Http3Gateway.CA.leaf("shop").hosts("*.shop.example").rsa().issue();
        TestCertificate renewed = Http3Gateway.CA.leaf("example.com").issue();
        try (Http3Gateway h3 = new Http3Gateway();
                Http3Client open = h3.client()) {
            h3.certificates.put("shop", shop);
            h3.gateway.change(
                    h3.document().tls(Http3Gateway.H3, "example-com", "shop").toString());

            assertThat(presented(h3, "WWW.shop.example")).isEqualTo(shop.leaf());
            assertThat(presented(h3, "unknown.example")).isEqualTo(Http3Gateway.CERTIFICATE.leaf());
            assertThat(presented(h3, "127.0.0.1")).isEqualTo(Http3Gateway.CERTIFICATE.leaf());
            h3.certificates.put("example-com", renewed);
            assertThat(presented(h3, "example.com")).isEqualTo(renewed.leaf());
            assertThat(open.get("/").status()).isEqualTo(200);

            h3.gateway.change(h3.document()
                    .tls(Http3Gateway.H3 + ", strict-sni: true", "example-com")
                    .toString());
            assertThatThrownBy(() -> presented(h3, "unknown.example"))
                    .isInstanceOf(java.util.concurrent.CompletionException.class);
            assertThat(h3.gateway.handshakes()).contains(TlsHandshakeOutcome.UNKNOWN_NAME);
        }
    }

    @Test
    void aRevokedCertificateLosesItsConnection(@TempDir Path folder) throws IOException {
        try (Http3Gateway h3 = new Http3Gateway()) {
            h3.gateway.change(h3.document()
                    .tls(clientAuth(folder, "mode: required"), "example-com")
                    .toString());
            try (Http3Client client =
                    new Http3Client(h3.address(), Http3Client.trusting(Http3Gateway.CA, GOOD), "example.com")) {
                assertThat(client.get("/").status()).isEqualTo(200);
                Http3Client.Request upload = client.request("POST", "/").data("begun");
                Await.until(() -> "it is forwarded", () -> h3.gateway.inFlight() == 1);

                Files.writeString(folder.resolve("crl.pem"), CLIENTS.crl(GOOD.leaf()));
                h3.gateway.plane().refreshTls();

                assertThat(upload.response().status()).isEqualTo(401);
                upload.end();
                Await.until(() -> "it is closed", () -> !client.isOpen());
            }
        }
    }

    @Test
    void clientsAreAskedToMoveWhenTheStopIsAnnounced() {
        try (Http3Gateway h3 = new Http3Gateway();
                Http3Client kept = h3.client()) {
            assertThat(kept.get("/").status()).isEqualTo(200);
            h3.gateway.plane().announceStop();
            Await.until(() -> "GOAWAY", () -> !kept.goAways().isEmpty());
            try (Http3Client late = h3.client()) {
                assertThat(late.get("/").status()).isEqualTo(200);
                Await.until(
                        () -> "GOAWAY after the first request",
                        () -> !late.goAways().isEmpty());
            }
        }
    }

    static Stream<Arguments> clients() {
        return Stream.of(
                Arguments.of("required", GOOD, true),
                Arguments.of("required", null, false),
                Arguments.of("required", REVOKED, false),
                Arguments.of("optional", null, true),
                Arguments.of("optional", CLIENTS.leaf("late").client().expired().issue(), false),
                Arguments.of(
                        "required",
                        TestCa.root("clients").leaf("forged").client().issue(),
                        false));
    }

    @ParameterizedTest(name = "{index}: {0} {2}")
    @MethodSource("clients")
    void verifiesAndForwardsClientCertificates(
            String mode, @Nullable TestCertificate own, boolean accepted, @TempDir Path folder) throws IOException {
        try (Http3Gateway h3 = new Http3Gateway()) {
            h3.gateway.change(h3.document()
                    .tls(clientAuth(folder, "forward: true, mode: " + mode), "example-com")
                    .toString());

            assertThat(isServed(h3.address(), Http3Client.trusting(Http3Gateway.CA, own)))
                    .isEqualTo(accepted);

            assertThat(h3.gateway.handshakes())
                    .containsExactly(accepted ? TlsHandshakeOutcome.FULL : TlsHandshakeOutcome.CLIENT_CERTIFICATE);
            if (accepted) {
                assertThat(h3.backend.request().values("client-cert")).hasSize(own == null ? 0 : 1);
            }
        }
    }

    @Test
    void aTicketResumesOnAnotherNodeButNotPastClientCertificates(@TempDir Path folder) throws IOException {
        TlsResources tls = new TestCertificates()
                .put("example-com", Http3Gateway.CERTIFICATE)
                .ports(TlsEngine.best(), new SharedTickets().rotate(SharedTickets.key(true)));
        QuicSslContext client = Http3Client.trusting(Http3Gateway.CA, null);
        try (TestBackend backend = TestBackend.saying("hello");
                TestGateway first = TestGateway.start(
                        tls,
                        Documents.to(backend)
                                .tls(Http3Gateway.H3, "example-com")
                                .toString());
                TestGateway second = TestGateway.start(
                        tls,
                        Documents.to(backend)
                                .tls(Http3Gateway.H3, "example-com")
                                .toString())) {
            assertThat(isServed(first.address("public"), client)).isTrue();
            assertThat(isServed(second.address("public"), client)).isTrue();
            assertThat(second.handshakes()).containsExactly(TlsHandshakeOutcome.RESUMED);

            second.change(Documents.to(backend)
                    .tls(clientAuth(folder, "mode: required"), "example-com")
                    .toString());

            assertThat(isServed(second.address("public"), client)).isFalse();
        }
    }
}
