package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.Http2Code;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The end of a node as its clients see it. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class DrainTest {
    private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";

    private static boolean accepts(TestGateway gateway) {
        try (Socket socket = new Socket()) {
            socket.connect(gateway.address("public"), 1000);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    @EveryTransport
    void whatIsInFlightEndsAndNothingNewBegins(Transport transport) {
        CountDownLatch until = new CountDownLatch(1);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    until.await();
                    connection.write(TestBackend.ok("done")).waitForTheEnd();
                });
                TestGateway gateway =
                        TestGateway.start(transport, Documents.to(backend).toString());
                WireClient idle = gateway.client();
                WireClient busy = gateway.client().send(GET + GET)) {
            Await.until(() -> "there", () -> backend.requests().size() == 1 && gateway.connections() == 2);
            CompletableFuture<Void> drained =
                    gateway.plane().drain(TestClock.OUT_OF_REACH).toCompletableFuture();
            Await.until(() -> "new connections are refused", () -> !accepts(gateway));
            assertThat(idle.isAtItsEnd()).isTrue();
            gateway.awaitLoops();
            assertThat(drained).isNotDone();
            until.countDown();
            WireMessage response = busy.answer();
            assertThat(response.body()).isEqualTo("done");
            assertThat(response.field("Connection")).contains("close");
            assertThat(busy.isAtItsEnd()).as("what was pipelined is not begun").isTrue();
            drained.join();
            assertThat(backend.requests()).hasSize(1);
        }
    }

    @EveryTransport
    void whatDoesNotEndInTimeIsCutOff(Transport transport) {
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.waitForTheEnd();
                });
                TestGateway gateway =
                        TestGateway.start(transport, Documents.to(backend).toString());
                WireClient busy = gateway.client().send(GET)) {
            Await.until(() -> "there", () -> backend.requests().size() == 1);
            gateway.plane().drain(Duration.ofMillis(50)).toCompletableFuture().join();
            assertThat(busy.isAtItsEnd()).isTrue();
            Await.until(() -> "closed at the backend", () -> backend.open() == 0);
        }
    }

    @EveryTransport
    void aResponseThatHasBegunIsCompleted(Transport transport) {
        CountDownLatch until = new CountDownLatch(1);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\nhalf");
                    until.await();
                    connection.write("half").waitForTheEnd();
                });
                TestGateway gateway =
                        TestGateway.start(transport, Documents.to(backend).toString());
                WireClient busy = gateway.client().send(GET)) {
            assertThat(busy.head().status()).isEqualTo(200);
            CompletableFuture<Void> drained =
                    gateway.plane().drain(TestClock.OUT_OF_REACH).toCompletableFuture();
            until.countDown();
            assertThat(busy.toTheEnd()).isEqualTo("halfhalf");
            drained.join();
        }
    }

    @Test
    void keptConnectionsAreAskedToMoveWhileNewOnesAreStillServed() {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.start(Documents.to(backend)
                        .listener("protocols: [http/1.1, h2c]")
                        .toString());
                WireClient kept = gateway.client();
                WireClient ntlm = gateway.client();
                FrameClient multiplexed = FrameClient.plain(gateway.address("public"))) {
            assertThat(kept.get("/").field("Connection")).isEmpty();
            assertThat(multiplexed.answer(multiplexed.get("/")).status()).isEqualTo(200);

            gateway.plane().announceStop();
            gateway.awaitLoops();

            assertThat(kept.get("/").field("Connection")).contains("close");
            assertThat(kept.isAtItsEnd()).isTrue();
            assertThat(ntlm.get("/", "Authorization: NTLM AAAA\r\n").field("Connection"))
                    .isEmpty();
            assertThat(multiplexed.goneAway().code()).isEqualTo(Http2Code.NO_ERROR);
            try (WireClient late = gateway.client();
                    FrameClient lateMultiplexed =
                            FrameClient.plain(gateway.address("public")).sync()) {
                assertThat(late.get("/").field("Connection")).contains("close");
                assertThat(lateMultiplexed
                                .sync()
                                .answer(lateMultiplexed.get("/"))
                                .status())
                        .isEqualTo(200);
                assertThat(lateMultiplexed.goneAway().code()).isEqualTo(Http2Code.NO_ERROR);
            }
        }
    }

    /** Its client has not been told, so it sends the next request at once. */
    @Test
    void aConnectionWhoseResponseHadBegunGetsOneMoreRequest() {
        CountDownLatch until = new CountDownLatch(1);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n");
                    until.await();
                    connection.write("last").answerAll(_ -> TestBackend.ok("next"));
                });
                TestGateway gateway = TestGateway.single(Documents.to(backend).toString());
                WireClient busy = gateway.client().send(GET)) {
            assertThat(busy.head().field("Connection")).isEmpty();
            CompletableFuture<Void> drained =
                    gateway.plane().drain(TestClock.OUT_OF_REACH).toCompletableFuture();
            gateway.awaitLoops();
            busy.send(GET);
            until.countDown();

            assertThat(busy.toTheEnd())
                    .startsWith("last")
                    .contains("Connection: close")
                    .endsWith("next");
            drained.join();
        }
    }
}
