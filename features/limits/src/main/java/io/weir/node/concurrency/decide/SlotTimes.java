package io.weir.node.concurrency.decide;

import java.time.Duration;

/** The durations of the protocol, in nanoseconds. The slots of a failed node return after {@link #PROMISE} and {@link #RECLAIM} at most, unless messages are late. */
final class SlotTimes {
    static final long MILLISECOND = 1_000_000;

    /** A node may use its slots for this long after it has sent claims that got a reply. */
    static final long LEASE = 1800 * MILLISECOND;

    /** The coordinator counts them a little longer, so that short requests have ended. */
    static final long RECLAIM = longer(LEASE) + 100 * MILLISECOND;

    static final long RENEW = 300 * MILLISECOND;

    /** How long a core node elects no other coordinator. */
    static final long PROMISE = 750 * MILLISECOND;

    /** How long a node reports each change of a key whose slots are scarce. */
    static final long WATCH = 1000 * MILLISECOND;

    /** The most by which late messages extend {@link #RECLAIM}. */
    static final Duration MAX_PATIENCE = Duration.ofSeconds(5);

    private SlotTimes() {}

    /** The longest that {@code nanos} on another machine's clock can last on this one. */
    static long longer(long nanos) {
        return nanos + nanos / 40;
    }

    static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
