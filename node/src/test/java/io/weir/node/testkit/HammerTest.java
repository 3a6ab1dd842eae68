package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.app.demo.DemoBackend;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The clients of the tests of whole nodes, tried on a backend without a gateway between. */
class HammerTest {
    @Test
    void aConnectionCarriesOneResponseAfterTheOtherWithTimesInOrder() throws IOException {
        try (DemoBackend backend = DemoBackend.start("b1", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                KeepAliveClient client = new KeepAliveClient(backend.port())) {
            Answer first = client.get("/a", "X-Seen: yes\r\n");
            Answer chunked = client.get("/echo", "");
            Answer last = client.get("/fail", "");
            assertThat(first.backend()).isEqualTo("b1");
            assertThat(first.body()).contains("\"X-seen\":\"yes\"");
            assertThat(chunked.header("transfer-encoding")).hasValue("chunked");
            assertThat(last.status()).isEqualTo(500);
            assertThat(last.sentNanos())
                    .isGreaterThanOrEqualTo(chunked.receivedNanos())
                    .isLessThan(last.receivedNanos());
        }
    }

    @Test
    void clientsOfAServerThatEndsAreSeenToFailAndGoOnElsewhere() {
        DemoBackend first = start("b1");
        try (DemoBackend other = start("b2")) {
            int port = first.port();
            Hammer hammer = Hammer.start(4, List.of(port, other.port()), _ -> new Hammer.Target(port, "/x", ""));
            try (hammer) {
                // The JDK's server leaves a connection open that it accepts while it stops.
                Await.until(
                        () -> "a response for each client",
                        () -> IntStream.range(0, 4)
                                .noneMatch(client -> hammer.answers(client).isEmpty()));
                first.close();
                Await.until(() -> "failures", () -> hammer.failures().size() >= 4);
            }
            assertThat(hammer.failures()).hasSize(4).allMatch(failure -> failure.port() == port);
            assertThat(hammer.answers()).extracting(Answer::status).containsOnly(200);
        }
    }

    private static DemoBackend start(String name) {
        try {
            return DemoBackend.start(name, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
