package io.weir.node.portal;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Bounds the calls of each login on this node, by the generic cell rate algorithm. Logins share a fixed number of cells by their hash,
 * so it needs no cleaning. Thread-safe, without locks.
 */
final class CallLimit {
    private static final int CELLS = 8192;

    private final long origin = System.nanoTime();
    private final AtomicLongArray due = new AtomicLongArray(CELLS);
    private final long intervalNanos;
    private final int burst;

    CallLimit(Duration interval, int burst) {
        this.intervalNanos = interval.toNanos();
        this.burst = burst;
    }

    /** Takes one call and returns 0, or returns the seconds until the next is allowed. */
    long take(String login, long nowNanos) {
        int cell = Math.floorMod(login.hashCode(), CELLS);
        long now = nowNanos - origin;
        while (true) {
            long before = due.get(cell);
            long next = Math.max(before, now) + intervalNanos;
            long early = next - now - burst * intervalNanos;
            if (early > 0) {
                return TimeUnit.NANOSECONDS.toSeconds(early) + 1;
            }
            if (due.compareAndSet(cell, before, next)) {
                return 0;
            }
        }
    }
}
