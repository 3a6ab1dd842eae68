package io.weir.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.node.testkit.Ports;
import io.weir.policy.api.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Linux has all of 127.0.0.0/8, and delivers a packet on loopback within the call that sends it. */
@Tag("wire")
@EnabledOnOs(OS.LINUX)
class SyslogSinkTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private Instant now = Instant.EPOCH;
    private List<InetAddress> addresses = List.of(LOOPBACK);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noLineIsLostAfterTheServerHasClosedTheConnection(boolean reset) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 2, LOOPBACK);
                SyslogSink sink = sink("syslog+tcp", server.getLocalPort())) {
            server.setSoTimeout(Await.MILLIS);
            for (String line : List.of("first", "second", "third")) {
                write(sink, line);
                try (Socket connection = server.accept()) {
                    connection.setSoLinger(reset, 0);
                    assertThat(readLine(connection)).endsWith(line);
                }
            }
        }
    }

    @Test
    void aRefusedDatagramIsCountedAndTheNextOneArrives() throws Exception {
        try (DatagramSocket server = new DatagramSocket(Ports.lasting(1).getFirst(), LOOPBACK);
                SyslogSink sink = sink("syslog", server.getLocalPort())) {
            server.connect(server.getLocalSocketAddress()); // keeps the port, and refuses other senders
            write(sink, "lost");
            server.disconnect();
            write(sink, "next");
            assertThat(receive(server)).endsWith("next");
            assertThat(sink.dropped()).isOne();
        }
    }

    @Test
    void followsTheNameToItsAddressesAndOutlastsAFailedLookUp() throws Exception {
        InetAddress other = InetAddress.getByName("127.0.0.2");
        try (ServerSocket old = new ServerSocket(Ports.lasting(1).getFirst(), 2, LOOPBACK);
                ServerSocket moved = new ServerSocket(old.getLocalPort(), 2, other);
                SyslogSink sink = sink("syslog+tcp", old.getLocalPort())) {
            moved.setSoTimeout(Await.MILLIS);
            write(sink, "first");
            addresses = List.of();
            now = now.plusSeconds(5);
            write(sink, "second");
            addresses = List.of(InetAddress.getByName("127.0.0.3"), other);
            now = now.plusSeconds(5);
            write(sink, "third");
            try (Socket connection = moved.accept()) {
                assertThat(readLine(connection)).endsWith("third");
            }
        }
    }

    private SyslogSink sink(String scheme, int port) throws Exception {
        List<String> sets = List.of("weir.access-log.output=" + scheme + "://logs.test:" + port);
        NodeSettings settings =
                NodeSettingsReader.read(new NodeSettingsReader.SettingSources(Optional.empty(), sets, Map.of(), "box"));
        return new SyslogSink(
                (NodeSettings.Target.Syslog) settings.accessLog().to(), () -> now, this::resolve, Runnable::run);
    }

    private InetAddress[] resolve(String host) throws UnknownHostException {
        if (addresses.isEmpty()) {
            throw new UnknownHostException(host);
        }
        return addresses.toArray(InetAddress[]::new);
    }

    private static void write(SyslogSink sink, String line) throws IOException {
        sink.write(ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.US_ASCII)));
    }

    private static String readLine(Socket connection) throws IOException {
        connection.setSoTimeout(Await.MILLIS);
        return new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.US_ASCII))
                .readLine();
    }

    private static String receive(DatagramSocket server) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[500], 500);
        server.setSoTimeout(Await.MILLIS);
        server.receive(packet);
        return new String(packet.getData(), 0, packet.getLength(), StandardCharsets.US_ASCII);
    }
}
