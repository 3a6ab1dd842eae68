package io.weir.node.telemetry;

import io.weir.config.formation.NodeSettings;
import io.weir.node.support.Daemons;
import io.weir.node.support.LogThrottle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each line as a syslog message (RFC 5424): in a datagram, or over TCP with its length or a line feed (RFC 6587 §3.4). Syslog has
 * no acknowledgements, so a server that has restarted or moved must be noticed before lines are sent to it.
 */
final class SyslogSink implements LineWriter.LineSink {
    private static final Logger LOG = LoggerFactory.getLogger(SyslogSink.class);

    /** Facility local7, as nginx has it; severity informational. */
    private static final String PRIORITY = "<190>1 ";

    private static final int CONNECT_MILLIS = 2_000;
    private static final long LOOK_UP_MILLIS = 5_000;

    private final NodeSettings.Target.Syslog target;
    private final InstantSource clock;
    private final String origin = " " + hostName() + " weir - access - ";
    private final Resolver resolver;
    private final Executor lookUps;
    private final ByteBuffer ignored = ByteBuffer.allocate(256);
    private final LogThrottle warnings = new LogThrottle();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicBoolean lookingUp = new AtomicBoolean();
    private @Nullable WritableByteChannel open;
    private @Nullable InetAddress connectedTo;
    private long lookedUpMillis;

    /** Those of the last look-up that succeeded. */
    private volatile List<InetAddress> addresses = List.of();

    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    SyslogSink(NodeSettings.Target.Syslog target, InstantSource clock) {
        this(target, clock, InetAddress::getAllByName, task -> Daemons.start("weir-syslog-dns", task));
    }

    /** @param lookUps repeats look-ups while a connection is open, so that a slow name server delays no line */
    SyslogSink(NodeSettings.Target.Syslog target, InstantSource clock, Resolver resolver, Executor lookUps) {
        this.clock = clock;
        this.target = target;
        this.resolver = resolver;
        this.lookUps = lookUps;
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException _) {
            return "-";
        }
    }

    @Override
    public void write(ByteBuffer lines) throws IOException {
        WritableByteChannel kept = open;
        if (kept != null) {
            lookUpIfDue();
            try {
                if (addresses.contains(connectedTo) && !isClosedByServer(kept)) {
                    send(lines, kept);
                    return;
                }
            } catch (PortUnreachableException _) {
                onRefusedDatagram();
            } catch (IOException e) {
                LOG.debug("access log: the connection to {} has failed, and is replaced", name(), e);
            }
            close();
        }
        try {
            send(lines, connect());
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** The error is about an earlier datagram. The server may be back by now. */
    private void onRefusedDatagram() {
        refused.incrementAndGet();
        if (warnings.tryAcquire()) {
            LOG.warn("access log: lines were lost (weir_access_log_dropped_total): {} was not listening", name());
        }
    }

    /** The first write to a connection that the server has closed would succeed, and its line would be lost. */
    private boolean isClosedByServer(WritableByteChannel channel) throws IOException {
        if (!(channel instanceof SocketChannel stream)) {
            return false;
        }
        stream.configureBlocking(false);
        int read = stream.read(ignored.clear());
        stream.configureBlocking(true);
        return read < 0;
    }

    private void send(ByteBuffer lines, WritableByteChannel channel) throws IOException {
        byte[] header = (PRIORITY + clock.instant().truncatedTo(ChronoUnit.MILLIS) + origin)
                .getBytes(StandardCharsets.US_ASCII);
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
    }

    private void lookUpIfDue() {
        long now = clock.millis();
        if (Math.abs(now - lookedUpMillis) < LOOK_UP_MILLIS || !lookingUp.compareAndSet(false, true)) {
            return;
        }
        lookedUpMillis = now;
        lookUps.execute(() -> {
            try {
                lookUp();
            } catch (UnknownHostException e) {
                LOG.debug("access log: {} keeps its address", name(), e);
            } finally {
                lookingUp.set(false);
            }
        });
    }

    private void lookUp() throws UnknownHostException {
        addresses = List.of(resolver.resolve(target.server().host()));
    }

    /** Tries each address of the name. */
    private WritableByteChannel connect() throws IOException {
        lookedUpMillis = clock.millis();
        lookUp();
        Iterator<InetAddress> untried = addresses.iterator();
        while (true) {
            try {
                return connect(untried.next());
            } catch (IOException e) {
                close();
                if (!untried.hasNext()) {
                    throw e;
                }
            }
        }
    }

    private WritableByteChannel connect(InetAddress address) throws IOException {
        connectedTo = address;
        InetSocketAddress server =
                new InetSocketAddress(address, target.server().port());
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
    public long dropped() {
        return refused.get();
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
