package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.ChannelConfig;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.dataplane.exchange.ExchangeProbe;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.NodeCapacity;
import io.weir.node.dataplane.loop.Sockets;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.Http2Code;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.Filter;
import io.weir.policy.api.support.HeapBudget;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.http.Problem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** On an event loop that is behind, new requests and handshakes wait, and running ones go on. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CpuOverloadTest {
    private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
    private static final TestCa CA = TestCa.root("servers");

    private static TestBackend echo() {
        return TestBackend.answering(request -> TestBackend.ok(request.body()));
    }

    private static TestGateway gateway(Transport transport, int maxRequests, Documents configuration) {
        return TestGateway.limited(
                transport,
                new NetworkMemory(128 << 20, 1),
                new NodeCapacity(100, maxRequests),
                new TestCertificates().put("shown", CA.leaf("example.com").issue()),
                configuration.toString());
    }

    private static CompletableFuture<WireClient> handshake(TestGateway gateway, Socket socket) throws IOException {
        socket.connect(gateway.address("public"));
        socket.setSoTimeout(Await.MILLIS);
        return CompletableFuture.supplyAsync(
                () -> WireClient.secure(socket, CA.trusting(), "example.com"), task -> new Thread(task).start());
    }

    @Test
    void rejectsWhatHasWaitedTooLongAndFinishesWhatHasBegun() {
        CountDownLatch responds = new CountDownLatch(1);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    responds.await();
                    connection.write(TestBackend.ok("ok")).answerAll(_ -> TestBackend.ok("ok"));
                });
                TestGateway gateway = gateway(Transport.AUTO, 100, Documents.to(backend));
                WireClient begun = gateway.client().send(GET);
                WireClient next = gateway.client()) {
            Await.until(() -> "forwarded", () -> backend.requests().size() == 1);
            LateLoop loop = new LateLoop(gateway);
            next.send(GET);
            loop.awaitWaiting(1);
            responds.countDown();
            assertThat(begun.answer().status()).isEqualTo(200);
            assertThat(gateway.plane().resources().shedding()).isFalse();

            loop.overload();
            WireMessage rejected = next.answer();
            assertThat(rejected.status()).isEqualTo(503);
            assertThat(rejected.body()).contains("urn:weir:problem:overloaded", "The node is low on CPU");
            assertThat(rejected.field("Retry-After")).hasValue("1");
            assertThat(gateway.plane().resources().shedding()).isTrue();
            assertThat(backend.requests()).hasSize(1);
            assertThat(gateway.observations()).allMatch(seen -> seen.failures() == 0);

            loop.catchUp();
            assertThat(next.get("/").status()).isEqualTo(200);
        }
    }

    @EveryTransport
    void anUploadThatHasWaitedArrivesWhole(Transport transport) {
        String body = "0123456789".repeat(3000);
        try (TestBackend backend = echo();
                TestGateway gateway = gateway(transport, 100, Documents.to(backend));
                WireClient client = gateway.client()) {
            LateLoop loop = new LateLoop(gateway);
            client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
            loop.awaitWaiting(1);
            loop.serve();
            assertThat(client.answer().body()).isEqualTo(body);
        }
    }

    @Test
    void anHttp2ClientThatKeepsUpGetsLargeWritesFromALoopThatIsBehind() {
        String body = "0123456789".repeat(1000);
        ExchangeProbe probe = new ExchangeProbe();
        try (TestBackend backend = echo();
                TestGateway gateway = TestGateway.filtering(
                        probe,
                        Documents.to(backend).listener("protocols: [h2c]").toString());
                FrameClient client = FrameClient.plain(gateway.address("public"))) {
            int first = client.request("POST", "/", false);
            ChannelConfig output = probe.channel().config();
            client.data(first, true, body);
            assertThat(client.answer(first).body()).isEqualTo(body);
            assertThat(output.getWriteBufferHighWaterMark()).isEqualTo(Sockets.WATER_MARK.high());

            LateLoop loop = new LateLoop(gateway);
            int second = client.request("POST", "/", false);
            client.data(second, true, body);
            loop.awaitWaiting(1);
            loop.serve();
            assertThat(client.answer(second).body()).isEqualTo(body);
            Await.until(
                    () -> "the writes are large",
                    () -> output.getWriteBufferHighWaterMark() == Sockets.SHARED_WATER_MARK.high());
        }
    }

    @EveryTransport
    void aConnectionThatIsResetBeforeItIsAcceptedIsNoError(Transport transport) throws IOException {
        CompletableFuture<Boolean> isReset = new CompletableFuture<>();
        try (TestBackend backend = echo();
                TestGateway gateway = gateway(transport, 100, Documents.to(backend))) {
            CountDownLatch busy = new CountDownLatch(1);
            gateway.plane().loop(0).events().execute(() -> {
                busy.countDown();
                isReset.join();
            });
            try (Socket socket = new Socket()) {
                Await.until(() -> "the loop is busy", () -> busy.getCount() == 0);
                socket.connect(gateway.address("public"));
                socket.getOutputStream().write(GET.getBytes(StandardCharsets.US_ASCII));
                socket.setSoLinger(true, 0);
            } finally {
                isReset.complete(true);
            }
            try (WireClient next = gateway.client()) {
                assertThat(next.get("/").status()).isEqualTo(200);
            }
            Await.until(() -> "all are closed", () -> gateway.connections() == 0);
            assertThat(gateway.ended()).noneMatch(ended -> ended.status() == 500);
        }
    }

    @Test
    void waitingStreamsCountAgainstTheMemoryUntilTheyAreReset() {
        try (TestBackend backend = echo();
                TestGateway gateway =
                        gateway(Transport.AUTO, 3, Documents.to(backend).listener("protocols: [h2c]"));
                FrameClient client = FrameClient.plain(gateway.address("public"))) {
            int running = client.request("POST", "/", false);
            client.sync();
            LateLoop loop = new LateLoop(gateway);
            int reset = client.get("/reset");
            int upload = client.request("POST", "/", false);
            client.data(upload, true, "waited");
            assertThat(client.answer(client.get("/too-many")).body()).contains("The node is low on memory");
            loop.awaitWaiting(2);

            client.reset(reset, Http2Code.CANCEL);
            loop.awaitWaiting(1);
            client.data(running, true, "running");
            assertThat(client.answer(running).body()).isEqualTo("running");

            loop.serve();
            assertThat(client.answer(upload).body()).isEqualTo("waited");
            assertThat(backend.requests()).hasSize(2);
            Await.until(() -> "all ended", () -> gateway.plane().resources().requests() == 0);
        }
    }

    @EveryTransport
    void aHandshakeWaitsUntilItIsServedOrResetOrItsClientLeaves(Transport transport) throws IOException {
        try (TestBackend backend = echo();
                TestGateway gateway =
                        gateway(transport, 100, Documents.to(backend).tls("", "shown"));
                Socket leaving = new Socket();
                Socket late = new Socket();
                Socket served = new Socket()) {
            LateLoop loop = new LateLoop(gateway);
            CompletableFuture<WireClient> left = handshake(gateway, leaving);
            loop.awaitWaiting(1);
            leaving.shutdownOutput();
            loop.awaitWaiting(0);
            assertThatThrownBy(left::join).hasCauseInstanceOf(UncheckedIOException.class);

            CompletableFuture<WireClient> rejected = handshake(gateway, late);
            loop.awaitWaiting(1);
            loop.overload();
            assertThatThrownBy(rejected::join).hasCauseInstanceOf(UncheckedIOException.class);
            assertThat(gateway.refusals()).containsExactly(ConnectionRefusal.OVERLOADED);

            CompletableFuture<WireClient> established = handshake(gateway, served);
            loop.awaitWaiting(1);
            loop.catchUp();
            assertThat(established.join().get("/").status()).isEqualTo(200);
        }
    }

    @Test
    void frequentRejectionsByABusyPolicyWaitForTheirDeadline() {
        Filter busy = exchange -> exchange.deny(Problem.of(503, "overloaded", "Too many bodies are waiting"));
        assertDelayed(busy, "Too many bodies are waiting");
    }

    @Test
    void soDoThoseOfBodiesThatFindNoRoom() {
        long all = Runtime.getRuntime().maxMemory();
        HeapBudget.COLLECTED_BODIES.add(all);
        try {
            assertDelayed(
                    exchange -> exchange.body().collect(100, () -> exchange.resume(Filter.Outcome.CONTINUE)),
                    "Too many request bodies in transit");
        } finally {
            HeapBudget.COLLECTED_BODIES.release(all);
        }
    }

    private static void assertDelayed(Filter busy, String title) {
        try (TestBackend backend = echo();
                TestGateway gateway = TestGateway.filtering(
                        busy, Documents.to(backend).listener("protocols: [h2c]").toString());
                FrameClient client = FrameClient.plain(gateway.address("public"))) {
            LoopContext loop = gateway.plane().loop(0);
            loop.events().submit(() -> loop.setMaxLag(Duration.ofMillis(200))).syncUninterruptibly();
            AtomicInteger stream = new AtomicInteger();
            Await.until(() -> "a rejection is delayed", () -> {
                for (int i = 0; i < 10; i++) {
                    stream.set(client.request("POST", "/", false));
                    client.data(stream.get(), true, "body");
                }
                client.sync();
                return loop.events()
                        .submit(() -> gateway.plane().resources().requests()
                                > loop.shedder().waiting())
                        .syncUninterruptibly()
                        .getNow();
            });
            assertThat(client.answer(stream.get()).body()).contains(title);
            assertThat(backend.requests()).isEmpty();
        }
    }
}
