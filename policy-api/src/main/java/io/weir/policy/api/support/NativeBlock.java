package io.weir.policy.api.support;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/** Memory outside of the heap, which returns to the system when it is closed. Using its buffer afterwards throws. Thread-safe. */
public final class NativeBlock implements AutoCloseable {
    private static final AtomicLong TOTAL = new AtomicLong();

    private final Arena arena = Arena.ofShared();
    private final ByteBuffer buffer;

    /** @throws OutOfMemoryError if the system has no more */
    public NativeBlock(int bytes) {
        buffer = arena.allocate(bytes, Long.BYTES).asByteBuffer();
        TOTAL.addAndGet(bytes);
    }

    /** The bytes of all open blocks of this process. The JDK does not count them among its direct buffers. */
    public static long total() {
        return TOTAL.get();
    }

    public ByteBuffer buffer() {
        return buffer;
    }

    @Override
    public void close() {
        arena.close();
        TOTAL.addAndGet(-buffer.capacity());
    }
}
