package io.weir.config.balance;

/**
 * An endpoint that fails at once has no requests in flight and a low latency, so it would attract traffic. While it fails clearly more
 * often than the others, each failure makes it count as the slowest for a time. The event loops of a node share this state without a
 * lock: of two concurrent samples, one may be lost.
 */
public final class FailurePenalty {
    private static final double SAMPLE_WEIGHT = 1 / 16.0;
    /** About three standard deviations of the average at its noisiest. Five failures in a row exceed it. */
    private static final double MARGIN = 0.25;
    /** Below it, successes write nothing. */
    private static final double NEGLIGIBLE = 0.001;

    private static final long MIN_NANOS = 500_000_000L;
    private static final long MAX_NANOS = 8_000_000_000L;

    private volatile double failureRate;
    private volatile long durationNanos;
    private volatile long until;

    /** A moving average over the last requests, from 0 to 1. */
    public double failureRate() {
        return failureRate;
    }

    public void succeeded() {
        double rate = failureRate;
        if (rate > NEGLIGIBLE) {
            failureRate = rate * (1 - SAMPLE_WEIGHT);
        }
    }

    /** @param othersRate the mean {@link #failureRate} of the endpoints that could take the requests */
    public void failed(double othersRate, long now) {
        double rate = failureRate * (1 - SAMPLE_WEIGHT) + SAMPLE_WEIGHT;
        failureRate = rate;
        if (rate > othersRate + MARGIN && !applies(now)) {
            long last = durationNanos;
            long next = last == 0 || now - until > MAX_NANOS ? MIN_NANOS : Math.min(MAX_NANOS, 2 * last);
            until = now + next;
            durationNanos = next;
        }
    }

    public boolean applies(long now) {
        return durationNanos != 0 && now - until < 0;
    }
}
