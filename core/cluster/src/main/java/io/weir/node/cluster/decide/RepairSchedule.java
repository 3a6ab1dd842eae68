package io.weir.node.cluster.decide;

import java.time.Duration;

/** Decides when an edge node fetches entries because its digest differs from that of its home. Not thread-safe. */
final class RepairSchedule {
    /** A shorter difference is a change that is under way. */
    private static final long FIRST_NANOS = Duration.ofMillis(1500).toNanos();

    /** For a difference that no repair ends, as when only one of two releases knows a set. */
    private static final long LAST_NANOS = Duration.ofSeconds(30).toNanos();

    /** 0 while the digests are equal. */
    private long waitNanos;

    private long sinceNanos;

    /** Records a comparison, and returns whether to repair now. */
    boolean isDue(boolean differs, long nowNanos) {
        if (!differs) {
            waitNanos = 0;
            return false;
        }
        boolean due = waitNanos > 0 && nowNanos - sinceNanos >= waitNanos;
        if (due || waitNanos == 0) {
            waitNanos = due ? Math.min(2 * waitNanos, LAST_NANOS) : FIRST_NANOS;
            sinceNanos = nowNanos;
        }
        return due;
    }
}
