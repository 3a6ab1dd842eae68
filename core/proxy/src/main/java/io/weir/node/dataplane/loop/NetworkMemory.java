package io.weir.node.dataplane.loop;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.node.internals.netty.SmallBuffers;
import io.weir.node.support.LogThrottle;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The network buffers of a node and their budget. The budget is kept by reading less and by rejecting new requests, never
 * by failing an allocation, which would cut off a response. Thread-safe.
 *
 * <p>The pooled allocator is used because it can tell the bytes in use from those that it only keeps for reuse.
 */
public class NetworkMemory extends PooledByteBufAllocator {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkMemory.class);
    private static final int MIB = 1 << 20;
    private static final int PAGE_BYTES = 8192;
    /** Chunks of 1 MiB. */
    private static final int CHUNK_ORDER = 7;

    private static final int MAX_ARENAS = 8;
    private static final int MAX_CACHED_BUFFERS = 64;
    private static final long SAMPLE_NANOS = 4_000_000;

    private final long limit;
    private final AtomicLong windows = new AtomicLong();
    private final AtomicLong external = new AtomicLong();
    private final AtomicLong sampledAt = new AtomicLong(System.nanoTime() - SAMPLE_NANOS);
    private final AtomicReference<Sample> newest = new AtomicReference<>(new Sample(sampledAt.get(), Level.PLENTY));
    private final LogThrottle warnings = new LogThrottle();
    private final int maxSmallBuffers;
    private final List<SmallBuffers> allSmall = new CopyOnWriteArrayList<>();
    private final FastThreadLocal<SmallBuffers> small = new FastThreadLocal<>() {
        @Override
        protected SmallBuffers initialValue() {
            SmallBuffers own = new SmallBuffers(NetworkMemory.this, maxSmallBuffers);
            allSmall.add(own);
            return own;
        }

        @Override
        protected void onRemoval(SmallBuffers own) {
            own.close();
            allSmall.remove(own);
        }
    };

    private record Sample(long nanos, Level level) {}

    /** How much of the budget is in use. */
    public enum Level {
        /** Below a quarter: buffers may be spent on speed and on retries. */
        PLENTY,
        NORMAL,
        /** From half: reads are small, and no large body is buffered whole. */
        SCARCE,
        /** From seven eighths: new requests are rejected. The rest is for those in progress. */
        EXHAUSTED;

        static Level of(long used, long limit) {
            if (used < limit / 2) {
                return used < limit / 4 ? PLENTY : NORMAL;
            }
            return used < limit - limit / 8 ? SCARCE : EXHAUSTED;
        }
    }

    /** @param limit the budget in bytes */
    public NetworkMemory(long limit, int loops) {
        super(
                true,
                0,
                Math.min(loops, MAX_ARENAS),
                PAGE_BYTES,
                CHUNK_ORDER,
                cachedBuffers(limit, loops),
                cachedBuffers(limit, loops) / 4,
                false);
        this.limit = limit;
        this.maxSmallBuffers = SmallBuffers.isAvailable() ? 4 * cachedBuffers(limit, loops) : 0;
    }

    @Override
    protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
        if (capacity <= SmallBuffers.BYTES
                && maxCapacity == Integer.MAX_VALUE
                && Thread.currentThread() instanceof FastThreadLocalThread) {
            ByteBuf buffer = small.get().take();
            if (buffer != null) {
                return toLeakAwareBuffer(buffer);
            }
        }
        return super.newDirectBuffer(capacity, maxCapacity);
    }

    /** For each size and loop. One buffer of every cached size is about 200 KiB. */
    private static int cachedBuffers(long limit, int loops) {
        return (int) Math.min(MAX_CACHED_BUFFERS, limit / MIB / loops);
    }

    public final long limit() {
        return limit;
    }

    /** Bytes in buffers that are in use. Visits the whole pool. */
    public final long used() {
        return pinnedDirectMemory()
                + allSmall.stream().mapToLong(SmallBuffers::usedBytes).sum()
                + external.get();
    }

    /** Counts bytes that the QUIC library may hold in its own memory; negative to take them back. */
    public final void countExternal(int change) {
        external.addAndGet(change);
    }

    /** Costs one counter read while the pool is small. Otherwise the level is at most 4 ms old. */
    public final Level level() {
        if (NettyInternals.usedDirectMemory() + external.get() < limit / 4) {
            return Level.PLENTY;
        }
        long now = System.nanoTime();
        long before = sampledAt.get();
        if (now - before >= SAMPLE_NANOS && sampledAt.compareAndSet(before, now)) {
            sample(now);
        }
        return Objects.requireNonNull(newest.get()).level;
    }

    private void sample(long nowNanos) {
        long used = used();
        Level level = Level.of(used, limit);
        // A thread that was held up must not replace a newer sample.
        newest.accumulateAndGet(new Sample(nowNanos, level), (last, next) -> next.nanos - last.nanos > 0 ? next : last);
        if (level == Level.EXHAUSTED && warnings.tryAcquire()) {
            LOG.warn(
                    "the node is low on memory: network buffers use {} of {} MiB. New requests get 503 until transfers"
                            + " end; raise -Dio.netty.maxDirectMemory or add nodes",
                    used / MIB,
                    limit / MIB);
        }
    }

    /** Whether there is room for optional buffering. */
    public final boolean hasRoom() {
        return level() == Level.PLENTY;
    }

    public final boolean isScarce() {
        Level now = level();
        return now == Level.SCARCE || now == Level.EXHAUSTED;
    }

    /**
     * Reserves up to {@code wanted} bytes for an HTTP/2 window, which a peer may fill at any time. All windows share a
     * quarter of the budget, and each gets at most half of what is left.
     */
    final int reserveWindow(int wanted) {
        long max = limit / 4;
        int granted = (int) Math.min(wanted, (max - windows.get()) / 2);
        if (granted <= 0 || isScarce()) {
            return 0;
        }
        if (windows.addAndGet(granted) > max) {
            windows.addAndGet(-granted);
            return 0;
        }
        return granted;
    }

    final void releaseWindow(int bytes) {
        windows.addAndGet(-bytes);
    }

    /** Concatenates into a new buffer and releases both. Slices of the old one may still be in flight. */
    public static ByteBuf join(ByteBuf before, ByteBuf more) {
        ByteBuf both = before.alloc().buffer(before.readableBytes() + more.readableBytes());
        both.writeBytes(before).writeBytes(more);
        before.release();
        more.release();
        return both;
    }
}
