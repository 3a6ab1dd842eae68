package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.policy.api.support.HeapRoom;
import org.jspecify.annotations.Nullable;

/**
 * Buffers a whole request body for a filter, both decoded and as received; the latter is forwarded unchanged. One
 * exchange at a time; most never use it.
 */
final class BodyCollector {
    private static final byte[] NOTHING = new byte[0];

    /** Chunk overhead allowed for extensions and trailers, on top of two bytes per data byte. */
    private static final int FRAMING = 16 * 1024;

    /** The body is held twice: as received, and as one array once complete. */
    private static final int TIMES = 2;

    private int mostBytes;
    private long taken;
    private @Nullable Runnable then;
    private @Nullable ByteBuf wire;
    private @Nullable ByteBuf data;
    private byte @Nullable [] body;

    enum Progress {
        MORE,
        WHOLE,
        TOO_LARGE,
        NO_ROOM,
        MALFORMED
    }

    /** Whether the body is awaited. */
    boolean isActive() {
        return then != null;
    }

    /** The data, or null until complete. */
    byte @Nullable [] body() {
        return body;
    }

    /** The raw bytes, or null if none were collected. Ownership stays with this object. */
    @Nullable
    ByteBuf wire() {
        return wire;
    }

    /** Starts collecting; {@link #finish} returns {@code newThen}. */
    void begin(int most, Runnable newThen) {
        mostBytes = most;
        then = newThen;
    }

    /** The request has no body. */
    void nothing() {
        body = NOTHING;
    }

    /** Consumes the available bytes. */
    Progress read(ByteBuf in, BodyReader reader, ByteBufAllocator allocator) {
        ByteBuf all =
                wire == null ? allocator.heapBuffer(Math.min(mostBytes, Math.max(in.readableBytes(), 1024))) : wire;
        wire = all;
        ByteBuf plain = data;
        if (plain == null && reader.framing() == BodyReader.Framing.CHUNKED) {
            plain = allocator.heapBuffer(256);
            data = plain;
        }
        int start = in.readerIndex();
        reader.read(in, plain);
        int length = in.readerIndex() - start;
        if (reader.bad()) {
            return Progress.MALFORMED;
        }
        boolean padded = all.readableBytes() + (long) length > 3L * mostBytes + FRAMING;
        if (reader.data() > mostBytes || padded) {
            return Progress.TOO_LARGE;
        }
        if (!HeapRoom.COLLECTED_BODIES.take((long) TIMES * length)) {
            return Progress.NO_ROOM;
        }
        taken += (long) TIMES * length;
        all.writeBytes(in, start, length);
        return reader.ended() ? Progress.WHOLE : Progress.MORE;
    }

    /** Accounts for a replacement body of this size. The collected one is also retained. */
    void replaced(long bytes) {
        HeapRoom.COLLECTED_BODIES.add(bytes);
        taken += bytes;
    }

    /** Completes the body and returns the callback to run. */
    Runnable finish() {
        Runnable told = then;
        ByteBuf all = data == null ? wire : data;
        if (told == null || all == null) {
            throw new IllegalStateException("nothing was collected");
        }
        then = null;
        body = new byte[all.readableBytes()];
        all.getBytes(all.readerIndex(), body);
        if (data != null) {
            data.release();
            data = null;
        }
        return told;
    }

    /** Releases all buffers. */
    void clear() {
        then = null;
        body = null;
        HeapRoom.COLLECTED_BODIES.giveBack(taken);
        taken = 0;
        if (wire != null) {
            wire.release();
            wire = null;
        }
        if (data != null) {
            data.release();
            data = null;
        }
    }
}
