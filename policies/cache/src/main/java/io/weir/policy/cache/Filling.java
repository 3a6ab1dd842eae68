package io.weir.policy.cache;

import java.nio.ByteBuffer;

/** Accumulates the body of a response being stored. Confined to the exchange's loop. */
final class Filling {
    /** Larger bodies are kept off-heap, so that they can be sent without copying. */
    private static final int DIRECT = 16 * 1024;

    private final CacheStore store;
    private GrowingBody body = new GrowingBody(-1);
    private long reserved;
    private boolean active;

    Filling(CacheStore store) {
        this.store = store;
    }

    /**
     * Returns false if the body or the in-flight total is too large.
     *
     * @param told the declared length, or -1
     */
    boolean begin(long told) {
        active = told <= store.policy().maxEntryBytes() && reserve(Math.max(0, told));
        body = new GrowingBody(told);
        return active;
    }

    private boolean reserve(long bytes) {
        boolean there = store.reserve(bytes);
        reserved += there ? bytes : 0;
        return there;
    }

    boolean isActive() {
        return active;
    }

    /** The body for concurrent readers. If its length is known, memory for all of it is reserved. */
    GrowingBody growing() {
        return body;
    }

    /** Returns false and discards the body if it or the in-flight total grows too large. */
    boolean add(byte[] data) {
        if (!active) {
            return true;
        }
        long length = body.received() + data.length;
        if (length > store.policy().maxEntryBytes() || length > reserved && !reserve(length - reserved)) {
            end();
            return false;
        }
        body.add(data);
        return true;
    }

    /** The complete body in one buffer. */
    ByteBuffer body() {
        int length = (int) body.received();
        ByteBuffer whole = length > DIRECT ? ByteBuffer.allocateDirect(length) : ByteBuffer.allocate(length);
        body.copyTo(whole);
        body.complete(whole.flip());
        return whole;
    }

    /** The memory stays reserved until the last reader has finished. */
    void end() {
        long taken = reserved;
        reserved = 0;
        active = false;
        body.end();
        if (taken > 0) {
            body.whenUnread(() -> store.release(taken));
        }
        body = new GrowingBody(-1);
    }
}
