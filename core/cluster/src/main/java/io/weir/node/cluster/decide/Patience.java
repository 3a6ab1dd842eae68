package io.weir.node.cluster.decide;

import java.time.Duration;

/**
 * Extra time for a silent node while heartbeats arrive late. Late heartbeats show that nodes lack CPU, and treating a slow node as
 * failed would cause more work for all. Not thread-safe.
 */
final class Patience {
    static final long MAX_NANOS = Duration.ofSeconds(24).toNanos();

    /** Usual on a busy machine or network. */
    private static final long IGNORED_NANOS = Duration.ofMillis(300).toNanos();

    private static final int FACTOR = 10;
    private static final long HALF_LIFE_NANOS = Duration.ofSeconds(10).toNanos();

    private long peakNanos;
    private long sinceNanos;

    /** Records that a heartbeat or a timer was late by this much. */
    void late(long lateNanos, long nowNanos) {
        long extra = Math.min(MAX_NANOS, FACTOR * (lateNanos - IGNORED_NANOS));
        if (extra > extraNanos(nowNanos)) {
            peakNanos = extra;
            sinceNanos = nowNanos;
        }
    }

    long extraNanos(long nowNanos) {
        return peakNanos == 0
                ? 0
                : (long) (peakNanos * Math.pow(0.5, (double) (nowNanos - sinceNanos) / HALF_LIFE_NANOS));
    }
}
