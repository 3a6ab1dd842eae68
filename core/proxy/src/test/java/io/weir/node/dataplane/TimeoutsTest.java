package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.state.CoreContext;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.Filter;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.http.Problem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nobody is waited for longer than configured. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class TimeoutsTest {
    private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";

    private static void assertProblem(WireClient client, String expected) {
        WireMessage response = client.answer();
        assertThat(response.status() + " " + response.problem()).isEqualTo(expected);
    }

    private static TestGateway gateway(Transport transport, TestBackend backend, String timeouts) {
        return TestGateway.start(
                transport,
                Documents.to(backend).upstream("timeouts: { " + timeouts + " }").toString());
    }

    @EveryTransport
    void aBackendThatDoesNotAnswerInTimeIsGivenUp(Transport transport) {
        try (TestBackend silent = TestBackend.playing(connection -> {
                    connection.request();
                    connection.waitForTheEnd();
                });
                TestGateway gateway = gateway(transport, silent, "response: 100ms");
                WireClient client = gateway.client()) {
            assertProblem(client.send(GET), "504 answer-timeout");
            Await.until(() -> "closed at the backend", () -> silent.open() == 0);
            assertThat(gateway.inFlight()).isZero();
            assertProblem(client.send(GET), "504 answer-timeout");
        }
    }

    @Test
    void aHeadThatDripsInDoesNotCountAsAResponse() {
        try (TestBackend slow = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 200 OK\r\nContent-").waitForTheEnd();
                });
                TestGateway gateway = gateway(Transport.AUTO, slow, "response: 100ms");
                WireClient client = gateway.client()) {
            assertProblem(client.send(GET), "504 answer-timeout");
        }
    }

    @EveryTransport
    void aResponseThatStopsHalfWayIsCutOff(Transport transport) {
        try (TestBackend stopping = TestBackend.playing(connection -> {
                    connection.request();
                    connection
                            .write("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nhalf")
                            .waitForTheEnd();
                });
                TestGateway gateway = gateway(transport, stopping, "idle: 100ms");
                WireClient client = gateway.client()) {
            assertThat(client.send(GET).toTheEnd()).endsWith("half");
            Await.until(() -> "closed at the backend", () -> stopping.open() == 0);
            assertThat(gateway.inFlight()).isZero();
        }
    }

    @Test
    void anExchangeHasATotalTime() {
        try (TestBackend silent = TestBackend.playing(connection -> {
                    connection.request();
                    connection.waitForTheEnd();
                });
                TestGateway gateway = gateway(Transport.AUTO, silent, "total: 100ms");
                WireClient client = gateway.client()) {
            assertProblem(client.send(GET), "504 timeout");
        }
    }

    @Test
    void aRequestIsNotSentIfAPolicyHasUsedUpItsTotalTime() {
        Filter slow = context -> {
            CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, context.loop())
                    .execute(() -> context.resume(Filter.Outcome.CONTINUE));
            return Filter.Outcome.WAIT;
        };
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.filtering(
                        slow,
                        Documents.to(backend)
                                .more("  - { name: hasty, match: { path: /hasty }, to: backend,"
                                        + " timeouts: { total: 10ms } }")
                                .toString());
                WireClient client = gateway.client()) {
            assertThat(client.get("/before").status()).isEqualTo(200); // leaves an open connection
            assertThat(client.get("/hasty").problem()).isEqualTo("timeout");
            assertThat(client.get("/after").status()).isEqualTo(200);
            assertThat(backend.requests()).extracting(WireMessage::target).containsExactly("/before", "/after");
        }
    }

    @ParameterizedTest
    @CsvSource({"response: 1m, 418", "total: 10ms, 504"})
    void onlyTheRoutesOwnTotalTimeAppliesWhileAPolicyMayChooseAnotherUpstream(String ofRoute, int status) {
        CoreContext.UpstreamChooser chooser = context -> CoreContext.of(context)
                .injectDelay(50_000_000, () -> context.resume(context.deny(Problem.of(418, "waited", "Waited"))));
        try (TestGateway gateway = TestGateway.filtering(
                        chooser,
                        Documents.toAddresses("127.0.0.1:1")
                                .upstream("timeouts: { total: 10ms }")
                                .route("timeouts: { " + ofRoute + " }")
                                .toString());
                WireClient client = gateway.client()) {
            assertThat(client.get("/").status()).isEqualTo(status);
        }
    }

    @Test
    void aResponseThatDripsInEndsWithTheTotalTime() {
        try (TestBackend dripping = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 200 OK\r\n\r\n");
                    while (true) {
                        connection.write("x");
                        Await.briefly();
                    }
                });
                TestGateway gateway = gateway(Transport.AUTO, dripping, "total: 200ms");
                WireClient client = gateway.client()) {
            assertThat(client.send(GET).toTheEnd())
                    .startsWith("HTTP/1.1 200 OK")
                    .doesNotEndWith("0\r\n\r\n");
            assertThat(gateway.inFlight()).isZero();
        }
    }

    @Test
    void aConnectionThatIsNotAcceptedInTimeIsGivenUp() throws IOException {
        List<Socket> queue = new ArrayList<>();
        try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TestGateway gateway = TestGateway.start(Documents.toAddresses("127.0.0.1:" + full.getLocalPort())
                        .upstream("timeouts: { connect: 100ms }")
                        .toString());
                WireClient client = gateway.client()) {
            fill(full, queue);
            assertProblem(client.send(GET), "504 connect-timeout");
            assertThat(gateway.inFlight()).isZero();
        } finally {
            for (Socket socket : queue) {
                socket.close();
            }
        }
    }

    @Test
    void byDefaultASilentEndpointIsLeftEarlyOnlyForAnother() throws IOException {
        List<Socket> queue = new ArrayList<>();
        try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TestBackend other = TestBackend.saying("other");
                TestGateway alone = TestGateway.start(Documents.toAddresses("127.0.0.1:" + full.getLocalPort())
                        .toString());
                TestGateway pair =
                        TestGateway.start(Documents.toAddresses("127.0.0.1:" + full.getLocalPort(), other.address())
                                .upstream("balance: first")
                                .toString());
                WireClient waiting = alone.client();
                WireClient first = pair.client();
                WireClient second = pair.client()) {
            fill(full, queue);
            waiting.send(GET);
            assertThat(first.get("/").body()).isEqualTo("other");
            assertThat(second.get("/").body()).isEqualTo("other");
            assertThat(alone.ended())
                    .as("two failovers take less than one connect timeout")
                    .isEmpty();
        } finally {
            for (Socket socket : queue) {
                socket.close();
            }
        }
    }

    /** Nobody accepts, and the kernel's queue is full: further attempts get no answer. */
    private static void fill(ServerSocket full, List<Socket> queue) throws IOException {
        for (int i = 0; i < 16; i++) {
            Socket socket = new Socket();
            queue.add(socket);
            try {
                socket.connect(new InetSocketAddress(full.getInetAddress(), full.getLocalPort()), 100);
            } catch (java.net.SocketTimeoutException itIsFull) {
                return;
            }
        }
    }

    @EveryTransport
    void aHeadThatIsNotCompleteInTimeIsAnswered408(Transport transport) {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.start(
                        transport,
                        Documents.to(backend)
                                .listener("timeouts: { head: 100ms }")
                                .toString());
                WireClient client = gateway.client()) {
            assertProblem(client.send("GET / HTTP/1.1\r\nHo"), "408 request-timeout");
            assertThat(client.isAtItsEnd()).isTrue();
        }
    }

    @Test
    void anEmptyLineAfterABodyLeavesTheConnectionIdle() {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.start(Documents.to(backend)
                        .listener("timeouts: { idle: 500ms, head: 1h }")
                        .toString());
                WireClient client =
                        gateway.client().send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx\r\n")) {
            assertThat(client.answer().body()).isEqualTo("ok");
            assertThat(client.isAtItsEnd()).isTrue();
        }
    }

    /** However much of it comes: the time is for the whole head. */
    @Test
    void aHeadThatDripsInIsAnswered408() {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.start(Documents.to(backend)
                        .listener("timeouts: { head: 300ms }, protocols: [http/1.1, h2c]")
                        .toString());
                WireClient client = gateway.client().send("GET / HTTP/1.1\r\nHost: a\r\n")) {
            CompletableFuture<Void> dripping = CompletableFuture.runAsync(() -> drip(client));
            WireMessage response = client.answer();
            assertThat(response.status() + " " + response.problem()).isEqualTo("408 request-timeout");
            client.endOutput();
            dripping.join();
        }
    }

    /** A field every now and then, far more often than the time for a head, until its output is shut down. */
    private static void drip(WireClient client) {
        try {
            for (int i = 0; i < 400; i++) {
                client.send("a: b\r\n");
                Thread.sleep(50);
            }
        } catch (java.io.UncheckedIOException closed) {
            // As is to be seen.
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aBodyThatDoesNotComeInTimeIsAnswered408() {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.start(Documents.to(backend)
                        .listener("timeouts: { body: 100ms }")
                        .toString());
                WireClient client = gateway.client()) {
            assertProblem(
                    client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhe"), "408 request-timeout");
            assertThat(client.isAtItsEnd()).isTrue();
            assertThat(gateway.observations()).allMatch(seen -> seen.failures() == 0 && seen.inFlight() == 0);
        }
    }

    @EveryTransport
    void aConnectionWithoutARequestIsClosedWithoutAWord(Transport transport) {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.start(
                        transport,
                        Documents.to(backend)
                                .listener("timeouts: { idle: 100ms }")
                                .toString());
                WireClient fresh = gateway.client();
                WireClient used = gateway.client()) {
            assertThat(used.get("/").status()).isEqualTo(200);
            assertThat(fresh.toTheEnd()).isEmpty();
            assertThat(used.toTheEnd()).isEmpty();
            Await.until(() -> "closed", () -> gateway.connections() == 0);
        }
    }

    @Test
    void anUnusedConnectionToABackendIsClosedAfterAWhile() {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = gateway(Transport.AUTO, backend, "idle: 100ms");
                WireClient client = gateway.client()) {
            assertThat(client.get("/").status()).isEqualTo(200);
            Await.until(() -> "closed at the backend", () -> backend.open() == 0);
            assertThat(client.get("/").status()).isEqualTo(200);
            assertThat(backend.accepted()).isEqualTo(2);
        }
    }

    @Test
    void aTimeoutIsRetriedIfItIsConfigured() {
        try (TestBackend silent = TestBackend.playing(connection -> {
                    connection.request();
                    connection.waitForTheEnd();
                });
                TestBackend good = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.single(Documents.to(silent, good)
                        .upstream("timeouts: { response: 100ms }, retry: { on: [timeout] }")
                        .toString());
                WireClient client = gateway.client()) {
            assertThat(client.get("/").body()).isEqualTo("ok");
            assertThat(client.get("/").body()).isEqualTo("ok");
            assertThat(silent.requests()).hasSize(1);
        }
    }
}
