package io.weir.node.dataplane.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.state.PeerSockets;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.Filter;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("wire")
@SuppressWarnings("NullAway.Init")
class PeerLoopTest {
    private static final String TRANSPORTS = "io.weir.node.testkit.TestGateway#transports";
    private static final String DOCUMENT = """
            weir: 1
            listeners: [ { name: public, address: 127.0.0.1:0 } ]
            routes: [ { name: all, match: { path: /** }, respond: { body: ok } } ]
            """;

    private final List<End> accepted = new CopyOnWriteArrayList<>();
    private TestGateway gateway;
    private PeerLoop loop;
    private InetSocketAddress port;

    private void start(Transport transport) {
        gateway = TestGateway.start(transport, DOCUMENT);
        loop = gateway.newPeerLoop(null);
        loop.onAccept(() -> {
            End end = new End(true);
            accepted.add(end);
            return end;
        });
        Filter server = exchange -> {
            exchange.response().send(200, "text/plain", "cached".getBytes(StandardCharsets.UTF_8));
            return Filter.Outcome.RESPONDED;
        };
        port = gateway.openPeerPort(server, null, loop);
    }

    @AfterEach
    void stop() {
        loop.close();
        gateway.close();
    }

    @ParameterizedTest
    @MethodSource(TRANSPORTS)
    void framesAndHttpShareThePortBesideASilentConnection(Transport transport) {
        start(transport);
        try (WireClient silent = new WireClient(port);
                WireClient http = new WireClient(port)) {
            End client = connect(port);
            client.write(1, 7, 10);
            client.await("1 7 10");
            client.write(255, -1, PeerSockets.MAX_FRAME_BYTES);
            client.write(2, 0, 0);
            client.await("1 7 10", "255 -1 " + PeerSockets.MAX_FRAME_BYTES, "2 0 0");

            assertThat(http.get("/a").body()).isEqualTo("cached");
            assertThat(http.get("/b").body()).isEqualTo("cached");
            assertThat(silent.get("/c").body()).isEqualTo("cached");

            loop.execute(() -> Objects.requireNonNull(client.socket).close());
            accepted.getFirst().await("1 7 10", "255 -1 " + PeerSockets.MAX_FRAME_BYTES, "2 0 0", "closed");
        }
    }

    @ParameterizedTest
    @MethodSource(TRANSPORTS)
    void aLargeFirstFrameEndsTheConnection(Transport transport) {
        start(transport);
        End client = connect(port);

        client.write(0, 0, PeerSockets.MAX_FIRST_FRAME_BYTES + 1);

        client.await("closed");
        accepted.getFirst().await("closed");
    }

    @ParameterizedTest
    @MethodSource(TRANSPORTS)
    void aRefusedConnectionIsReportedOnce(Transport transport) throws IOException {
        start(transport);
        try (Socket bound = new Socket()) {
            bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            End client = new End(false);

            loop.execute(() -> loop.connect((InetSocketAddress) bound.getLocalSocketAddress(), client));

            client.await("closed");
            assertThat(client.reason).contains("refused");
        }
    }

    private End connect(InetSocketAddress address) {
        End client = new End(false);
        loop.execute(() -> loop.connect(address, client));
        Await.until(() -> "it is open", () -> client.socket != null);
        return client;
    }

    private final class End implements PeerSockets.Receiver {
        private final boolean echoes;
        private final List<String> events = new CopyOnWriteArrayList<>();
        private volatile PeerSockets.@Nullable Socket socket;
        private volatile String reason = "";

        End(boolean echoes) {
            this.echoes = echoes;
        }

        void write(int channel, int acknowledged, int bytes) {
            loop.execute(() -> Objects.requireNonNull(socket).write(channel, acknowledged, new byte[bytes]));
        }

        void await(String... expected) {
            Await.until(() -> "more than " + events, () -> events.size() >= expected.length);
            assertThat(events).containsExactly(expected);
        }

        @Override
        public void onOpen(PeerSockets.Socket opened) {
            socket = opened;
        }

        @Override
        public void onFrame(int channel, int acknowledged, byte[] payload) {
            events.add(loop.inLoop() ? channel + " " + acknowledged + " " + payload.length : "on another thread");
            if (echoes) {
                Objects.requireNonNull(socket).write(channel, acknowledged, payload);
            }
        }

        @Override
        public void onClose(String why) {
            reason = why;
            events.add("closed");
        }
    }
}
