package io.weir.node.dataplane.http1;

import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.TimerEntry;

/**
 * Limits the wait of a client that has ended its output. One that has left looks the same until it is sent something, and must not hold
 * a slot for as long as the backend takes. Confined to its loop.
 */
final class HalfClosedClient extends TimerEntry {
    private static final long MAX_SILENCE_NANOS = 5_000_000_000L;

    private final Http1ClientConnection connection;
    private final LoopContext loop;
    /** On the node's clock. */
    private long dueNanos;

    HalfClosedClient(Http1ClientConnection connection, LoopContext loop) {
        this.connection = connection;
        this.loop = loop;
        onResponse();
    }

    /** A part of the response is sent, which a client that has left would answer with a reset. */
    void onResponse() {
        dueNanos = loop.clock().nanos() + MAX_SILENCE_NANOS;
        loop.timer().set(this, loop.clock().nextCheck(dueNanos));
    }

    @Override
    protected void onDeadline(long nowNanos) {
        if (connection.isClosing()) {
            return;
        }
        if (!connection.channel().isWritable()) {
            onResponse(); // the client is still reading
        } else if (loop.clock().isMissed(loop.clock().nanos() - dueNanos)) {
            connection.abort();
        } else {
            loop.timer().set(this, loop.clock().nextCheck(dueNanos));
        }
    }
}
