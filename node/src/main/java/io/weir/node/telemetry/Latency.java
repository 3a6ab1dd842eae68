package io.weir.node.telemetry;

/**
 * Log-linear duration buckets: one per microsecond below 16 µs, then eight per doubling. A bucket is at most 12.5 %
 * wide, so its midpoint is within 6 %. The last holds everything from 134 s.
 */
final class Latency {
    private static final int LINEAR = 16;
    private static final int FIRST_BIT = 4;
    private static final int LAST_BIT = 26;
    private static final int PER_DOUBLING = 8;

    static final int BUCKETS = LINEAR + (LAST_BIT - FIRST_BIT + 1) * PER_DOUBLING;

    /** Above the middle of every bucket, in microseconds. */
    static final long MAX_MICROS = 1L << (LAST_BIT + 1);

    private Latency() {}

    /** The bucket of a duration; negative ones count as zero. */
    static int bucketOf(long nanos) {
        long micros = nanos / 1000;
        if (micros < LINEAR) {
            return (int) Math.max(0, micros);
        }
        int bit = 63 - Long.numberOfLeadingZeros(micros);
        if (bit > LAST_BIT) {
            return BUCKETS - 1;
        }
        int within = (int) (micros >>> (bit - 3)) & (PER_DOUBLING - 1);
        return LINEAR + (bit - FIRST_BIT) * PER_DOUBLING + within;
    }

    /** The bucket's representative value, in microseconds. */
    static long middleMicros(int bucket) {
        if (bucket < LINEAR) {
            return bucket;
        }
        int shift = (bucket - LINEAR) / PER_DOUBLING + FIRST_BIT - 3;
        long start = (long) (PER_DOUBLING + (bucket - LINEAR) % PER_DOUBLING) << shift;
        return start + (1L << shift) / 2;
    }
}
