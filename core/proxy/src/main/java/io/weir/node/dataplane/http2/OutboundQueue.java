package io.weir.node.dataplane.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.weir.node.dataplane.fields.PriorityHeader;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.Pace;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** A stream's output queued behind a closed window or a busy connection. Confined to its loop. */
final class OutboundQueue {
    /** Parts up to this size are copied, so that they do not pin a larger buffer. */
    static final int MAX_COPY_BYTES = 16 * 1024;

    /** The high-water mark; writing resumes at half of it. */
    static final int MAX_WAITING = Pace.MIN_BYTES;

    /** The same for a stream that is to go before others, which needs its next bytes at hand. */
    private static final int MAX_PREFERRED_WAITING = Pace.FAST_BYTES;

    final Http2Stream stream;
    private final NetworkMemory memory;
    private final Runnable onRoom;
    private final ArrayDeque<ByteBuf> parts = new ArrayDeque<>(0);
    private @Nullable ByteBuf open;

    @Nullable
    Http2Headers trailers;

    int window;
    int waiting;
    int urgency = PriorityHeader.DEFAULT_URGENCY;
    /** Whether it is interleaved frame by frame, instead of sending all available data in one run. */
    boolean incremental = true;

    boolean ended;
    /** Whether it is in the {@link StreamScheduler}. */
    boolean scheduled;

    boolean full;
    long sent;

    /** @param onRoom called when the queue falls to the low-water mark */
    OutboundQueue(Http2Stream stream, NetworkMemory memory, int window, Runnable onRoom) {
        this.stream = stream;
        this.memory = memory;
        this.window = window;
        this.onRoom = onRoom;
    }

    long waiting() {
        return waiting;
    }

    boolean isEmpty() {
        return waiting == 0;
    }

    /** Ignores the connection window. */
    boolean canSend() {
        return window > 0 && !isEmpty();
    }

    boolean hasRoom() {
        boolean room = waiting < maxWaiting();
        full |= !room; // whoever has paused relies on the signal
        return room;
    }

    private int maxWaiting() {
        boolean preferred = !incremental || urgency < PriorityHeader.DEFAULT_URGENCY;
        return preferred && memory.hasRoom() ? MAX_PREFERRED_WAITING : MAX_WAITING;
    }

    void add(ByteBufAllocator allocator, ByteBuf in, int start, int length) {
        waiting += length;
        if (length > MAX_COPY_BYTES) {
            open = null;
            parts.addLast(in.retainedSlice(start, length));
            return;
        }
        ByteBuf to = open;
        if (to == null || to.writableBytes() < length) {
            to = allocator.buffer(Math.max(length, parts.isEmpty() ? length : MAX_WAITING));
            open = to;
            parts.addLast(to);
        }
        to.writeBytes(in, start, length);
    }

    /** Removes up to {@code max} bytes from the queue. */
    ByteBuf take(int max) {
        ByteBuf first = parts.getFirst();
        int count = Math.min(max, first.readableBytes());
        waiting -= count;
        sent += count;
        if (count < first.readableBytes()) {
            return first.readRetainedSlice(count);
        }
        parts.removeFirst();
        open = parts.isEmpty() ? null : open;
        return first;
    }

    /** Signals free space after a send. */
    void signalSpace() {
        if (full && waiting <= maxWaiting() / 2) {
            full = false;
            onRoom.run();
        }
    }

    void drop() {
        parts.forEach(ByteBuf::release);
        parts.clear();
        open = null;
        trailers = null;
        waiting = 0;
    }

    /**
     * Picks a connection's next stream among those with data and window. Higher urgency goes first (RFC 9218 §10). Within
     * one urgency, incremental streams rotate frame by frame, alternating with the current non-incremental one.
     */
    static final class StreamScheduler {
        static final int URGENCIES = 8;

        /** Queues by urgency, for incremental and non-incremental streams. */
        private final ArrayDeque<OutboundQueue>[] turns = lines();

        private final ArrayDeque<OutboundQueue>[] whole = lines();
        private final boolean[] wholeWasLast = new boolean[URGENCIES];

        @SuppressWarnings({"unchecked", "rawtypes"})
        private static ArrayDeque<OutboundQueue>[] lines() {
            ArrayDeque<OutboundQueue>[] lines = new ArrayDeque[URGENCIES];
            for (int i = 0; i < URGENCIES; i++) {
                lines[i] = new ArrayDeque<>(0);
            }
            return lines;
        }

        private ArrayDeque<OutboundQueue> line(OutboundQueue stream) {
            return (stream.incremental ? turns : whole)[stream.urgency];
        }

        /** Enqueues the stream if it can send. */
        void add(OutboundQueue stream) {
            if (!stream.scheduled && stream.canSend()) {
                stream.scheduled = true;
                line(stream).addLast(stream);
            }
        }

        /** Requeues a stream after a frame. A non-incremental one keeps its place. */
        void addAgain(OutboundQueue stream) {
            if (!stream.incremental && !stream.scheduled && stream.canSend()) {
                stream.scheduled = true;
                line(stream).addFirst(stream);
            } else {
                add(stream);
            }
        }

        /** Changes the priority, including that of queued data. */
        void prioritise(OutboundQueue stream, int urgency, boolean takesTurns) {
            if (stream.scheduled) {
                line(stream).remove(stream);
            }
            stream.urgency = urgency;
            stream.incremental = takesTurns;
            if (stream.scheduled) {
                line(stream).addLast(stream);
            }
        }

        /** Alternates between incremental and non-incremental streams, so that neither starves. */
        @Nullable
        OutboundQueue next(int urgency) {
            boolean fromWhole = turns[urgency].isEmpty() || !wholeWasLast[urgency] && !whole[urgency].isEmpty();
            OutboundQueue next = (fromWhole ? whole : turns)[urgency].pollFirst();
            if (next != null) {
                wholeWasLast[urgency] = fromWhole;
                next.scheduled = false;
            }
            return next;
        }
    }
}
