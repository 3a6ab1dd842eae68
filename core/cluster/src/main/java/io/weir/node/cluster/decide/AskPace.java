package io.weir.node.cluster.decide;

/**
 * Spaces out the rounds in which a node sends its requests to owners. A batch costs its owner about as much as ten of the requests in it,
 * so a busy node collects them for a few milliseconds. A node with less traffic, or after a pause, sends at once. Not thread-safe.
 */
public final class AskPace {
    private static final long MIN_INTERVAL_NANOS = 3_000_000;
    private static final long MAX_INTERVAL_NANOS = 20_000_000;

    /** So that an owner gets at most 10,000 batches a second from up to 200 nodes. */
    private static final long NANOS_PER_MEMBER = 100_000;

    /** So many rounds may follow each other at once: the burst of one client, which waits for each response. */
    private static final int BURST = 32;

    private long intervalNanos = MIN_INTERVAL_NANOS;

    /** When the whole burst is available again. */
    private long restedNanos;

    public AskPace(long nowNanos) {
        restedNanos = nowNanos;
    }

    public void setMembers(int count, long nowNanos) {
        intervalNanos = Math.clamp(count * NANOS_PER_MEMBER, MIN_INTERVAL_NANOS, MAX_INTERVAL_NANOS);
        restedNanos = nowNanos + Math.min(restedNanos - nowNanos, BURST * intervalNanos);
    }

    /** The time until the next round; 0 if it may be now. */
    public long waitNanos(long nowNanos) {
        return Math.max(0, restedNanos - nowNanos - (BURST - 1) * intervalNanos);
    }

    public void onRound(long nowNanos) {
        restedNanos = nowNanos + Math.max(0, restedNanos - nowNanos) + intervalNanos;
    }
}
