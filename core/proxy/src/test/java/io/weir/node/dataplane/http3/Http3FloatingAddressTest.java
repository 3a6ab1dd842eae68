package io.weir.node.dataplane.http3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestGateway;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Loopback has all of 127/8 and prefers 127.0.0.1, like a machine with a floating address beside its own. */
@Tag("wire")
class Http3FloatingAddressTest {
    private static final String FLOATING = "127.0.0.100";

    /** RFC 5737. It is only bound, and gets no packets. */
    private static final String NOT_LOCAL = "192.0.2.1";

    private static final String REMEDY = "set the sysctl net.ipv4.ip_nonlocal_bind = 1";

    @EveryTransport
    void repliesFromEachFloatingAddress(Transport transport) throws IOException {
        try (TestGateway gateway = start(transport, FLOATING, "127.0.0.101", FLOATING)) {
            gateway.change(document("0.0.0.0"));

            for (String host : List.of(FLOATING, "127.0.0.101", "127.0.0.1")) {
                assertThat(sourceOfReply(at(host, gateway))).isEqualTo(host);
                try (Http3Client client = Http3Gateway.client(at(host, gateway))) {
                    assertThat(client.get("/").status()).isEqualTo(200);
                }
            }
            assertThat(sourceOfReply(at("127.0.0.102", gateway)))
                    .as("an address that the setting lacks")
                    .isEqualTo("127.0.0.1");
        }
    }

    /** About every second new address of a client leads to the other loop's socket. */
    @Test
    void aConnectionToAFloatingAddressFollowsItsClient() throws IOException {
        try (TestGateway gateway = start(Transport.AUTO, FLOATING)) {
            gateway.change(document("0.0.0.0"));

            for (int i = 0; i < 10; i++) {
                try (UdpRelay relay = new UdpRelay(at(FLOATING, gateway), 0, 0);
                        Http3Client client = Http3Gateway.client(relay.address())) {
                    assertThat(client.get("/").status()).isEqualTo(200);
                    relay.rebindOneWay("127.0.0." + (2 + i));
                    client.request("GET", "/").end();
                    Await.until(() -> "a packet for the new address", relay::isReached);
                }
            }
        }
    }

    @Test
    void aListenerOnOneAddressBindsNoOther() {
        try (TestGateway gateway = start(Transport.AUTO, NOT_LOCAL)) {
            gateway.change(document("127.0.0.1"));

            try (Http3Client client = Http3Gateway.client(gateway.address("public"))) {
                assertThat(client.get("/").status()).isEqualTo(200);
            }
        }
    }

    @Test
    void anAddressThatIsNotLocalNamesTheSysctl() throws IOException {
        assumeTrue(
                Files.readAllLines(Path.of("/proc/sys/net/ipv4/ip_nonlocal_bind"))
                        .equals(List.of("0")),
                "this machine binds any address");
        try (TestGateway gateway = start(Transport.AUTO, NOT_LOCAL)) {
            assertThatThrownBy(() -> gateway.change(document("0.0.0.0")))
                    .hasMessageContainingAll(
                            "h3 on UDP for weir.node.floating-addresses: cannot listen on " + NOT_LOCAL, REMEDY);
            assertThatThrownBy(() -> gateway.change(document(NOT_LOCAL)))
                    .hasMessageContainingAll("listener public: cannot listen on " + NOT_LOCAL, REMEDY);
        }
    }

    private static TestGateway start(Transport transport, String... floating) {
        return TestGateway.withFloatingAddresses(
                transport,
                Stream.of(floating)
                        .map(host -> new InetSocketAddress(host, 0).getAddress())
                        .toList(),
                new TestCertificates().put("example-com", Http3Gateway.CERTIFICATE),
                """
                weir: 1
                listeners: [{ name: first, address: "127.0.0.1:0" }]
                routes: [{ name: all, respond: { body: ok } }]
                """);
    }

    private static String document(String host) {
        return """
                weir: 1
                listeners:
                  - { name: public, address: "%s:0", tls: { certificates: [example-com], protocols: [h3, h2] } }
                certificates: [{ name: example-com, chain: "file:example.pem", key: "file:example.key" }]
                routes: [{ name: all, respond: { body: ok } }]
                """.formatted(host);
    }

    private static InetSocketAddress at(String host, TestGateway gateway) {
        return new InetSocketAddress(host, gateway.address("public").getPort());
    }

    /** An Initial packet of a reserved version gets a Version Negotiation packet (RFC 9000 §6.3). */
    private static String sourceOfReply(InetSocketAddress target) throws IOException {
        byte[] initial = new byte[1200];
        ByteBuffer.wrap(initial)
                .put((byte) 0xc0)
                .putInt(0x1a2a3a4a)
                .put((byte) 8)
                .putLong(1)
                .put((byte) 8)
                .putLong(2);
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            socket.setSoTimeout(Await.MILLIS);
            socket.send(new DatagramPacket(initial, initial.length, target));
            DatagramPacket reply = new DatagramPacket(new byte[1500], 1500);
            socket.receive(reply);
            return reply.getAddress().getHostAddress();
        }
    }
}
