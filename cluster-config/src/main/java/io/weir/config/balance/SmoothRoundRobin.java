package io.weir.config.balance;

/**
 * Smooth weighted round robin, as in nginx: each candidate gains its weight in credit, and the one with the most is
 * picked and loses the total. Weights 5, 1, 1 give a a b a c a a, not a a a a a b c. Mutable; one per event loop and
 * upstream.
 */
public final class SmoothRoundRobin implements Balancer {
    private final long[] credit;
    private final int first;

    /** @param seed breaks ties, so that event loops start with different candidates */
    public SmoothRoundRobin(int candidates, long seed) {
        credit = new long[candidates];
        first = candidates == 0 ? 0 : (int) Long.remainderUnsigned(seed, candidates);
    }

    @Override
    public int pick(int[] weights, int count, Request request) {
        return next(weights, count);
    }

    int next(int[] weights, int count) {
        long total = 0;
        int best = -1;
        for (int k = 0; k < count; k++) {
            int i = first + k < count ? first + k : first + k - count;
            if (weights[i] > 0) {
                total += weights[i];
                credit[i] += weights[i];
                if (best < 0 || credit[i] > credit[best]) {
                    best = i;
                }
            } else {
                // An unavailable candidate must not return with stale credit.
                credit[i] = 0;
            }
        }
        if (best >= 0) {
            credit[best] -= total;
        }
        return best;
    }
}
