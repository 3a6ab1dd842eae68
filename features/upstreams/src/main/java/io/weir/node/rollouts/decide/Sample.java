package io.weir.node.rollouts.decide;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The requests of one side of a rollout. The field names and the buckets are part of the protocol between nodes.
 *
 * @param errors responses from 500 on
 * @param clientErrors responses from 400 to 499
 * @param latencies counts the requests without {@code errors}. Bucket 0 ends at 1 ms, and eight buckets make a factor of two
 * @param unanswered the requests that are waiting for a response head. The other counts do not have them
 */
public record Sample(long errors, long clientErrors, List<Long> latencies, long unanswered) {
    public static final int BUCKETS = 160;
    public static final Sample EMPTY = new Sample(0, 0, Collections.nCopies(BUCKETS, 0L), 0);

    private static final double BUCKET_WIDTH = Math.log(2) / 8;

    public static int bucket(double millis) {
        return millis <= 1 ? 0 : (int) Math.min(BUCKETS - 1, Math.ceil(Math.log(millis) / BUCKET_WIDTH));
    }

    /** The upper end of the bucket. */
    public static double millis(int bucket) {
        return Math.exp(bucket * BUCKET_WIDTH);
    }

    public long requests() {
        return errors + timed();
    }

    /** The number of requests in {@link #latencies}. */
    long timed() {
        return slowerThan(-1);
    }

    long slowerThan(int bucket) {
        long sum = 0;
        for (int i = bucket + 1; i < BUCKETS; i++) {
            sum += latencies.get(i);
        }
        return sum;
    }

    /** The bucket that has the percentile. */
    int percentile(int percent) {
        long left = (timed() * percent + 99) / 100;
        int bucket = 0;
        while (left > latencies.get(bucket)) {
            left -= latencies.get(bucket++);
        }
        return bucket;
    }

    /** To a tenth; 0 without requests. */
    public double percentileMillis(int percent) {
        return timed() == 0 ? 0 : Math.round(10 * millis(percentile(percent))) / 10.0;
    }

    public Sample plus(Sample other) {
        return new Sample(
                errors + other.errors,
                clientErrors + other.clientErrors,
                IntStream.range(0, BUCKETS)
                        .mapToObj(i -> latencies.get(i) + other.latencies.get(i))
                        .toList(),
                unanswered + other.unanswered);
    }
}
