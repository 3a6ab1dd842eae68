package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Ports;
import io.weir.policy.api.testkit.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
class PortWatchTest {
    private final InetSocketAddress address = new InetSocketAddress(
            InetAddress.getLoopbackAddress(), Ports.lasting(1).getFirst());
    private final AtomicInteger attempts = new AtomicInteger();
    private final AtomicBoolean ended = new AtomicBoolean();
    private final PortWatch watch = PortWatch.start(
            () -> {
                attempts.incrementAndGet();
                return address;
            },
            () -> ended.set(true));

    @AfterEach
    void close() {
        watch.close();
    }

    @Test
    void reportsAClosedConnectionThatIsFollowedByARefusal() throws Exception {
        Socket connection;
        try (ServerSocket server = listen()) {
            connection = server.accept();
        }
        connection.close();
        Await.until(() -> "the report", ended::get);
    }

    @Test
    void ignoresRefusalsWithoutAnEarlierConnection() {
        Await.until(() -> "several attempts", () -> attempts.get() > 4);
        assertThat(ended).isFalse();
    }

    @Test
    void connectsAgainIfThePortStillAccepts() throws Exception {
        try (ServerSocket server = listen()) {
            server.accept().close();
            try (Socket second = server.accept()) {
                watch.close();
                assertThat(second.getInputStream().read()).as("nothing is sent").isEqualTo(-1);
            }
        }
        assertThat(ended).isFalse();
    }

    private ServerSocket listen() throws Exception {
        ServerSocket server = new ServerSocket(address.getPort(), 5, address.getAddress());
        server.setSoTimeout(Await.MILLIS);
        return server;
    }
}
