package io.weir.node.dataplane.http2;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Picks a connection's next stream among those with data and window. Higher urgency goes first (RFC 9218 §10). Within
 * one urgency, incremental streams rotate frame by frame, alternating with the current non-incremental one.
 */
final class SendingOrder {
    static final int URGENCIES = 8;

    /** Queues by urgency, for incremental and non-incremental streams. */
    private final ArrayDeque<OutStream>[] turns = lines();

    private final ArrayDeque<OutStream>[] whole = lines();
    private boolean wholeWasLast;

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static ArrayDeque<OutStream>[] lines() {
        ArrayDeque<OutStream>[] lines = new ArrayDeque[URGENCIES];
        for (int i = 0; i < URGENCIES; i++) {
            lines[i] = new ArrayDeque<>(0);
        }
        return lines;
    }

    private ArrayDeque<OutStream> line(OutStream stream) {
        return (stream.takesTurns ? turns : whole)[stream.urgency];
    }

    /** Enqueues the stream if it can send. */
    void add(OutStream stream) {
        if (!stream.inLine && stream.canSend()) {
            stream.inLine = true;
            line(stream).addLast(stream);
        }
    }

    /** Requeues a stream after a frame. A non-incremental one keeps its place. */
    void addAgain(OutStream stream) {
        if (!stream.takesTurns && !stream.inLine && stream.canSend()) {
            stream.inLine = true;
            line(stream).addFirst(stream);
        } else {
            add(stream);
        }
    }

    /** Changes the priority, including that of queued data. */
    void prioritise(OutStream stream, int urgency, boolean takesTurns) {
        if (stream.inLine) {
            line(stream).remove(stream);
        }
        stream.urgency = urgency;
        stream.takesTurns = takesTurns;
        if (stream.inLine) {
            line(stream).addLast(stream);
        }
    }

    /** Alternates between incremental and non-incremental streams, so that neither starves. */
    @Nullable
    OutStream next(int urgency) {
        boolean fromWhole = turns[urgency].isEmpty() || !wholeWasLast && !whole[urgency].isEmpty();
        wholeWasLast = fromWhole;
        OutStream next = (fromWhole ? whole : turns)[urgency].pollFirst();
        if (next != null) {
            next.inLine = false;
        }
        return next;
    }
}
