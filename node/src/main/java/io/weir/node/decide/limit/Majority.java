package io.weir.node.decide.limit;

import java.util.Arrays;

/** Finds the latest time since which more than half of the members have been in contact. */
final class Majority {
    private final long[] ages;
    private final int needed;
    private final long nowNanos;
    private int count;

    Majority(int members, long nowNanos) {
        this.ages = new long[members];
        this.needed = members / 2 + 1;
        this.nowNanos = nowNanos;
    }

    /** Adds one member's last contact time. */
    void add(long nanos) {
        ages[count++] = nowNanos - nanos;
    }

    /** The time since majority contact; {@link Long#MAX_VALUE} if there was none. */
    long age() {
        if (count < needed) {
            return Long.MAX_VALUE;
        }
        Arrays.sort(ages, 0, count);
        return ages[needed - 1];
    }
}
