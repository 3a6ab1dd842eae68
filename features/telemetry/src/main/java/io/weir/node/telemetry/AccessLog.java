package io.weir.node.telemetry;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.EnumNames;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.TcpRecord;
import io.weir.node.state.TcpRecord.TcpCloseReason;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.support.PeriodicWork;
import io.weir.node.telemetry.JsonLine.AddressFormatter;
import io.weir.node.telemetry.JsonLine.TimestampFormatter;
import io.weir.node.telemetry.LineWriter.LineRing;
import io.weir.node.telemetry.LineWriter.LineSink;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** A node's access log: loops format lines into ring buffers, and one thread writes them. Costs nothing when disabled. */
final class AccessLog {
    private static final long CLOSE_MILLIS = 2_000;

    private final @Nullable LineWriter writer;

    private final NodeSettings.AccessLog settings;
    private final InstantSource clock;

    private AccessLog(@Nullable LineWriter writer, NodeSettings.AccessLog settings, InstantSource clock) {
        // Reports mistakes before the node joins. The default has none, and a node without a log need not load the
        // formatter.
        if (!settings.format().equals("json") || !settings.fields().isEmpty()) {
            var _ = new AccessLogFormatter(settings.format(), settings.fields());
        }
        this.settings = settings;
        this.writer = writer;
        this.clock = clock;
    }

    /** Starts the writer. The file is opened on the first line and reopened after failures. */
    static AccessLog start(NodeSettings.AccessLog settings, InstantSource clock, PeriodicWork timers) {
        if (settings.to() instanceof NodeSettings.Target.Syslog syslog) {
            return to(new SyslogSink(syslog, clock), settings, clock, timers);
        }
        if (settings.to() instanceof NodeSettings.Target.File file) {
            if (file.path().equals(Path.of("/dev/stdout"))) {
                // It cannot be opened by its name if it is a socket, as under systemd, or a pipe of another user.
                return to(new StandardOutput(), settings, clock, timers);
            }
            return to(
                    new RotatingFile(file.path(), settings.rotateBytes(), settings.keep(), FileChannel::write),
                    settings,
                    clock,
                    timers);
        }
        return settings.to() instanceof NodeSettings.Target.Stdout
                ? to(new StandardOutput(), settings, clock, timers)
                : new AccessLog(null, settings, clock);
    }

    static AccessLog to(LineSink sink, NodeSettings.AccessLog settings, InstantSource clock, PeriodicWork timers) {
        LineWriter writer = new LineWriter(sink, timers.of("access-log"));
        AccessLog log = new AccessLog(writer, settings, clock);
        writer.start();
        return log;
    }

    /** Another log with the same settings, whose lines go nowhere. */
    AccessLog discarding() {
        return writer == null ? this : to(new Discard(), settings, clock, new PeriodicWork());
    }

    void reopen() {
        if (writer != null) {
            writer.reopen();
        }
    }

    /** A logger for one loop, or null if the log is disabled. */
    @Nullable
    ForLoop forLoop() {
        return writer == null ? null : new ForLoop(writer.newRing(), settings, clock);
    }

    /** Lines lost since the start. */
    long dropped() {
        return writer == null ? 0 : writer.dropped();
    }

    /** Flushes pending lines, waiting at most 2 s. */
    void close() {
        if (writer != null) {
            writer.close(CLOSE_MILLIS);
        }
    }

    /** One loop's logger; confined to that loop. */
    static final class ForLoop {
        private final AccessLogFormatter line;
        private final NodeSettings.LogFilter filter;
        private final BitSet statuses = new BitSet();
        private final long slowNanos;
        private final TcpLine tcpLine = new TcpLine(new JsonLine());
        private final LineRing ring;
        private final InstantSource clock;

        private ForLoop(LineRing ring, NodeSettings.AccessLog settings, InstantSource clock) {
            this.ring = ring;
            this.clock = clock;
            line = new AccessLogFormatter(settings.format(), settings.fields());
            filter = settings.filter();
            filter.statuses().forEach(statuses::set);
            slowNanos = filter.slowerThan().toNanos();
        }

        private boolean isLogged(ExchangeRecord exchange) {
            String route = exchange.route == null ? "" : exchange.route.name();
            Double ownShare = filter.sampleByRoute().get(route);
            double share = ownShare == null ? filter.sample() : ownShare;
            boolean slow = slowNanos > 0 && exchange.endNanos - exchange.startNanos > slowNanos;
            return (statuses.isEmpty() && slowNanos == 0 || slow || statuses.get(exchange.status))
                    && (filter.routes().isEmpty() || filter.routes().contains(route))
                    && !filter.excludedRoutes().contains(route)
                    && (share >= 1 || ThreadLocalRandom.current().nextDouble() < share);
        }

        void log(ExchangeRecord exchange) {
            if (!isLogged(exchange)) {
                return;
            }
            JsonLine json = line.of(exchange, clock.millis());
            ring.offer(json.bytes(), json.length());
        }

        void log(TcpRecord record) {
            JsonLine json = tcpLine.of(record, clock.millis());
            ring.offer(json.bytes(), json.length());
        }
    }

    private static final class Discard implements LineSink {
        @Override
        public void write(ByteBuffer lines) {
            lines.position(lines.limit());
        }

        @Override
        public String name() {
            return "the warm-up";
        }

        @Override
        public void close() {}
    }

    /** Writes to standard output, bypassing {@link System#out} and its lock. */
    private static final class StandardOutput implements LineSink {
        @SuppressWarnings("resource") // standard output stays open
        private final FileChannel out = new FileOutputStream(FileDescriptor.out).getChannel();

        @Override
        public void write(ByteBuffer lines) throws IOException {
            PipeWrites.write(lines, out, FileChannel::write);
        }

        @Override
        public String name() {
            return "standard output";
        }

        @Override
        public void close() {}
    }

    /** Formats a TCP connection as an access log line (fields: docs/reference/access-log.md). One per loop. */
    static final class TcpLine {
        private static final byte[] TIME = "\"time\":".getBytes(StandardCharsets.US_ASCII);
        private static final byte[] LISTENER = further("listener");
        private static final byte[] CLIENT = further("client");
        private static final byte[] TLS_NAME = further("tlsName");
        private static final byte[] UPSTREAM = further("upstream");
        private static final byte[] ENDPOINT = further("endpoint");
        private static final byte[] END = further("end");
        private static final byte[] DURATION = further("durationMicros");
        private static final byte[] UPSTREAM_TIME = further("upstreamMicros");
        private static final byte[] BYTES_IN = further("bytesIn");
        private static final byte[] BYTES_OUT = further("bytesOut");
        private static final byte[] RETRIES = further("retries");

        private final JsonLine line;
        private final TimestampFormatter time = new TimestampFormatter();
        private final Map<TcpCloseReason, String> words = new EnumMap<>(TcpCloseReason.class);

        TcpLine(JsonLine line) {
            this.line = line;
            for (TcpCloseReason end : TcpCloseReason.values()) {
                words.put(end, EnumNames.of(end));
            }
        }

        private static byte[] further(String name) {
            return (",\"" + name + "\":").getBytes(StandardCharsets.US_ASCII);
        }

        /** @param epochMillis when the connection ended */
        JsonLine of(TcpRecord record, long epochMillis) {
            line.begin();
            line.name(TIME);
            time.write(epochMillis, line);
            text(LISTENER, record.listener());
            line.name(CLIENT);
            AddressFormatter.write(record.clientAddress(), line);
            if (!record.serverName().isEmpty()) {
                text(TLS_NAME, record.serverName());
            }
            UpstreamPlan upstream = record.upstream();
            if (upstream != null) {
                text(UPSTREAM, upstream.name());
            }
            EndpointPlan endpoint = record.endpoint();
            if (endpoint != null) {
                text(ENDPOINT, endpoint.id());
            }
            text(END, words.getOrDefault(record.end(), ""));
            number(DURATION, (record.endNanos() - record.startNanos()) / 1000);
            if (record.connectedNanos() != 0) {
                number(UPSTREAM_TIME, (record.connectedNanos() - record.startNanos()) / 1000);
            }
            number(BYTES_IN, record.bytesIn());
            number(BYTES_OUT, record.bytesOut());
            number(RETRIES, record.retries());
            line.end();
            return line;
        }

        private void text(byte[] name, String value) {
            line.name(name);
            line.text(value);
        }

        private void number(byte[] name, long value) {
            line.name(name);
            line.number(value);
        }
    }
}
