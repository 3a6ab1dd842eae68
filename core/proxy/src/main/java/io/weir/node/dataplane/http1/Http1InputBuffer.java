package io.weir.node.dataplane.http1;

import io.netty.buffer.ByteBuf;
import io.weir.node.dataplane.exchange.Exchange;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.Pace;
import org.jspecify.annotations.Nullable;

/** Buffers a connection's unconsumed input and feeds it to successive exchanges. Stops reading when too much is buffered. */
final class Http1InputBuffer {
    private static final int MAX_WAITING = Pace.MIN_BYTES;
    private static final short CRLF = '\r' << 8 | '\n';

    private final Http1ClientConnection connection;
    private @Nullable ByteBuf pending;
    private boolean feeding;
    private boolean reading = true;

    Http1InputBuffer(Http1ClientConnection connection) {
        this.connection = connection;
    }

    /** Takes ownership of the buffer and returns all pending input. */
    ByteBuf add(ByteBuf in) {
        ByteBuf before = pending;
        ByteBuf all = before == null ? in : NetworkMemory.join(before, in);
        pending = all;
        return all;
    }

    boolean isEmpty() {
        return pending == null;
    }

    int waiting() {
        return pending == null ? 0 : pending.readableBytes();
    }

    /** Gives up ownership of the pending buffer. */
    void detach() {
        pending = null;
    }

    void drop() {
        if (pending != null) {
            pending.release();
            pending = null;
        }
    }

    /** Feeds exchanges until the bytes are used up or one has to wait. */
    void feed() {
        if (feeding) {
            return;
        }
        feeding = true;
        try {
            boolean more = true;
            while (more) {
                more = feedOnce();
            }
        } finally {
            feeding = false;
        }
        adjustReading();
        connection.abortIfIncomplete();
    }

    /** Whether there may be more to do. */
    @SuppressWarnings("ReferenceEquality") // identity is intended
    private boolean feedOnce() {
        ByteBuf in = pending;
        if (in == null || !connection.takesInput()) {
            return false;
        }
        // Some clients send CRLF after a body (RFC 9112 §2.2). It must not start the timeout of a head.
        if (in.readableBytes() == 2 && connection.isBetweenRequests() && in.getShort(in.readerIndex()) == CRLF) {
            drop();
            return false;
        }
        Exchange current = connection.currentExchange();
        int before = in.readableBytes();
        current.onBytes(in);
        // The exchange may have ended or been replaced, so only consumed bytes count.
        if (pending == in && !in.isReadable()) {
            drop();
            return false;
        }
        return pending != in || in.readableBytes() < before || !connection.isCurrent(current);
    }

    private void adjustReading() {
        boolean wanted = waiting() < (reading ? MAX_WAITING : MAX_WAITING / 2);
        if (wanted != reading && !connection.isClosing()) {
            reading = wanted;
            connection.setReading(wanted);
        }
    }
}
