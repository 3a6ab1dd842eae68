package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients that end their output before they have the response. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class HalfCloseTest {
    @EveryTransport
    void aCompleteRequestThatHasAnnouncedTheEndGetsItsResponse(Transport transport) {
        CountDownLatch closed = new CountDownLatch(1);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    String body = connection.request().body();
                    closed.await();
                    connection.write("HTTP/1.0 200 OK\r\n\r\ngot " + body);
                });
                TestGateway gateway =
                        TestGateway.start(transport, Documents.to(backend).toString());
                WireClient old = gateway.client().send("GET / HTTP/1.0\r\n\r\n").endOutput();
                WireClient upload = gateway.client()
                        .send("POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n")
                        .send("2\r\nit\r\n0\r\n\r\n")
                        .endOutput()) {
            Await.until(() -> "at the backend", () -> backend.requests().size() == 2);
            gateway.awaitLoops();
            closed.countDown();

            assertThat(old.answer().body()).isEqualTo("got ");
            assertThat(upload.answer().body()).isEqualTo("got it");
            Await.until(() -> "closed", () -> gateway.connections() == 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', 0, it has not announced the end",
        "Connection: close|Content-Length: 9|, 0, its body is incomplete",
        "Connection: close|, 6, no response has come for a while"
    })
    void anyOtherClientCountsAsGone(String headers, int seconds, String why) {
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.head();
                    connection.waitForTheEnd();
                });
                TestGateway gateway = TestGateway.start(Documents.to(backend).toString());
                WireClient client = gateway.client()
                        .send("POST / HTTP/1.1\r\nHost: a\r\n" + headers.replace("|", "\r\n") + "\r\n")) {
            Await.until(() -> "at the backend", () -> backend.open() == 1);
            client.endOutput();
            Await.until(() -> why, () -> {
                gateway.clock.advance(Duration.ofSeconds(seconds));
                return backend.open() == 0;
            });
            assertThat(client.isAtItsEnd()).isTrue();
            assertThat(gateway.inFlight()).isZero();
        }
    }
}
