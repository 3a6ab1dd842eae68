package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.NodeCapacity;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WebSocketBackend;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A transfer whose reader stalls holds few buffers on every path, and runs to its end. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class SlowTransfersTest {
    private static final TestCa CA = TestCa.root("slow");
    private static final int TRANSFERS = 12;
    private static final int SIZE = 900_000;
    private static final int RECEIVE_BUFFER = 16 * 1024;
    /** Two reads: one that is unsent, and one that was under way. */
    private static final long MAX_HELD = 40 * 1024;

    private static final String GET = "GET / HTTP/1.1\r\nHost: localhost\r\nAccept-Encoding: gzip\r\n\r\n";
    private static final String BODY = incompressible();
    private static final String RESPONSE =
            "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: " + SIZE + "\r\n\r\n" + BODY;

    private final NetworkMemory memory = new NetworkMemory(128 << 20, 1);

    private static String incompressible() {
        byte[] bytes = new byte[SIZE];
        new Random(1).nextBytes(bytes);
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private TestGateway gateway(Transport transport, Object configuration) {
        TestCertificates certificates = new TestCertificates()
                .put("own", CA.leaf("localhost").hosts("localhost").issue());
        return TestGateway.limited(transport, memory, NodeCapacity.ofProcess(), certificates, configuration.toString());
    }

    private static TestBackend sending() {
        return TestBackend.answering(_ -> RESPONSE);
    }

    private static void readResponse(WireClient client) {
        assertThat(client.answer().body().equals(BODY)).isTrue();
    }

    /** Starts the transfers, measures them once nothing moves, and finishes them. */
    private void stall(TestGateway gateway, UnaryOperator<WireClient> start, Consumer<WireClient> finish) {
        List<WireClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < TRANSFERS; i++) {
                clients.add(start.apply(new WireClient(gateway.address("public"), RECEIVE_BUFFER)));
            }
            assertThat(held(TRANSFERS * 2048L) / TRANSFERS)
                    .as("bytes for each transfer")
                    .isLessThan(MAX_HELD);
            clients.forEach(finish);
        } finally {
            clients.forEach(WireClient::close);
        }
        Await.until(() -> "released, but " + memory.used(), () -> memory.used() == 0);
    }

    private long held(long atLeast) {
        Await.until(() -> "stalled at " + memory.used(), () -> memory.used() >= atLeast);
        return Await.settled(() -> memory.used() + 1);
    }

    @EveryTransport
    void download(Transport transport) {
        try (TestBackend backend = sending();
                TestGateway gateway = gateway(transport, Documents.to(backend))) {
            stall(gateway, client -> client.send(GET), SlowTransfersTest::readResponse);
        }
    }

    /** The response fits into the kernel's buffers, so its end arrives while reading is paused. */
    @EveryTransport
    void downloadFromABackendThatHasClosed(Transport transport) {
        for (int size : new int[] {200_000, 450_000}) {
            String body = BODY.substring(0, size);
            try (TestBackend backend = TestBackend.playing(connection -> {
                        connection.request();
                        connection.write("HTTP/1.1 200 OK\r\n\r\n" + body);
                    });
                    TestGateway gateway = gateway(transport, Documents.to(backend))) {
                List<WireClient> clients = new ArrayList<>();
                for (int i = 0; i < TRANSFERS; i++) {
                    clients.add(new WireClient(gateway.address("public"), RECEIVE_BUFFER).send(GET));
                }
                Await.until(() -> "requested", () -> backend.requests().size() == TRANSFERS);
                assertThat(held(0) / TRANSFERS).isLessThan(MAX_HELD);
                for (WireClient client : clients) {
                    assertThat(client.answer().body().equals(body)).isTrue();
                    client.close();
                }
            }
        }
    }

    @EveryTransport
    void downloadOverTlsOnBothSides(Transport transport, @TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("ca.pem"), CA.pem());
        try (TestBackend backend = TestBackend.secure(
                        CA.trusting(CA.leaf("backend").addresses("127.0.0.1").issue()), connection -> {
                            connection.request();
                            connection.write(RESPONSE);
                        });
                TestGateway gateway = gateway(
                        transport,
                        Documents.to(backend)
                                .tls("", "own")
                                .upstream("tls: { trust: \"file:" + folder.resolve("ca.pem") + "\" }"))) {
            stall(
                    gateway,
                    client -> WireClient.secure(client.socket(), CA.trusting(), "localhost")
                            .send(GET),
                    SlowTransfersTest::readResponse);
        }
    }

    @Test
    void compressedDownload() {
        try (TestBackend backend = sending();
                TestGateway gateway = gateway(
                        Transport.AUTO,
                        Documents.to(backend)
                                .route("policies: [small]")
                                .more("policies: [{ name: small, compress: {} }]"))) {
            stall(
                    gateway,
                    client -> client.send(GET),
                    client -> assertThat(client.answer().body().length()).isGreaterThan(SIZE));
        }
    }

    @EveryTransport
    void tcpConnection(Transport transport) {
        try (TestBackend backend = TestBackend.playing(connection -> connection.write(BODY));
                TestGateway gateway = gateway(transport, """
                        weir: 1
                        listeners: [{ name: public, address: "127.0.0.1:0", tcp: { to: backend } }]
                        upstreams: [{ name: backend, endpoints: ["%s"] }]
                        """.formatted(backend.address()))) {
            stall(
                    gateway,
                    client -> client,
                    client -> assertThat(client.toTheEnd().equals(BODY)).isTrue());
        }
    }

    @EveryTransport
    void webSocket(Transport transport) {
        try (TestBackend backend = WebSocketBackend.playing(
                        connection -> connection.write(BODY).waitForTheEnd());
                TestGateway gateway = gateway(transport, Documents.to(backend))) {
            stall(gateway, client -> client.send(WebSocketTest.handshake() + "\r\n"), client -> {
                assertThat(client.head().status()).isEqualTo(101);
                assertThat(client.bytes(SIZE).equals(BODY)).isTrue();
            });
        }
    }

    @EveryTransport
    void upload(Transport transport) {
        CountDownLatch reads = new CountDownLatch(1);
        String request = "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: " + SIZE + "\r\n\r\n" + BODY;
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.head();
                    reads.await();
                    connection.write(TestBackend.ok("" + connection.skip(SIZE)));
                });
                TestGateway gateway = gateway(transport, Documents.to(backend))) {
            stall(
                    gateway,
                    client -> {
                        new Thread(() -> client.send(request)).start();
                        return client;
                    },
                    client -> {
                        reads.countDown();
                        assertThat(client.answer().body()).isEqualTo("" + SIZE);
                    });
        }
    }

    @EveryTransport
    void pipelinedRequestsWaitUntilTheirResponsesAreRead(Transport transport) {
        int requests = 3000;
        String fixed = "x".repeat(1000);
        String configuration = """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:0" }]
                routes: [{ name: all, match: { path: "/**" }, respond: { status: 200, body: %s } }]
                """.formatted(fixed);
        try (TestGateway gateway = gateway(transport, configuration);
                WireClient client = new WireClient(gateway.address("public"), RECEIVE_BUFFER)) {
            new Thread(() -> client.send(GET.repeat(requests))).start();
            assertThat(held(2048)).isLessThan(MAX_HELD);
            for (int i = 0; i < requests; i++) {
                assertThat(client.answer().body()).isEqualTo(fixed);
            }
        }
    }

    /** The first GOAWAY waits behind the response, so no acknowledgement arrives in time. */
    @Test
    void aStalledHttp2DownloadOutlastsTheStartOfADrain() {
        try (TestBackend backend = TestBackend.saying("x".repeat(10 * SIZE));
                TestGateway gateway =
                        gateway(Transport.AUTO, Documents.to(backend).listener("protocols: [h2c]"));
                FrameClient client = FrameClient.plain(gateway.address("public"), 4, 1 << 30)) {
            client.window(0, 1 << 30);
            int stream = client.get("/");
            held(2048);
            gateway.plane().drain(Duration.ofHours(1));
            long end = System.nanoTime() + 1_300_000_000L;
            Await.until(() -> "the time for the acknowledgement has passed", () -> System.nanoTime() - end > 0);
            assertThat(client.answer(stream).isWhole()).isTrue();
        }
    }

    /** NIO reports nothing while it does not read. */
    static Stream<Transport> nativeTransports() {
        return TestGateway.transports().filter(one -> one != Transport.NIO);
    }

    @ParameterizedTest
    @MethodSource("nativeTransports")
    void aResetEndsAnUploadThatIsPaused(Transport transport) {
        CountDownLatch never = new CountDownLatch(1);
        try (TestBackend backend = TestBackend.playing(_ -> never.await());
                TestGateway gateway = gateway(transport, Documents.to(backend).upstream("timeouts: { idle: 1h }"));
                WireClient client = gateway.client()) {
            client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: " + SIZE + "\r\n\r\n" + BODY);
            held(2048);
            client.reset();
            Await.until(() -> "ended", () -> gateway.ended().size() == 1);
            never.countDown();
        }
    }
}
