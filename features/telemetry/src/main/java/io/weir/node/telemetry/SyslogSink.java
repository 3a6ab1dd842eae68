package io.weir.node.telemetry;

import io.weir.config.formation.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** Sends each line as a syslog message (RFC 5424): in a datagram, or over TCP with its length or a line feed (RFC 6587 §3.4). */
final class SyslogSink implements LineWriter.LineSink {
    /** Facility local7, as nginx has it; severity informational. */
    private static final String PRIORITY = "<190>1 ";

    private static final int CONNECT_MILLIS = 2_000;

    private final NodeSettings.Target.Syslog target;
    private final InstantSource clock;
    private final String origin = " " + hostName() + " weir - access - ";
    private @Nullable WritableByteChannel open;

    SyslogSink(NodeSettings.Target.Syslog target, InstantSource clock) {
        this.clock = clock;
        this.target = target;
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "-";
        }
    }

    @Override
    public void write(ByteBuffer lines) throws IOException {
        byte[] header = (PRIORITY + clock.instant().truncatedTo(ChronoUnit.MILLIS) + origin)
                .getBytes(StandardCharsets.US_ASCII);
        try {
            WritableByteChannel channel = open == null ? connect() : open;
            for (int at = lines.position(); at < lines.limit(); at++) {
                if (lines.get(at) == '\n') {
                    int length = at - lines.position() + (target.tcp() && !target.framed() ? 1 : 0);
                    byte[] count =
                            (target.framed() ? header.length + length + " " : "").getBytes(StandardCharsets.US_ASCII);
                    channel.write(ByteBuffer.allocate(count.length + header.length + length)
                            .put(count)
                            .put(header)
                            .put(lines.slice(lines.position(), length))
                            .flip());
                    lines.position(at + 1);
                }
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private WritableByteChannel connect() throws IOException {
        InetSocketAddress server = new InetSocketAddress(
                InetAddress.getByName(target.server().host()), target.server().port());
        if (target.tcp()) {
            SocketChannel stream = SocketChannel.open();
            open = stream;
            stream.socket().connect(server, CONNECT_MILLIS);
            return stream;
        }
        DatagramChannel datagrams = DatagramChannel.open();
        open = datagrams;
        return datagrams.connect(server);
    }

    @Override
    public String name() {
        return "syslog at " + target.server();
    }

    @Override
    public void close() throws IOException {
        WritableByteChannel channel = open;
        open = null;
        if (channel != null) {
            channel.close();
        }
    }
}
