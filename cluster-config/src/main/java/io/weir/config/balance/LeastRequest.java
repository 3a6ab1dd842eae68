package io.weir.config.balance;

import io.weir.protocol.hash.Rendezvous;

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

    /** Endpoints with the same load are drawn by weight (reservoir sampling), so that weights count on idle endpoints too. */
    private static int scan(int[] weights, int count, Request request) {
        int best = -1;
        long bestLoad = 0;
        long tiedWeight = 0;
        for (int i = 0; i < count; i++) {
            if (weights[i] == 0) {
                continue;
            }
            long load = request.load(i);
            if (best < 0 || lighter(load, weights[i], bestLoad, weights[best])) {
                tiedWeight = 0;
            } else if (lighter(bestLoad, weights[best], load, weights[i])) {
                continue;
            }
            tiedWeight += weights[i];
            if ((Rendezvous.mix(request.random() + i) >>> 1) % tiedWeight < weights[i]) {
                best = i;
                bestLoad = load;
            }
        }
        return best;
    }

    private static int draw(int[] weights, int count, Request request) {
        int one = WeightedRandom.pick(weights, count, (int) request.random());
        int other = WeightedRandom.pickOther(weights, count, one, (int) (request.random() >>> 32));
        return other >= 0 && lighter(request.load(other), weights[other], request.load(one), weights[one])
                ? other
                : one;
    }

    /** Compares load per weight: {@code a / wa < b / wb}. */
    private static boolean lighter(long a, int weightA, long b, int weightB) {
        return a * weightB < b * weightA;
    }
}
