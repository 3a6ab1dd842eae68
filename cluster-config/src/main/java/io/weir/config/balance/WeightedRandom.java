package io.weir.config.balance;

/** Draws in proportion to the weights. */
public final class WeightedRandom implements Balancer {
    @Override
    public int pick(int[] weights, int count, Request request) {
        return pick(weights, count, (int) request.random());
    }

    /** @param random uniformly drawn from all ints; -1 is returned when all weights are 0 */
    public static int pick(int[] weights, int count, int random) {
        long total = 0;
        for (int i = 0; i < count; i++) {
            total += weights[i];
        }
        if (total == 0) {
            return -1;
        }
        long ticket = Math.multiplyHigh(Integer.toUnsignedLong(random) << 31, total << 1);
        int i = 0;
        while (ticket >= weights[i]) {
            ticket -= weights[i++];
        }
        return i;
    }

    /** Draws an endpoint other than {@code one}; -1 if there is none, or {@code one} is -1. */
    static int pickOther(int[] weights, int count, int one, int random) {
        if (one < 0) {
            return -1;
        }
        int kept = weights[one];
        weights[one] = 0;
        int other = pick(weights, count, random);
        weights[one] = kept;
        return other;
    }
}
