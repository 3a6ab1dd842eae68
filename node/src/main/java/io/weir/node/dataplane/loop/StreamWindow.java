package io.weir.node.dataplane.loop;

import io.netty.util.internal.PlatformDependent;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The adaptive receive window of an HTTP/2 stream (RFC 9113 §5.2). While the receiver keeps up, it grows to cover the
 * bandwidth-delay product: the rate at which the last half window arrived, times the connection's round trip. Total
 * growth across streams is capped, to bound buffering if receivers slow down. Confined to its loop.
 */
public final class StreamWindow {
    /** Used until the peer has acknowledged the SETTINGS. The first upload of a connection starts before that. */
    public static final long ASSUMED_ROUND_TRIP_NANOS = 40_000_000;

    /** The round trip is measured once, and later queues at either end add to it. */
    private static final long MIN_ROUND_TRIP_NANOS = 10_000_000;

    /** 250 MB/s. Data that arrives in one read seems infinitely fast, so one sample is trusted up to this rate. */
    private static final int MIN_NANOS_PER_BYTE = 4;

    private static final int MAX_BYTES = 8 * 1024 * 1024;
    /** The limit on short paths, where more would only be buffered. */
    private static final int MAX_NEAR_BYTES = 4 * 1024 * 1024;
    /** The limit on total growth across all streams. */
    private static final long MAX_ALL_BYTES = PlatformDependent.maxDirectMemory() / 4;
    /** Twice because updates are sent at half the window, and twice to stay ahead of TCP slow start. */
    private static final int HEADROOM = 4;

    private static final AtomicLong ALL = new AtomicLong();

    private int size;
    private int grown;
    private long taken;
    private long sampleStartNanos;

    /** @param size the advertised initial window */
    public StreamWindow(int size) {
        this.size = size;
    }

    /**
     * Records consumed bytes and returns the window growth, usually 0.
     *
     * @param idle whether the receiver has consumed everything and awaits more
     */
    public int taken(int bytes, boolean idle, long roundTripNanos) {
        if (taken == 0) {
            sampleStartNanos = System.nanoTime();
        }
        taken += bytes;
        if (!idle || taken < size / 2 || size >= MAX_BYTES) {
            return 0;
        }
        int wanted = wanted(size, taken, System.nanoTime() - sampleStartNanos, roundTripNanos);
        taken = 0;
        // Half of the rest at most, so that later streams can grow too.
        int more = (int) Math.min(wanted - size, (MAX_ALL_BYTES - ALL.get()) / 2);
        if (more <= 0 || !DirectBuffers.hasRoom()) {
            return 0;
        }
        if (ALL.addAndGet(more) > MAX_ALL_BYTES) {
            ALL.addAndGet(-more);
            return 0;
        }
        grown += more;
        size += more;
        return more;
    }

    /** The window for a path that delivered {@code bytes} in {@code nanos}; never less than {@code size}. */
    static int wanted(int size, long bytes, long nanos, long roundTripNanos) {
        double product = (double) bytes * Math.max(roundTripNanos, MIN_ROUND_TRIP_NANOS) / Math.max(1, nanos);
        long step = Math.min(HEADROOM * size, MAX_NEAR_BYTES);
        long limit = Math.min(MAX_BYTES, Math.max(step, roundTripNanos / MIN_NANOS_PER_BYTE));
        return (int) Math.max(size, Math.min(limit, (long) (HEADROOM * product)));
    }

    /** Returns this window's growth to the shared budget. */
    public void close() {
        ALL.addAndGet(-grown);
        grown = 0;
        size = MAX_BYTES;
    }
}
