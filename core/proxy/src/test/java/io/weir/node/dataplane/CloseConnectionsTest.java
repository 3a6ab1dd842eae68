package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.FrameBackend;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What {@code health.close-connections} does to each kind of HTTP connection. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CloseConnectionsTest {
    private static final String UPGRADE = "Connection: Upgrade\r\nUpgrade: websocket\r\n";

    private static void closeFirst(TestGateway gateway) {
        gateway.plane().closeConnections(Set.of(gateway.endpoint("backend", 0).status()));
    }

    @EveryTransport
    void endsResponsesTunnelsAndIdleConnections(Transport transport) {
        try (TestBackend backend = TestBackend.answering(request -> switch (request.target()) {
                    case "/stream" -> "HTTP/1.1 200 OK\r\n\r\npart";
                    case "/socket" ->
                        "HTTP/1.1 101 Switching Protocols\r\n" + UPGRADE
                                + "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n";
                    default -> TestBackend.ok("");
                });
                TestGateway gateway =
                        TestGateway.start(transport, Documents.to(backend).toString());
                WireClient stream = gateway.client();
                WireClient socket = gateway.client();
                WireClient idle = gateway.client()) {
            stream.send("GET /stream HTTP/1.1\r\nHost: a\r\n\r\n").head();
            assertThat(stream.chunk()).isEqualTo("part");
            socket.send("GET /socket HTTP/1.1\r\nHost: a\r\n" + UPGRADE
                    + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n");
            assertThat(socket.head().status()).isEqualTo(101);
            assertThat(idle.get("/").status()).isEqualTo(200);
            assertThat(backend.open()).isEqualTo(3);

            closeFirst(gateway);

            assertThat(stream.isAtItsEnd()).as("without a last chunk").isTrue();
            Await.until(() -> "all are closed", () -> backend.open() == 0 && gateway.upstreamConnections() == 0);
            assertThat(socket.isAtItsEnd()).isTrue();
            assertThat(idle.get("/").status()).isEqualTo(200);
        }
    }

    @Test
    void aWaitingRequestIsRetriedOnAnotherEndpoint() {
        try (TestBackend silent = TestBackend.answering(_ -> "");
                TestBackend other = TestBackend.saying("other");
                TestGateway gateway = TestGateway.single(
                        Documents.to(silent, other).upstream("balance: first").toString());
                WireClient client = gateway.client().send("GET / HTTP/1.1\r\nHost: a\r\n\r\n")) {
            Await.until(() -> "the request has arrived", () -> silent.requests().size() == 1);
            closeFirst(gateway);
            assertThat(client.answer().body()).isEqualTo("other");
        }
    }

    @Test
    void endsStreamsOfHttp2() {
        FrameBackend frames = FrameBackend.answering(request -> {
            request.wire().headers(request.stream(), false, ":status", "200");
            request.wire().data(request.stream(), false, "part");
        });
        try (TestBackend backend = TestBackend.playing(frames::play);
                TestGateway gateway = TestGateway.single(
                        Documents.to(backend).upstream("protocol: h2").toString());
                WireClient client = gateway.client().send("GET / HTTP/1.1\r\nHost: a\r\n\r\n")) {
            client.head();
            assertThat(client.chunk()).isEqualTo("part");
            closeFirst(gateway);
            assertThat(client.isAtItsEnd()).isTrue();
            Await.until(() -> "it is closed", () -> backend.open() == 0 && gateway.upstreamConnections() == 0);
        }
    }
}
