package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.state.TcpRecord.TcpCloseReason;
import io.weir.node.state.TrafficRecorder.TlsHandshakeOutcome;
import io.weir.node.testkit.EndedTcp;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** TLS that goes through, ends here, or begins here, on connections that are passed on as bytes. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class TcpTlsTest {
    private static final TestCa CA = TestCa.root("tcp");

    @TempDir
    Path folder;

    private static TestBackend secure(String name) {
        return TestBackend.secure(
                CA.trusting(
                        CA.leaf(name).hosts("*." + name).addresses("127.0.0.1").issue()),
                connection -> {
                    connection.write(name + ":");
                    echo(connection);
                });
    }

    private static void echo(TestBackend.Connection connection) throws IOException {
        var in = connection.socket().getInputStream();
        byte[] part = new byte[16 * 1024];
        for (int count = in.read(part); count >= 0; count = in.read(part)) {
            connection.socket().getOutputStream().write(part, 0, count);
        }
    }

    private static String byName(TestBackend a, TestBackend b, String more) {
        return """
                weir: 1
                listeners:
                  - { name: public, address: "127.0.0.1:0", tcp: { sni: { "a.org": a, "*.b.org": b, "x.b.org": a }%s } }
                upstreams:
                  - { name: a, endpoints: ["%s"] }
                  - { name: b, endpoints: ["%s"] }
                """.formatted(more, a.address(), b.address());
    }

    private static WireClient secure(TestGateway gateway, String host) {
        return WireClient.secure(gateway.address("public"), CA.trusting(), host);
    }

    @EveryTransport
    void aNameLeadsToItsBackendWhichTheClientVerifies(Transport transport) throws IOException {
        String text = "0123456789".repeat(100_000);
        try (TestBackend a = secure("a.org");
                TestBackend b = secure("b.org");
                TestGateway gateway = TestGateway.start(transport, byName(a, b, ""));
                WireClient toA = secure(gateway, "a.org");
                WireClient toB = secure(gateway, "w.b.org")) {
            assertThat(toA.send("hello").bytes(11)).isEqualTo("a.org:hello");
            assertThat(toB.bytes(6)).isEqualTo("b.org:");
            Thread sending = new Thread(() -> toB.send(text), "sending");
            sending.start();
            assertThat(toB.bytes(text.length())).isEqualTo(text);
            toA.socket().close();
            Await.until(() -> "ended", () -> gateway.endedTcp().size() == 1);
            EndedTcp ended = gateway.endedTcp().getFirst();
            assertThat(ended.serverName()).isEqualTo("a.org");
            assertThat(ended.upstream()).isEqualTo("a");
            assertThat(gateway.handshakes()).as("none of its own").isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "a.org, a.org, an exact name",
        "A.ORG, a.org, case does not count",
        "w.b.org, b.org, a wildcard",
        "v.w.b.org, b.org, for more than one label",
        "x.b.org, a.org, the exact name before the wildcard",
        "b.org, a.org, a wildcard does not stand for nothing",
        "else.org, a.org, the others",
    })
    void theNameIsFound(String host, String backend, String reason) {
        try (TestBackend a = secure("a.org");
                TestBackend b = secure("b.org");
                TestGateway gateway = TestGateway.start(byName(a, b, ", to: a"));
                WireClient client = WireClient.secure(gateway.address("public"), CA.trusting(), host, wishes -> {
                    wishes.setEndpointIdentificationAlgorithm("");
                })) {
            assertThat(client.bytes(6)).as(reason).isEqualTo(backend + ":");
        }
    }

    @EveryTransport
    void whereNoNameFitsTheClientIsToldSo(Transport transport) {
        try (TestBackend a = secure("a.org");
                TestBackend b = secure("b.org");
                TestGateway gateway = TestGateway.start(transport, byName(a, b, ""))) {
            assertThatThrownBy(() -> secure(gateway, "c.org").close())
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("unrecognized_name");
            Await.until(() -> "ended", () -> gateway.endedTcp().size() == 1);
            assertThat(gateway.endedTcp().getFirst().end()).isEqualTo(TcpCloseReason.NO_UPSTREAM);
            assertThat(gateway.endedTcp().getFirst().serverName()).isEqualTo("c.org");
            assertThat(a.accepted() + b.accepted()).isZero();
        }
    }

    @Test
    void aHelloInPiecesIsReadToo() throws IOException {
        try (TestBackend a = TestBackend.playing(connection -> connection.write("got " + connection.skip(120)));
                TestBackend b = secure("b.org");
                TestGateway gateway = TestGateway.start(byName(a, b, ""));
                WireClient client = gateway.client()) {
            byte[] hello = hello("a.org");
            for (byte one : hello) {
                client.socket().getOutputStream().write(one);
            }
            assertThat(client.bytes(4 + String.valueOf(hello.length).length())).startsWith("got ");
        }
    }

    /** As short as a hello can be: TLS 1.2, one suite, the name. */
    private static byte[] hello(String name) {
        byte[] host = name.getBytes(java.nio.charset.StandardCharsets.US_ASCII);
        var out = java.nio.ByteBuffer.allocate(120);
        int extension = host.length + 9;
        int body = 2 + 32 + 1 + 4 + 2 + 2 + extension;
        out.put((byte) 22).putShort((short) 0x301).putShort((short) (body + 4));
        out.put((byte) 1)
                .put((byte) 0)
                .putShort((short) body)
                .putShort((short) 0x303)
                .put(new byte[32]);
        out.put((byte) 0)
                .putShort((short) 2)
                .putShort((short) 0xc02b)
                .put((byte) 1)
                .put((byte) 0);
        out.putShort((short) extension).putShort((short) 0).putShort((short) (host.length + 5));
        out.putShort((short) (host.length + 3))
                .put((byte) 0)
                .putShort((short) host.length)
                .put(host);
        // What follows is for the backend.
        while (out.hasRemaining()) {
            out.put((byte) 'x');
        }
        return out.array();
    }

    @ParameterizedTest
    @CsvSource({
        "'GET / HTTP/1.1\r\n\r\n', no TLS, and no upstream for that",
        "'\u0016\u0003\u0001\u0000\u0005\u0002\u0000\u0000\u0001\u0000', a record of TLS that is no hello",
    })
    void whatMakesNoSenseIsClosed(String start, String reason) {
        try (TestBackend a = secure("a.org");
                TestBackend b = secure("b.org");
                TestGateway gateway = TestGateway.start(byName(a, b, ""));
                WireClient client = gateway.client().send(start)) {
            Await.until(() -> "ended", () -> gateway.endedTcp().size() == 1);
            assertThat(gateway.endedTcp().getFirst().end())
                    .as(reason)
                    .isIn(TcpCloseReason.NO_UPSTREAM, TcpCloseReason.BAD_START);
            assertThat(client.socket().isConnected()).isTrue();
            assertThat(a.accepted() + b.accepted()).isZero();
        }
    }

    @Test
    void whoSaysNothingIsClosedInTime() {
        try (TestBackend a = secure("a.org");
                TestBackend b = secure("b.org");
                TestGateway gateway =
                        TestGateway.start(byName(a, b, "").replace("tcp: {", "timeouts: { head: 100ms }, tcp: {"));
                WireClient client = gateway.client().send("\u0016")) {
            assertThat(client.isAtItsEnd()).isTrue();
            Await.until(() -> "ended", () -> gateway.endedTcp().size() == 1);
            assertThat(gateway.endedTcp().getFirst().end()).isEqualTo(TcpCloseReason.BAD_START);
        }
    }

    private static String ending(TestBackend backend, String tcp) {
        return """
                weir: 1
                certificates:
                  - { name: own, chain: "file:own.pem", key: "file:own.key" }
                listeners:
                  - { name: public, address: "127.0.0.1:0", tls: { certificates: [own] }, tcp: { %s } }
                upstreams:
                  - { name: a, endpoints: ["%s"] }
                """.formatted(tcp, backend.address());
    }

    @EveryTransport
    void tlsCanEndHere(Transport transport) throws IOException {
        TestCertificates certificates =
                new TestCertificates().put("own", CA.leaf("a.org").issue());
        String text = "0123456789".repeat(100_000);
        try (TestBackend backend = TestBackend.playing(TcpTlsTest::echo);
                TestGateway gateway =
                        TestGateway.start(transport, 2, FakePorts.NO_LIMITS, certificates, ending(backend, "to: a"));
                WireClient client = WireClient.secure(gateway.address("public"), CA.trusting(), "a.org", wishes -> {
                    wishes.setApplicationProtocols(new String[] {"postgresql"});
                })) {
            Thread sending = new Thread(() -> client.send(text), "sending");
            sending.start();
            assertThat(client.bytes(text.length())).isEqualTo(text);
            client.socket().close();
            Await.until(() -> "ended", () -> gateway.endedTcp().size() == 1);
            assertThat(gateway.endedTcp().getFirst().end()).isEqualTo(TcpCloseReason.CLOSED);
            assertThat(gateway.endedTcp().getFirst().bytesIn())
                    .as("in plain text")
                    .isEqualTo(text.length());
            assertThat(gateway.handshakes()).containsExactly(TlsHandshakeOutcome.FULL);
        }
    }

    /** As a client of syslog does. The backend delays its own handshake until the client has left. */
    @EveryTransport
    void dataOfAClientThatEndsTlsBeforeTheBackendIsReachedIsDelivered(Transport transport) throws IOException {
        sendAndLeave(transport, true);
    }

    /** As Python's {@code SSLSocket.close} does. */
    @EveryTransport
    void dataOfAClientThatClosesWithoutCloseNotifyIsDelivered(Transport transport) throws IOException {
        sendAndLeave(transport, false);
    }

    private static void sendAndLeave(Transport transport, boolean closeNotify) throws IOException {
        TestCertificates certificates =
                new TestCertificates().put("own", CA.leaf("a.org").issue());
        CountDownLatch left = new CountDownLatch(1);
        CompletableFuture<String> received = new CompletableFuture<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    left.await();
                    try (Socket secured = CA.trusting(CA.leaf("a.org").issue())
                            .getSocketFactory()
                            .createSocket(connection.socket(), null, true)) {
                        received.complete(new String(secured.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
                    }
                });
                TestGateway gateway = TestGateway.start(
                        transport,
                        2,
                        FakePorts.NO_LIMITS,
                        certificates,
                        ending(backend, "to: a").replace("endpoints:", "tls: { verify: false }, endpoints:"));
                HeldSocket socket = new HeldSocket(gateway.address("public"));
                WireClient client = WireClient.secure(socket, CA.trusting(), "a.org")) {
            client.send("one line");
            if (closeNotify) {
                client.endOutput();
                socket.release();
            } else {
                socket.releaseWithFin();
            }
            assertThat(client.isAtItsEnd()).isTrue();
            left.countDown();

            Await.until(() -> "ended", () -> gateway.endedTcp().size() == 1);
            assertThat(gateway.endedTcp().getFirst().end()).isEqualTo(TcpCloseReason.CLOSED);
            assertThat(received.join()).isEqualTo("one line");
        }
    }

    @EveryTransport
    void dataOfABackendThatClosesWithoutCloseNotifyIsDelivered(Transport transport) throws IOException {
        TestCertificates certificates =
                new TestCertificates().put("own", CA.leaf("a.org").issue());
        String text = "0123456789".repeat(100_000);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    Socket secured = CA.trusting(CA.leaf("a.org").issue())
                            .getSocketFactory()
                            .createSocket(connection.socket(), null, false);
                    secured.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
                    connection.socket().shutdownOutput();
                    connection.socket().getInputStream().readAllBytes();
                });
                TestGateway gateway = TestGateway.start(
                        transport,
                        2,
                        FakePorts.NO_LIMITS,
                        certificates,
                        ending(backend, "to: a").replace("endpoints:", "tls: { verify: false }, endpoints:"));
                WireClient client = WireClient.secure(gateway.address("public"), CA.trusting(), "a.org")) {
            assertThat(client.bytes(text.length())).isEqualTo(text);
            assertThat(client.isAtItsEnd()).isTrue();
            client.socket().close();

            Await.until(() -> "ended", () -> gateway.endedTcp().size() == 1);
            assertThat(gateway.endedTcp().getFirst().end()).isEqualTo(TcpCloseReason.CLOSED);
        }
    }

    /** Sends what was written only before a read or on request, so that the end of a handshake arrives together with the data. */
    private static final class HeldSocket extends Socket {
        private final ByteArrayOutputStream held = new ByteArrayOutputStream();

        HeldSocket(InetSocketAddress address) throws IOException {
            super(address.getAddress(), address.getPort());
        }

        void release() throws IOException {
            held.writeTo(super.getOutputStream());
            held.reset();
        }

        void releaseWithFin() throws IOException {
            release();
            super.shutdownOutput();
        }

        @Override
        public OutputStream getOutputStream() {
            return held;
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return new FilterInputStream(super.getInputStream()) {
                @Override
                public int read(byte[] bytes, int start, int length) throws IOException {
                    release();
                    return super.read(bytes, start, length);
                }
            };
        }

        @Override
        public void shutdownOutput() {}
    }

    @EveryTransport
    void whereTlsEndsHereTheBackendsEndIsSaidInIt(Transport transport) throws IOException {
        TestCertificates certificates =
                new TestCertificates().put("own", CA.leaf("a.org").issue());
        try (TestBackend backend = TestBackend.playing(connection -> connection.write("all of it"));
                TestGateway gateway = TestGateway.start(
                        transport, 2, FakePorts.NO_LIMITS, certificates, ending(backend, "sni: { \"a.org\": a }"));
                WireClient client = secure(gateway, "a.org")) {
            assertThat(client.toTheEnd()).isEqualTo("all of it");
            client.socket().close();
            Await.until(() -> "ended", () -> gateway.endedTcp().size() == 1);
            assertThat(gateway.endedTcp().getFirst().serverName()).isEqualTo("a.org");
            assertThat(gateway.endedTcp().getFirst().end()).isEqualTo(TcpCloseReason.CLOSED);
        }
    }

    @ParameterizedTest
    @CsvSource({"valid, 7, 0, device-7", "none, 1, 1, ''", "forged, 1, 1, ''"})
    void theProxyHeaderNamesAVerifiedClientOnly(String kind, int flags, int verify, String name) throws IOException {
        Path trust = Files.writeString(folder.resolve("ca.pem"), CA.pem());
        TestCertificates certificates =
                new TestCertificates().put("own", CA.leaf("a.org").issue());
        TestCa issuer = kind.equals("valid") ? CA : TestCa.root("tcp");
        try (TestBackend backend = TestBackend.playing(connection -> {
                    DataInputStream in = new DataInputStream(connection.socket().getInputStream());
                    in.skipNBytes(14);
                    connection.write(HexFormat.of().formatHex(in.readNBytes(in.readUnsignedShort())));
                });
                TestGateway gateway = TestGateway.start(
                        Transport.AUTO,
                        1,
                        FakePorts.NO_LIMITS,
                        certificates,
                        ending(backend, "to: a")
                                .replace(
                                        "[own]",
                                        "[own], client: { trust: \"file:" + trust + "\", mode: optional-unverified }")
                                .replace("name: a,", "name: a, proxy-protocol: v2-tls,"));
                WireClient client = WireClient.secure(
                        gateway.address("public"),
                        CA.trusting(
                                kind.equals("none")
                                        ? null
                                        : issuer.leaf("device-7").client().issue()),
                        "a.org",
                        _ -> {})) {
            String texts = field(0x21, "TLSv1.3") + (name.isEmpty() ? "" : field(0x22, name));
            assertThat(client.toTheEnd())
                    .endsWith(field(2, "a.org")
                            + "20%04x%02x%08x".formatted(5 + texts.length() / 2, flags, verify)
                            + texts);
        }
    }

    /** Type, length and value, in hexadecimal. */
    private static String field(int type, String text) {
        return "%02x%04x".formatted(type, text.length())
                + HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }

    private String beginning(TestBackend backend) throws IOException {
        Files.writeString(folder.resolve("ca.pem"), CA.pem());
        return """
                weir: 1
                listeners:
                  - { name: public, address: "127.0.0.1:0", tcp: { to: a } }
                upstreams:
                  - { name: a, endpoints: ["%s"], tls: { trust: "file:%s" } }
                """.formatted(backend.address(), folder.resolve("ca.pem"));
    }

    @EveryTransport
    void tlsCanBeginHere(Transport transport) throws IOException {
        String text = "0123456789".repeat(100_000);
        try (TestBackend backend = secure("a.org");
                TestGateway gateway = TestGateway.start(transport, beginning(backend));
                WireClient client = gateway.client()) {
            Thread sending = new Thread(() -> client.send(text), "sending");
            sending.start();
            assertThat(client.bytes(6 + text.length())).isEqualTo("a.org:" + text);
            client.socket().shutdownOutput();
            assertThat(client.isAtItsEnd()).isTrue();
            Await.until(() -> "ended", () -> gateway.endedTcp().size() == 1);
            assertThat(gateway.endedTcp().getFirst().end()).isEqualTo(TcpCloseReason.CLOSED);
            assertThat(gateway.backendHandshakes()).containsExactly(TlsHandshakeOutcome.FULL);
        }
    }

    @Test
    void aBackendThatCannotBeTrustedIsNone() throws IOException {
        TestCa stranger = TestCa.root("nobody knows");
        try (TestBackend backend = TestBackend.secure(
                        stranger.trusting(
                                stranger.leaf("a.org").addresses("127.0.0.1").issue()),
                        "never");
                TestGateway gateway = TestGateway.start(beginning(backend));
                WireClient client = gateway.client()) {
            assertThat(client.isAtItsEnd()).isTrue();
            Await.until(() -> "ended", () -> gateway.endedTcp().size() == 1);
            assertThat(gateway.endedTcp().getFirst().end()).isEqualTo(TcpCloseReason.CONNECT_FAILED);
            assertThat(gateway.backendHandshakes()).containsExactly(TlsHandshakeOutcome.FAILED);
        }
    }
}
