package io.weir.node.dataplane;

import java.time.Duration;

/** When a drain gives up: a grace period after it began or a response last moved, and after {@code maxWait} at the latest. */
final class DrainDeadline {
    private final long graceNanos;
    private final long lastNanos;
    private long endNanos;
    private long seenParts = -1;

    DrainDeadline(long nowNanos, Duration grace, Duration maxWait) {
        graceNanos = grace.toNanos();
        endNanos = nowNanos + graceNanos;
        lastNanos = nowNanos + Math.max(graceNanos, maxWait.toNanos());
    }

    /** @param parts how many parts of bodies the node has sent to clients so far */
    boolean hasPassed(long nowNanos, long parts) {
        if (seenParts >= 0 && parts != seenParts) {
            endNanos = nowNanos + Math.min(graceNanos, lastNanos - nowNanos);
        }
        seenParts = parts;
        return nowNanos - endNanos >= 0;
    }
}
