package io.weir.node.state;

/** The rate limit values reported in a response. Mutable scratch space, one per loop or waiter. */
public final class LimitAnswer {
    private long remaining;
    private long resetNanos;

    /**
     * @param newRemaining this node's estimate of the tokens left
     * @param newResetNanos see {@link #resetNanos}
     */
    public void set(long newRemaining, long newResetNanos) {
        remaining = newRemaining;
        resetNanos = newResetNanos;
    }

    public long remaining() {
        return remaining;
    }

    /** Nanoseconds until the next token (if denied) or until the bucket is full (if admitted). */
    public long resetNanos() {
        return resetNanos;
    }
}
