package io.weir.config.balance;

/**
 * Picks the endpoint with the fewest active requests per weight. Small sets are scanned. For large sets the better of
 * two random picks is nearly as good (Mitzenmacher, "The Power of Two Choices", 2001) and keeps event loops from all
 * choosing the same endpoint.
 */
public final class LeastRequest implements Balancer {
    /** Minimum number of candidates for two random choices. */
    static final int DRAW_FROM = 8;

    @Override
    public int pick(int[] weights, int count, Request request) {
        return count < DRAW_FROM ? scan(weights, count, request) : draw(weights, count, request);
    }

    private static int scan(int[] weights, int count, Request request) {
        int best = -1;
        long bestLoad = 0;
        int first = count == 0 ? 0 : (int) ((Integer.toUnsignedLong((int) request.random()) * count) >>> 32);
        for (int k = 0; k < count; k++) {
            int i = first + k < count ? first + k : first + k - count;
            if (weights[i] > 0) {
                long under = request.load(i);
                if (best < 0 || lighter(under, weights[i], bestLoad, weights[best])) {
                    best = i;
                    bestLoad = under;
                }
            }
        }
        return best;
    }

    private static int draw(int[] weights, int count, Request request) {
        int one = WeightedRandom.pick(weights, count, (int) request.random());
        if (one < 0) {
            return -1;
        }
        int kept = weights[one];
        weights[one] = 0;
        int other = WeightedRandom.pick(weights, count, (int) (request.random() >>> 32));
        weights[one] = kept;
        return other >= 0 && lighter(request.load(other), weights[other], request.load(one), kept) ? other : one;
    }

    /** Compares load per weight, including the new request: {@code (a + 1) / wa < (b + 1) / wb}. */
    private static boolean lighter(long a, int weightA, long b, int weightB) {
        return (a + 1) * weightB < (b + 1) * weightA;
    }
}
