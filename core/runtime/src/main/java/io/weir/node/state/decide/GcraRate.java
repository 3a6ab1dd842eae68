package io.weir.node.state.decide;

/**
 * A rate with a burst whose state is one number: when the bucket will be full again (GCRA, ITU-T I.371). Pure; times
 * are monotonic nanoseconds, compared by difference.
 *
 * @param intervalNanos the time between events at the sustained rate
 * @param burst at least 1; its product with the interval must fit in a long
 */
public record GcraRate(long intervalNanos, int burst) {
    /** @param perSecond above 0 */
    public static GcraRate of(double perSecond, int burst) {
        return new GcraRate(Math.max(1, (long) (1e9 / perSecond)), burst);
    }

    /** Whether another event is allowed now. */
    public boolean admits(long fullAt, long now) {
        return later(fullAt, now) - now <= intervalNanos * (burst - 1);
    }

    /** The new state after admitting one event. */
    public long after(long fullAt, long now) {
        return later(fullAt, now) + intervalNanos;
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
