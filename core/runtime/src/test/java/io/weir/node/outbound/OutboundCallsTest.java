package io.weir.node.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.weir.node.state.HttpCalls;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.WireMessage;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;

class OutboundCallsTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    private final OutboundCalls calls = new OutboundCalls(new TestClock());

    @Test
    void aCallIsSentAsItIsAndItsResponseComesBack() {
        try (TestBackend server = TestBackend.answering(
                _ -> "HTTP/1.1 201 Created\r\nX-A: 1\r\nx-a: 2\r\n" + "Content-Length: 5\r\n\r\nhello")) {
            HttpCalls.Call call = new HttpCalls.Call(
                    "POST",
                    URI.create("http://" + server.address() + "/token?x=1"),
                    Map.of("Content-Type", "application/x-www-form-urlencoded"),
                    "a=b".getBytes(StandardCharsets.UTF_8),
                    LONG,
                    100,
                    List.of());
            HttpCalls.Reply reply = calls.send(call).toCompletableFuture().join();
            assertThat(reply.status()).isEqualTo(201);
            assertThat(reply.fields()).containsEntry("x-a", List.of("1", "2"));
            assertThat(new String(reply.body(), StandardCharsets.UTF_8)).isEqualTo("hello");
            WireMessage request = server.request();
            assertThat(request.start()).isEqualTo("POST /token?x=1 HTTP/1.1");
            assertThat(request.body()).isEqualTo("a=b");
            assertThat(request.field("Content-Type")).contains("application/x-www-form-urlencoded");
            assertThat(request.field("Upgrade")).isEmpty();
        }
    }

    @Test
    void aRedirectIsAResponseAndNotFollowed() {
        try (TestBackend server = TestBackend.answering(
                _ -> "HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1:1/\r\nContent-Length: 0\r\n\r\n")) {
            HttpCalls.Reply reply =
                    calls.send(get(server, LONG, 10)).toCompletableFuture().join();
            assertThat(reply.status()).isEqualTo(302);
            assertThat(reply.fields()).containsEntry("location", List.of("http://127.0.0.1:1/"));
        }
    }

    @Test
    void aResponseThatIsTooLargeIsAFailure() {
        try (TestBackend server = TestBackend.saying("x".repeat(101))) {
            assertThatThrownBy(() -> calls.send(get(server, LONG, 100))
                            .toCompletableFuture()
                            .join())
                    .hasMessageContaining("more than 100 bytes")
                    .cause()
                    .isInstanceOfSatisfying(
                            HttpCalls.ResponseTooLarge.class,
                            large -> assertThat(large.head().status()).isEqualTo(200));
            assertThat(calls.send(get(server, LONG, 101))
                            .toCompletableFuture()
                            .join()
                            .body())
                    .hasSize(101);
        }
    }

    @Test
    void aBodyThatNeverEndsIsGivenUpInTime() {
        try (TestBackend server = TestBackend.playing(connection -> {
            connection.request();
            connection.write("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhe").waitForTheEnd();
        })) {
            assertThatThrownBy(() -> calls.send(get(server, Duration.ofMillis(200), 100))
                            .toCompletableFuture()
                            .join())
                    .hasRootCauseInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void nobodyThereIsAFailure() {
        try (TestBackend server = TestBackend.saying("")) {
            server.stopListening();
            assertThatThrownBy(() -> calls.send(get(server, LONG, 100))
                            .toCompletableFuture()
                            .join())
                    .hasRootCauseInstanceOf(IOException.class);
        }
    }

    @Test
    void onlyAServerWithACertificateThatIsTrustedForItsNameIsTalkedTo() throws IOException {
        TestCa ca = TestCa.root("calls");
        TestCa other = TestCa.root("other");
        HttpServer named = secure(ca, "localhost");
        HttpServer misnamed = secure(ca, "elsewhere.example");
        try {
            assertThat(secureCall(named, ca.certificate())).isEqualTo(204);
            assertThatThrownBy(() -> secureCall(named, other.certificate()))
                    .as("another authority")
                    .hasCauseInstanceOf(SSLHandshakeException.class);
            assertThatThrownBy(() -> secureCall(named))
                    .as("the system does not trust it")
                    .hasCauseInstanceOf(SSLHandshakeException.class);
            assertThatThrownBy(() -> secureCall(misnamed, ca.certificate()))
                    .as("another name")
                    .hasCauseInstanceOf(SSLHandshakeException.class);
        } finally {
            named.stop(0);
            misnamed.stop(0);
        }
    }

    @Test
    void anExpiredAuthorityIsIgnored() throws IOException {
        TestCa expired = TestCa.root("expired", Duration.ofDays(-1));
        HttpServer server = secure(expired, "localhost");
        try {
            assertThatThrownBy(() -> secureCall(server, expired.certificate()))
                    .hasCauseInstanceOf(SSLHandshakeException.class);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void usesHttp1AlthoughTheServerPrefersHttp2() {
        TestCa ca = TestCa.root("calls");
        try (TestBackend server = TestBackend.secure(
                        ca.trusting(ca.leaf("localhost").issue()), "ok")
                .agreeing("h2", "http/1.1")) {
            URI uri = URI.create("https://localhost:" + server.port() + "/");
            calls.send(HttpCalls.Call.get(uri, LONG, 100, List.of(ca.certificate())))
                    .toCompletableFuture()
                    .join();
            assertThat(server.request().start()).isEqualTo("GET / HTTP/1.1");
        }
    }

    /** A header beyond ASCII selects HTTP/2. The method is POST, because the JDK's client repeats a GET itself. */
    @Test
    void repeatsOverHttp1WhenAnHttp2ConnectionFails() {
        TestCa ca = TestCa.root("calls");
        List<String> protocols = new CopyOnWriteArrayList<>();
        try (TestBackend server = TestBackend.secure(
                        ca.trusting(ca.leaf("localhost").issue()), connection -> {
                            SSLSocket socket = (SSLSocket) connection.socket();
                            socket.startHandshake();
                            protocols.add(socket.getApplicationProtocol());
                            if (socket.getApplicationProtocol().equals("h2")) {
                                skipToHeadersFrame(new DataInputStream(socket.getInputStream()));
                            } else {
                                connection.answerAll(_ -> TestBackend.ok("ok"));
                            }
                        })
                .agreeing("h2", "http/1.1")) {
            URI uri = URI.create("https://localhost:" + server.port() + "/");
            HttpCalls.Call call = new HttpCalls.Call(
                    "POST", uri, Map.of("X-User", "Zoë"), new byte[0], LONG, 100, List.of(ca.certificate()));

            HttpCalls.Reply reply =
                    calls.send(call.repeatable()).toCompletableFuture().join();

            assertThat(reply.status()).isEqualTo(200);
            assertThat(protocols).hasSize(2).startsWith("h2");
            assertThat(server.request().start()).isEqualTo("POST / HTTP/1.1");
        }
    }

    /** RFC 9113 §3.4, §4.1. */
    private static void skipToHeadersFrame(DataInputStream in) throws IOException {
        in.skipNBytes(24);
        int lengthAndType;
        do {
            lengthAndType = in.readInt();
            in.skipNBytes(5L + (lengthAndType >>> 8));
        } while ((lengthAndType & 0xff) != 1);
    }

    private int secureCall(HttpServer server, X509Certificate... trust) {
        URI uri = URI.create("https://localhost:" + server.getAddress().getPort() + "/");
        return calls.send(HttpCalls.Call.get(uri, LONG, 100, List.of(trust)))
                .toCompletableFuture()
                .join()
                .status();
    }

    private static HttpServer secure(TestCa ca, String host) throws IOException {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(ca.trusting(ca.leaf(host).issue())));
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    private static HttpCalls.Call get(TestBackend server, Duration timeout, int max) {
        return HttpCalls.Call.get(URI.create("http://" + server.address() + "/"), timeout, max, List.of());
    }

    /** It knows only the hosts of these tests. */
    private static OutboundCalls withNames() {
        return new OutboundCalls(new TestClock(), name -> {
            if (!name.endsWith("_mirror")) {
                throw new UnknownHostException(name);
            }
            return InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        });
    }

    @Test
    void callsAHostWithAnUnderscore() {
        try (TestBackend server = TestBackend.saying("list")) {
            String authority = "list_mirror:" + server.port();
            HttpCalls.Call call =
                    HttpCalls.Call.get(URI.create("http://" + authority + "/a%2Fb?c=%20"), LONG, 100, List.of());
            ByteArrayOutputStream downloaded = new ByteArrayOutputStream();

            assertThat(withNames().send(call).toCompletableFuture().join().body())
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("list");
            withNames().download(call, downloaded).toCompletableFuture().join();

            assertThat(downloaded.toString(StandardCharsets.UTF_8)).isEqualTo("list");
            WireMessage request = server.request();
            assertThat(request.start()).isEqualTo("GET /a%2Fb?c=%20 HTTP/1.1");
            assertThat(request.field("Host")).contains(authority);
        }
    }

    @Test
    void verifiesAHostWithAnUnderscoreByItsName() {
        TestCa ca = TestCa.root("calls");
        OutboundCalls named = withNames();
        try (TestBackend server = TestBackend.secure(
                ca.trusting(ca.leaf("x").hosts("list_mirror").issue()),
                connection -> connection.answerAll(_ -> TestBackend.ok("ok")))) {
            BiFunction<String, TestCa, HttpCalls.Reply> get = (host, trusted) -> named.send(HttpCalls.Call.get(
                            URI.create("https://" + host + ":" + server.port()),
                            LONG,
                            100,
                            List.of(trusted.certificate())))
                    .toCompletableFuture()
                    .join();

            assertThat(get.apply("list_mirror", ca).status()).isEqualTo(200);
            assertThatThrownBy(() -> get.apply("other_mirror", ca))
                    .hasCauseInstanceOf(SSLHandshakeException.class)
                    .hasMessageContaining("other_mirror");
            assertThatThrownBy(() -> get.apply("list_mirror", TestCa.root("other")))
                    .hasCauseInstanceOf(SSLHandshakeException.class);
            assertThatThrownBy(() -> get.apply("no_host", ca)).hasCauseInstanceOf(UnknownHostException.class);
        }
    }
}
