package io.weir.node.dataplane.tcp;

import io.netty.buffer.ByteBuf;
import io.weir.node.state.TcpRecord.TcpCloseReason;
import io.weir.node.state.TrafficRecorder.TcpMeter;
import org.jspecify.annotations.Nullable;

/** Relays bytes between two sides, with backpressure and half-close. Confined to its loop. */
final class TcpRelay {
    private static final long LINGER_NANOS = 2_000_000_000L;

    private final TcpConnection connection;
    private final TcpSide client;
    private final TcpSide backend;
    private final TcpSummary summary;
    private final TcpMeter meter;
    private final long idleNanos;
    private @Nullable TcpSide last;
    private long unsentBefore = -1;

    TcpRelay(
            TcpConnection connection,
            TcpSide client,
            TcpSide backend,
            TcpSummary summary,
            TcpMeter meter,
            long idleNanos) {
        this.connection = connection;
        this.client = client;
        this.backend = backend;
        this.summary = summary;
        this.meter = meter;
        this.idleNanos = idleNanos;
    }

    /**
     * @param first client bytes already received; null if none
     * @param tlsEnded whether the client has ended TLS after them
     */
    void begin(@Nullable ByteBuf first, boolean tlsEnded) {
        client.relayBy(this);
        backend.relayBy(this);
        connection.setDeadline(System.nanoTime() + idleNanos);
        if (first != null) {
            onBytes(client, first);
            backend.flush();
        }
        if (tlsEnded) {
            onTlsEnded(client);
        } else if (client.inputEnded()) {
            backend.endOutput(client);
        } else if (backend.isWritable()) {
            client.setReading(true);
        }
    }

    /** Stops relaying. */
    void end() {
        client.relayBy(null);
        backend.relayBy(null);
    }

    private TcpSide other(TcpSide side) {
        return side == client ? backend : client;
    }

    void onBytes(TcpSide from, ByteBuf in) {
        if (last != null) {
            in.release(); // the other side is closed
            return;
        }
        int count = in.readableBytes();
        if (from == client) {
            summary.bytesIn += count;
            meter.in(count);
        } else {
            summary.bytesOut += count;
            meter.out(count);
        }
        TcpSide to = other(from);
        to.write(in);
        if (!to.isWritable()) {
            to.flush();
        }
        if (!to.isWritable()) {
            from.setReading(false);
        }
    }

    void onReadComplete(TcpSide side) {
        if (last == null) {
            unsentBefore = -1;
            connection.setDeadline(System.nanoTime() + idleNanos);
            other(side).flush();
        }
    }

    void onWritability(TcpSide side) {
        TcpSide from = other(side);
        if (last == null && side.isWritable() && !from.inputEnded()) {
            from.setReading(true);
        }
    }

    /** One side has half-closed; the other may keep sending. */
    void onInputEnded(TcpSide side) {
        if (last == null) {
            other(side).endOutput(side);
        } else if (side == last && side.outputEnded()) {
            connection.finish(TcpCloseReason.CLOSED);
        }
    }

    void onOutputEnded(TcpSide side) {
        if (side == last && !side.inputEnded()) {
            connection.setDeadline(System.nanoTime() + LINGER_NANOS);
        } else if (side == last || client.outputEnded() && backend.outputEnded()) {
            connection.finish(TcpCloseReason.CLOSED);
        }
    }

    /** TLS has no half-close, so further data for that side is lost. The other gets pending data, then EOF. */
    void onTlsEnded(TcpSide side) {
        if (last == null) {
            last = other(side);
            side.close();
            last.setReading(true);
            last.endOutput(side);
        } else {
            onInputEnded(side);
        }
    }

    void onGone(TcpSide side) {
        if (last == null) {
            connection.finish(connection.brokenBy(side));
        } else if (side == last) {
            connection.finish(side.outputEnded() ? TcpCloseReason.CLOSED : connection.brokenBy(side));
        }
    }

    /** Handles the idle timeout. A side with unsent data may still be reading, which raises no event. */
    void onIdle(long now) {
        if (last != null && last.outputEnded()) {
            connection.finish(TcpCloseReason.CLOSED);
            return;
        }
        long unsent = client.unsent() + backend.unsent();
        if (unsent == 0 || unsent == unsentBefore) {
            connection.finish(TcpCloseReason.IDLE);
        } else {
            unsentBefore = unsent;
            connection.setDeadline(now + idleNanos);
        }
    }
}
