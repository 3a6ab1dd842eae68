package io.weir.node.state.decide;

/** A request's part of a concurrency limit, or its position in the queue. */
public interface Slot {
    long NO_LATENCY = -1;

    /** Of an upstream without a limit. */
    Slot NONE = (_, _) -> {};

    /** Whether to release it when the response begins, instead of at its end. */
    default boolean endsAtResponseHead() {
        return false;
    }

    /**
     * Called once, when the request ends or no longer needs it. Any thread, never blocks.
     *
     * @param sentNanos when it was sent to the endpoint
     * @param latencyNanos of the endpoint, or {@link #NO_LATENCY} if the request is no evidence of its load
     */
    void release(long sentNanos, long latencyNanos);
}
