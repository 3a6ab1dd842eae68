package io.weir.config.balance;

/**
 * A moving average of an endpoint's latency that follows a rise at once and a fall gradually. The event loops of a node share it
 * without a lock: of two concurrent samples, one may be lost.
 */
public final class PeakLatency {
    /** Without responses, the estimate falls to 1/e in this time, so that a slow endpoint is tried again. */
    private static final double DECAY_NANOS = 10e9;
    /** The least weight of a sample. Without it, a busy endpoint would be rated by its worst response of many seconds. */
    private static final double MIN_SAMPLE_WEIGHT = 0.1;

    private volatile long nanos;
    private volatile long sampledAt;

    public void add(long latencyNanos, long now) {
        long before = nanos;
        double kept = Math.min(1 - MIN_SAMPLE_WEIGHT, decay(now));
        nanos = Math.max(1, latencyNanos >= before ? latencyNanos : (long) (before * kept + latencyNanos * (1 - kept)));
        sampledAt = now;
    }

    /** For a request that failed or was cancelled: a response would have taken at least this long. */
    public void addLowerBound(long latencyNanos, long now) {
        if (latencyNanos > nanos) {
            add(latencyNanos, now);
        }
    }

    /**
     * 0 before the first sample.
     *
     * @param busy whether requests are in flight. An endpoint that does not respond to them must not look faster with time
     */
    public long nanos(long now, boolean busy) {
        long last = nanos;
        return busy || last == 0 ? last : Math.max(1, (long) (last * decay(now)));
    }

    private double decay(long now) {
        return Math.exp(-Math.max(0, now - sampledAt) / DECAY_NANOS);
    }
}
