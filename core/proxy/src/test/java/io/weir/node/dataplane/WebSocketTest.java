package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EndedExchange;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.Frames;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WebSocketBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** WebSockets over HTTP/1.1: from a client of the JDK, and byte for byte. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class WebSocketTest {
    static final String KEY = "dGhlIHNhbXBsZSBub25jZQ==";
    private static final String ACCEPT = "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=";

    /** What a client says to open one. */
    static String handshake(String... more) {
        return "GET /chat HTTP/1.1\r\nHost: example.com\r\nConnection: keep-alive, Upgrade\r\nUpgrade: websocket\r\n"
                + "Sec-WebSocket-Version: 13\r\n" + WireMessage.lines("Sec-WebSocket-Key: " + KEY)
                + (more.length == 0 ? "" : WireMessage.lines(more));
    }

    private static String plainHandshake() {
        return handshake("X-A: 1") + "\r\n";
    }

    private static final class Said implements WebSocket.Listener {
        final BlockingQueue<String> texts = new LinkedBlockingQueue<>();
        final CompletableFuture<Integer> closed = new CompletableFuture<>();

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
            texts.add(data.toString());
            socket.request(1);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
            closed.complete(code);
            return CompletableFuture.completedFuture(null);
        }
    }

    @EveryTransport
    void aWebSocketOfTheJdkIsEchoed(Transport transport) throws Exception {
        try (TestBackend backend = WebSocketBackend.echo();
                TestGateway gateway =
                        TestGateway.start(transport, Documents.to(backend).toString())) {
            Said said = new Said();
            WebSocket socket = HttpClient.newHttpClient()
                    .newWebSocketBuilder()
                    .buildAsync(
                            URI.create("ws://127.0.0.1:"
                                    + gateway.address("public").getPort() + "/chat"),
                            said)
                    .get(Await.SECONDS, TimeUnit.SECONDS);
            socket.sendText("hello", true).get(Await.SECONDS, TimeUnit.SECONDS);
            assertThat(said.texts.poll(Await.SECONDS, TimeUnit.SECONDS)).isEqualTo("hello");
            assertThat(gateway.tunnels()).isEqualTo(1);
            assertThat(gateway.inFlight()).isEqualTo(1);
            assertThat(gateway.ended()).isEmpty();
            socket.sendClose(1000, "bye").get(Await.SECONDS, TimeUnit.SECONDS);
            assertThat(said.closed.get(Await.SECONDS, TimeUnit.SECONDS)).isEqualTo(1000);
            allIsOver(gateway, backend);
            EndedExchange ended = gateway.ended().getFirst();
            assertThat(ended.status()).isEqualTo(101);
            assertThat(ended.problem()).isNull();
            assertThat(ended.bytesIn()).isGreaterThan(5);
            assertThat(ended.bytesOut()).isGreaterThan(5);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Transfer-Encoding: chunked", "Content-Length: 0"})
    void theFramingHeadersOfA101AreRemoved(String header) {
        try (TestBackend backend = TestBackend.playing(connection -> {
                    String accepting = WebSocketBackend.accepting(connection.request());
                    connection.write(accepting.replace("\r\n\r\n", "\r\n" + header + "\r\n\r\n"));
                    WebSocketBackend.echoAll(connection);
                });
                TestGateway gateway = TestGateway.start(Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            WireMessage response = client.send(plainHandshake()).head();
            assertThat(response.status()).isEqualTo(101);
            assertThat(response.field("Transfer-Encoding")).isEmpty();
            assertThat(response.field("Content-Length")).isEmpty();
            client.send(Frames.maskedText("one"));
            assertThat(client.frame().text()).isEqualTo("one");
        }
    }

    /** As Python's {@code SSLSocket.close} does. A reset could discard the last frames. */
    @EveryTransport
    void aBackendThatClosesWithoutCloseNotifyEndsItInOrder(Transport transport) throws Exception {
        assertThat(readAfterTlsBackendLeft(transport, false)).isEqualTo(-1);
    }

    @EveryTransport
    void theResetOfABackendWithTlsIsForwarded(Transport transport) {
        assertThatThrownBy(() -> readAfterTlsBackendLeft(transport, true)).isInstanceOf(SocketException.class);
    }

    private static int readAfterTlsBackendLeft(Transport transport, boolean resets) throws Exception {
        TestCa ca = TestCa.root("websocket");
        CountDownLatch open = new CountDownLatch(1);
        String switched = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                + "Sec-WebSocket-Accept: " + ACCEPT + "\r\n\r\n";
        String document = """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:0" }]
                upstreams: [{ name: a, tls: { verify: false }, endpoints: ["%s"] }]
                routes: [{ name: a, match: { path: /** }, to: a }]
                """;
        try (TestBackend backend = TestBackend.playing(connection -> {
                    Socket plain = connection.socket();
                    Socket secured = ca.trusting(ca.leaf("a.org").issue())
                            .getSocketFactory()
                            .createSocket(plain, null, false);
                    secured.getInputStream().read();
                    secured.getOutputStream().write(switched.getBytes(StandardCharsets.US_ASCII));
                    open.await();
                    if (resets) {
                        plain.setSoLinger(true, 0);
                    }
                    plain.close();
                });
                TestGateway gateway = TestGateway.start(transport, document.formatted(backend.address()));
                WireClient client = gateway.client()) {
            assertThat(client.send(plainHandshake()).head().status()).isEqualTo(101);
            open.countDown();
            return client.socket().getInputStream().read();
        }
    }

    private static void allIsOver(TestGateway gateway, TestBackend backend) {
        Await.until(
                () -> "all is over: " + gateway.tunnels() + " tunnels, " + gateway.connections() + " connections, "
                        + backend.open() + " at the backend, " + gateway.ended(),
                () -> gateway.tunnels() == 0
                        && gateway.connections() == 0
                        && backend.open() == 0
                        && !gateway.ended().isEmpty());
        assertThat(gateway.inFlight()).isZero();
    }

    @Test
    void theHandshakeIsWrittenAnewForTheBackendAndChecked() {
        try (TestBackend backend = WebSocketBackend.echo();
                TestGateway gateway = TestGateway.start(Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            WireMessage response = client.send(plainHandshake()).head();
            assertThat(response.status()).isEqualTo(101);
            assertThat(response.field("Sec-WebSocket-Accept")).contains(ACCEPT);
            assertThat(response.field("Connection")).contains("Upgrade");
            assertThat(response.field("Upgrade")).contains("websocket");
            assertThat(response.field("Transfer-Encoding")).isEmpty();
            WireMessage request = backend.request();
            assertThat(request.field("Connection")).contains("Upgrade");
            assertThat(request.field("Upgrade")).contains("websocket");
            assertThat(request.field("Sec-WebSocket-Key")).contains(KEY);
            assertThat(request.field("X-A")).contains("1");
            client.send(Frames.maskedText("one") + Frames.maskedText("two"));
            assertThat(client.frame().text()).isEqualTo("one");
            assertThat(client.frame().text()).isEqualTo("two");
        }
    }

    @Test
    void oneThatOpensWhileTheNodeIsDrainedIsToldSo() {
        CountDownLatch until = new CountDownLatch(1);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    WireMessage asked = connection.request();
                    until.await();
                    connection.write(WebSocketBackend.accepting(asked));
                    WebSocketBackend.echoAll(connection);
                });
                TestGateway gateway = TestGateway.start(Documents.to(backend).toString());
                WireClient client = gateway.client().send(plainHandshake())) {
            Await.until(() -> "asked", () -> backend.requests().size() == 1);
            CompletableFuture<Void> drained = gateway.plane()
                    .drain(TestClock.OUT_OF_REACH, Duration.ofMillis(200))
                    .toCompletableFuture();
            gateway.awaitLoops();
            until.countDown();
            assertThat(client.head().status()).isEqualTo(101);
            assertThat(client.frame().code()).isEqualTo(1001);
            client.send(Frames.masked(Frames.CLOSE, Frames.code(1001))).endOutput();
            drained.join();
            allIsOver(gateway, backend);
        }
    }

    @Test
    void goesOnDuringTheFirstHalfOfTheGraceTime() {
        try (TestBackend backend = WebSocketBackend.echo();
                TestGateway gateway = TestGateway.start(Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            assertThat(client.send(plainHandshake()).head().status()).isEqualTo(101);
            gateway.plane().drain(Duration.ofHours(1));
            gateway.awaitLoops(); // every loop is draining now
            assertThat(client.send(Frames.maskedText("still here")).frame().text())
                    .isEqualTo("still here");
        }
    }

    @EveryTransport
    void aDrainedNodeSaysGoodbyeToBothSides(Transport transport) {
        CompletableFuture<Frames.Frame> heard = new CompletableFuture<>();
        try (TestBackend backend = WebSocketBackend.playing(connection -> {
                    heard.complete(connection.frame());
                    connection.write(Frames.plain(Frames.CLOSE, Frames.code(1001)));
                    connection.waitForTheEnd();
                });
                TestGateway gateway =
                        TestGateway.start(transport, Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            assertThat(client.send(plainHandshake()).head().status()).isEqualTo(101);
            CompletableFuture<Void> drained =
                    gateway.plane().drain(TestClock.OUT_OF_REACH, Duration.ZERO).toCompletableFuture();
            Frames.Frame goodbye = client.frame();
            assertThat(goodbye.opcode()).isEqualTo(Frames.CLOSE);
            assertThat(goodbye.code()).isEqualTo(1001);
            assertThat(goodbye.masked()).isFalse();
            Frames.Frame toBackend = heard.join();
            assertThat(toBackend.code()).isEqualTo(1001);
            assertThat(toBackend.masked()).isTrue();
            client.send(Frames.masked(Frames.CLOSE, Frames.code(1001)));
            assertThat(client.isAtItsEnd()).isTrue();
            client.endOutput();
            drained.join();
            allIsOver(gateway, backend);
        }
    }
}
