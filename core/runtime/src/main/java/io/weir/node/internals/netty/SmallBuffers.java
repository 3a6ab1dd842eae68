package io.weir.node.internals.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledUnsafeDirectByteBuf;
import io.netty.util.internal.PlatformDependent;
import io.weir.node.internals.Library;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * One thread's stack of buffers for small messages, of which a request needs at least four. Netty's pool passes each through three
 * queues and hands out the one that was unused for longest. The top of a stack is still in the processor's cache.
 */
public final class SmallBuffers {
    public static final int BYTES = 2048;

    private static final boolean AVAILABLE = PlatformDependent.hasUnsafe() && works();

    private final ByteBufAllocator allocator;
    private final @Nullable Buffer[] spare;
    private int spareCount;
    private @Nullable Thread owner = Thread.currentThread();

    /** Taken and not put back. Only the owner writes it. It may wrap around, like {@link #freed}. */
    private final AtomicInteger taken = new AtomicInteger();

    /** Freed instead of put back, because they had grown or were released by another thread. */
    private final AtomicInteger freed = new AtomicInteger();

    private final AtomicLong grownBytes = new AtomicLong();

    /** @param max how many buffers may exist at once */
    public SmallBuffers(ByteBufAllocator allocator, int max) {
        this.allocator = allocator;
        this.spare = new Buffer[max];
    }

    /** If not, {@code max} must be 0. */
    public static boolean isAvailable() {
        return AVAILABLE;
    }

    private static boolean works() {
        Optional<String> problem = Library.NETTY.problem(SmallBuffers::tryReuse);
        problem.ifPresent(text -> LoggerFactory.getLogger(SmallBuffers.class)
                .warn("Small buffers come from Netty's pool, which takes more CPU: {}", text));
        return problem.isEmpty();
    }

    /** Netty does not promise that a released buffer can be used again. */
    private static void tryReuse() throws NoSuchMethodException {
        SmallBuffers buffers = new SmallBuffers(UnpooledByteBufAllocator.DEFAULT, 1);
        try {
            for (int use = 0; use < 2; use++) {
                ByteBuf buffer = buffers.take();
                if (buffer == null
                        || buffer.refCnt() != 1
                        || !buffer.writeByte(0).release()) {
                    throw new NoSuchMethodException("buffers that can be used again after their release");
                }
            }
        } finally {
            buffers.close();
        }
    }

    /** An empty buffer, or null if all are in use. Only for the owner. */
    public @Nullable ByteBuf take() {
        Buffer buffer;
        if (spareCount > 0) {
            buffer = pop();
            buffer.reuse();
        } else if (taken.getPlain() - freed.get() < spare.length) {
            buffer = new Buffer();
        } else {
            return null;
        }
        taken.setOpaque(taken.getPlain() + 1);
        return buffer;
    }

    /** The stack keeps no reference to a buffer in use, so that the leak detector can find it. */
    private Buffer pop() {
        Buffer top = Objects.requireNonNull(spare[--spareCount]);
        spare[spareCount] = null;
        return top;
    }

    /** Any thread. */
    public long usedBytes() {
        return (long) (taken.getOpaque() - freed.get()) * BYTES + grownBytes.get();
    }

    /** Frees the spare buffers, and the others when they are released. Only for the owner. */
    public void close() {
        owner = null;
        while (spareCount > 0) {
            pop().free();
        }
    }

    private final class Buffer extends UnpooledUnsafeDirectByteBuf {
        Buffer() {
            super(allocator, BYTES, Integer.MAX_VALUE);
        }

        void reuse() {
            resetRefCnt();
            clear().markReaderIndex().markWriterIndex();
        }

        @Override
        public ByteBuf capacity(int newCapacity) {
            int before = capacity();
            super.capacity(newCapacity);
            grownBytes.addAndGet(newCapacity - before);
            return this;
        }

        @Override
        protected void deallocate() {
            if (Thread.currentThread() == owner && capacity() == BYTES) {
                spare[spareCount++] = this;
                taken.setOpaque(taken.getPlain() - 1);
            } else {
                grownBytes.addAndGet(BYTES - capacity());
                freed.incrementAndGet();
                free();
            }
        }

        void free() {
            super.deallocate();
        }
    }
}
