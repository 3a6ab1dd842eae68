package io.weir.node.dataplane.http3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.dataplane.http3.Http3Client.Request;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.state.TrafficRecorder.TlsHandshakeOutcome;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.Logged;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The sockets of a listener and the life of its QUIC connections. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
@Tag("slow")
class Http3ConnectionsTest {
    private static final String BODY = "0123456789".repeat(20_000);

    private static TestBackend echo() {
        return TestBackend.answering(request -> TestBackend.ok(request.body()));
    }

    private static boolean isFree(InetSocketAddress address) {
        try (DatagramSocket socket = new DatagramSocket(address)) {
            return socket.isBound();
        } catch (IOException _) {
            return false;
        }
    }

    @ParameterizedTest
    @CsvSource({"example.com, 443", "example.com:8443, 8443", "example.com., 443", "example.com:, 443"})
    void advertisesThePortThatTheClientUsed(String host, int port) {
        try (Http3Gateway h3 = new Http3Gateway();
                WireClient client = h3.tcpClient()) {
            assertThat(client.send("GET / HTTP/1.1\r\nHost: " + host + "\r\n\r\n")
                            .answer()
                            .field("alt-svc"))
                    .contains("h3=\":" + port + "\"; ma=86400");
        }
    }

    @Test
    void aRevisionTurnsItOffAndOn() {
        try (Http3Gateway h3 = new Http3Gateway();
                WireClient tcp = h3.tcpClient();
                Http3Client client = h3.client()) {
            Request running = client.request("POST", "/").data("a");
            Await.until(() -> "it is forwarded", () -> h3.backend.open() == 1);

            h3.gateway.change(Documents.to(h3.backend).tls("", "example-com").toString());

            assertThat(tcp.get("/").field("alt-svc")).isEmpty();
            Await.until(() -> "GOAWAY", () -> !client.goAways().isEmpty());
            assertThat(running.data("b").end().response().body()).isEqualTo("ab");
            Await.until(() -> "the port is closed", () -> isFree(h3.address()));
            h3.gateway.stage(h3.document().toString()).discard();
            Await.until(() -> "the port is closed again", () -> isFree(h3.address()));
            h3.gateway.change(h3.document().toString());
            assertThat(tcp.get("/").field("alt-svc")).isPresent();
            try (Http3Client again = h3.client()) {
                assertThat(again.get("/").status()).isEqualTo(200);
            }
        }
    }

    @Test
    void aUdpPortInUseRejectsTheRevision() throws IOException {
        try (Http3Gateway h3 = new Http3Gateway()) {
            h3.gateway.change(Documents.to(h3.backend).tls("", "example-com").toString());
            Await.until(() -> "the port is closed", () -> isFree(h3.address()));
            try (DatagramSocket other = new DatagramSocket(h3.address())) {
                assertThatThrownBy(() -> h3.gateway.change(h3.document().toString()))
                        .hasMessage("listener public: h3 on UDP: port " + other.getLocalPort() + " is in use");
            }
        }
    }

    @Test
    void aStopSendsGoAwayAndFinishesRequestsThroughLoss() throws IOException {
        try (Http3Gateway h3 = new Http3Gateway();
                UdpRelay relay = new UdpRelay(h3.address(), 3, 0.05);
                Http3Client client = Http3Gateway.client(relay.address())) {
            Request running = client.request("POST", "/").data("a");
            Request late = client.open();
            Await.until(() -> "it is forwarded", () -> h3.backend.open() == 1);

            CompletableFuture<Void> drained =
                    h3.gateway.plane().drain(Duration.ofMinutes(2)).toCompletableFuture();

            Await.until(
                    () -> "GOAWAY in " + client.goAways(),
                    () -> client.goAways().size() == 2);
            assertThat(client.goAways()).containsExactly((1L << 62) - 4, 4L);
            late.headers(":method", "GET", ":scheme", "https", ":authority", "example.com", ":path", "/")
                    .end()
                    .assertReset(Http3ErrorCode.H3_REQUEST_REJECTED);
            assertThatThrownBy(h3::client).isInstanceOf(java.util.concurrent.CompletionException.class);
            assertThat(drained).isNotDone();
            assertThat(running.data(BODY).end().response().body()).isEqualTo("a" + BODY);
            assertThat(drained).succeedsWithin(Duration.ofSeconds(Await.SECONDS));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"timeouts: { idle: 100ms }", "max-connection-age: 1s"})
    void anIdleOrOldConnectionIsClosedAfterGoAway(String setting) {
        try (Http3Gateway h3 = new Http3Gateway().listener(setting);
                Http3Client client = h3.client()) {
            assertThat(client.closeCode()).isEqualTo(Http3ErrorCode.H3_NO_ERROR.code());
            assertThat(client.goAways()).endsWith(0L);
            Await.until(
                    () -> "it is no longer counted",
                    () -> h3.gateway.connections() == 0
                            && h3.gateway.plane().resources().sockets() == 0);
        }
    }

    @ParameterizedTest
    @CsvSource({"connections, CONNECTIONS", "connections-per-address, CONNECTIONS_PER_ADDRESS"})
    void sharesConnectionLimitsWithTcpAndCountsOnlyProvenAddresses(String limit, ConnectionRefusal refusal)
            throws IOException {
        try (Http3Gateway h3 = new Http3Gateway().listener("limits: { " + limit + ": 2 }");
                WireClient tcp = h3.tcpClient();
                UdpRelay relay = new UdpRelay(h3.address(), 0, 0)) {
            assertThat(tcp.get("/").status()).isEqualTo(200);
            try (Http3Client second = Http3Gateway.client(relay.address())) {
                assertThat(second.get("/").status()).isEqualTo(200);
                assertThat(relay.retries).hasPositiveValue();
                assertThatThrownBy(h3::client).isInstanceOf(java.util.concurrent.CompletionException.class);
                assertThat(h3.gateway.refusals()).containsOnly(refusal);
            }
            Await.until(() -> "it has left", () -> h3.gateway.connections() == 1);
            h3.client().close();
        }
    }

    @Test
    void unfinishedHandshakesTurnOnRetryAndTimeOut() throws IOException {
        try (Http3Gateway h3 = new Http3Gateway().listener("timeouts: { head: 2m }");
                DatagramSocket silent = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0))) {
            try (UdpRelay relay = new UdpRelay(h3.address(), 0, 0)) {
                Http3Gateway.client(relay.address()).close();
                assertThat(relay.retries).hasValue(0);
                // The relay must still pass on the close.
                Await.until(() -> "it has left", () -> h3.gateway.connections() == 0);
            }

            h3.listener("timeouts: { head: 200ms }");
            sendOnlyInitial(silent, h3.address());
            Await.until(() -> "the timeout", () -> h3.gateway.handshakes().contains(TlsHandshakeOutcome.GONE));
            h3.listener("timeouts: { head: 2m }");

            for (int i = 1; i <= QuicSocket.MAX_UNPROVEN_HANDSHAKES + 8; i++) {
                sendOnlyInitial(silent, h3.address());
                // The socket drops packets if they come faster than the loop reads them.
                int begun = Math.min(i, QuicSocket.MAX_UNPROVEN_HANDSHAKES);
                Await.until(() -> begun + " handshakes", () -> h3.gateway.connections() == begun);
            }

            try (UdpRelay relay = new UdpRelay(h3.address(), 0, 0);
                    Http3Client client = Http3Gateway.client(relay.address())) {
                assertThat(client.get("/").status()).isEqualTo(200);
                assertThat(relay.retries).hasPositiveValue();
                assertThat(h3.gateway.connections()).isEqualTo(QuicSocket.MAX_UNPROVEN_HANDSHAKES + 1);
            }
        }
    }

    /** Sends the first packet of a new client from a socket that never replies. */
    private static void sendOnlyInitial(DatagramSocket silent, InetSocketAddress gateway) throws IOException {
        byte[] initial = Http3Client.initialPacket(Http3Client.trusting(Http3Gateway.CA, null));
        silent.send(new java.net.DatagramPacket(initial, initial.length, gateway));
    }

    @Test
    void ignoresGarbageAndNeverRepliesToASmallInitial() throws IOException {
        Random random = new Random(Long.getLong("weir.seed", 1));
        try (Logged logged = Logged.of("io");
                Http3Gateway h3 = new Http3Gateway().listener("limits: { connections: 10 }");
                Http3Client client = h3.client();
                DatagramSocket noisy = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0));
                java.nio.channels.DatagramChannel small =
                        java.nio.channels.DatagramChannel.open().connect(h3.address())) {
            byte[] initial = Http3Client.initialPacket(Http3Client.trusting(Http3Gateway.CA, null));
            small.write(ByteBuffer.wrap(initial, 0, 1199));
            for (int i = 0; i < 400; i++) {
                if (i == 200) {
                    h3.gateway.change(h3.document().toString());
                } // no more Retry
                byte[] packet = initial.clone();
                packet[random.nextInt(48)] = (byte) random.nextInt();
                packet[100] ^= 1;
                noisy.send(new java.net.DatagramPacket(
                        packet, i % 4 == 0 ? random.nextInt(40) : packet.length, h3.address()));
            }

            assertThat(client.get("/").status()).isEqualTo(200);
            small.configureBlocking(false);
            assertThat(small.read(ByteBuffer.allocate(1))).isZero();
            assertThat(logged.lines()).isEmpty();
        }
    }

    @Test
    void aRetryTokenIsValidUnchangedForOneAddressAndAShortTime() {
        AtomicLong now = new AtomicLong(5);
        RetryTokens tokens = new RetryTokens(RetryTokens.newKey(), now::get, () -> true);
        InetSocketAddress client = new InetSocketAddress("127.0.0.1", 1000);
        ByteBuf token = Unpooled.buffer();
        tokens.writeToken(token, Unpooled.copyLong(42), client);

        assertThat(token.getLong(tokens.validateToken(token, client))).isEqualTo(42);
        assertThat(tokens.validateToken(token, new InetSocketAddress("127.0.0.2", 1000)))
                .isNegative();
        assertThat(tokens.validateToken(token, new InetSocketAddress("127.0.0.1", 1001)))
                .isNegative();
        assertThat(new RetryTokens(RetryTokens.newKey(), now::get, () -> true).validateToken(token, client))
                .isNegative();
        for (int i = 0; i < token.readableBytes(); i++) {
            assertThat(tokens.validateToken(token.copy().setByte(i, token.getByte(i) ^ 1), client))
                    .isNegative();
            assertThat(tokens.validateToken(token.slice(0, i), client)).isNegative();
        }
        now.addAndGet(RetryTokens.VALID_NANOS + 1);
        assertThat(tokens.validateToken(token, client)).isNegative();
    }

    /** The requests end with their last bytes, because the library can miss an end that comes alone and is repeated. */
    @Test
    void survivesLossAndReordering() throws IOException {
        try (Http3Gateway h3 = new Http3Gateway().listener("timeouts: { head: 60s }");
                UdpRelay relay = new UdpRelay(h3.address(), Long.getLong("weir.seed", 1), 0.05);
                Http3Client client = Http3Gateway.client(relay.address())) {
            assertEchoes(client, BODY);

            assertThat(relay.dropped).hasValueGreaterThan(20);
            assertThat(relay.reordered).hasValueGreaterThan(20);
        }
    }

    /** Without {@code QuicInternals.sendOverdue}, about one of a hundred connections falls silent for good. */
    @Test
    void goesOnSendingWhenTheTimerForLostPacketsIsOverdue() throws InterruptedException, ExecutionException {
        ExecutorService clients = Executors.newFixedThreadPool(16);
        try (Http3Gateway h3 = new Http3Gateway().listener("timeouts: { head: 60s }")) {
            List<Callable<Integer>> connections = IntStream.range(0, 200)
                    .<Callable<Integer>>mapToObj(number -> () -> {
                        try (UdpRelay relay = new UdpRelay(h3.address(), number % 2 == 0 ? 1 : number, 0.05);
                                Http3Client client = Http3Gateway.client(relay.address())) {
                            assertEchoes(client, BODY.substring(0, 15_000));
                            return relay.dropped.get();
                        }
                    })
                    .toList();

            int dropped = 0;
            for (Future<Integer> connection : clients.invokeAll(connections)) {
                dropped += connection.get();
            }
            assertThat(dropped).isGreaterThan(500);
        } finally {
            clients.shutdownNow();
        }
    }

    private static void assertEchoes(Http3Client client, String body) {
        List<Request> all = IntStream.range(0, 6)
                .mapToObj(i -> client.request("POST", "/").end(i + body))
                .toList();
        for (int i = 0; i < all.size(); i++) {
            WireMessage response = all.get(i).response();
            assertThat(response.status()).isEqualTo(200);
            assertThat(response.body()).isEqualTo(i + body);
        }
    }

    /**
     * Each new port reaches the socket of the other loop with a chance of one half. The client gets no packet after the change,
     * because the QUIC library can lose a connection if the reply to its path challenge is late. The test with ngtcp2 has a
     * response after a change.
     */
    @EveryTransport
    void receivesTheRestOfARequestFromANewAddress(Transport transport) throws IOException {
        try (Http3Gateway h3 = new Http3Gateway(transport, echo())) {
            for (int i = 0; i < 10; i++) {
                String target = "/moving/" + i;
                try (UdpRelay relay = new UdpRelay(h3.address(), 0, 0);
                        Http3Client client = Http3Gateway.client(relay.address())) {
                    Request request = client.request("POST", target).data("before");
                    assertThat(client.get("/").status()).isEqualTo(200);

                    relay.rebindOneWay("127.0.0." + (2 + i));
                    request.data(" after").end();

                    Await.until(() -> "a packet for the new address", relay::isReached);
                    Await.until(
                            () -> "the whole request",
                            () -> h3.backend.requests().stream()
                                    .anyMatch(one -> one.target().equals(target)
                                            && one.body().equals("before after")));
                }
            }
            assertThat(h3.backend.requests())
                    .allSatisfy(one -> assertThat(one.values("x-forwarded-for")).containsExactly("127.0.0.1"));
            assertThat(h3.gateway.handshakes()).hasSize(10);
        }
    }

    @Test
    void spreadsConnectionsOverTheLoops() {
        try (Http3Gateway h3 = new Http3Gateway(Transport.AUTO, echo())) {
            Set<Thread> loops = ConcurrentHashMap.newKeySet();
            h3.gateway.observe(_ -> loops.add(Thread.currentThread()));

            Await.until(() -> "both loops", () -> {
                try (Http3Client client = h3.client()) {
                    return client.get("/").status() == 200 && loops.size() == 2;
                }
            });
        }
    }

    /** ngtcp2 moves to a new address with a new connection id, and sends early data with its second connection. */
    @Test
    @Tag("process")
    void servesNgtcp2WithMigrationKeyUpdateAndNoEarlyData(@TempDir Path folder) throws Exception {
        try (Http3Gateway h3 = new Http3Gateway(Transport.AUTO, echo())) {
            Files.writeString(folder.resolve("upload"), BODY);

            ngtcp2(
                    h3,
                    folder,
                    "-q",
                    "-mPOST",
                    "--data=upload",
                    "--download=.",
                    "--change-local-addr=100ms",
                    "--key-update=200ms",
                    "--delay-stream=300ms");
            String second = ngtcp2(h3, folder, "--no-quic-dump", "--no-http-dump");

            assertThat(folder.resolve("echo")).hasContent(BODY);
            assertThat(second).contains("[:status: 200]", "Early data was rejected by server");
            assertThat(h3.gateway.handshakes()).containsExactly(TlsHandshakeOutcome.FULL, TlsHandshakeOutcome.RESUMED);
        }
    }

    @Test
    @Tag("process")
    void offersItsVersionToAClientThatStartsWithAnother(@TempDir Path folder) throws Exception {
        try (Http3Gateway h3 = new Http3Gateway(Transport.AUTO, echo())) {
            assertThat(ngtcp2(h3, folder, "--no-quic-dump", "-vv2draft", "--preferred-versions=v2draft,v1"))
                    .contains("[:status: 200]");
        }
    }

    private static String ngtcp2(Http3Gateway h3, Path folder, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "gtlsclient",
                "--exit-on-all-streams-close",
                "--session-file=session",
                "--tp-file=parameters",
                "--handshake-timeout=90s"));
        command.addAll(List.of(options));
        command.addAll(List.of("127.0.0.1", "" + h3.address().getPort(), "https://example.com/echo"));
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
