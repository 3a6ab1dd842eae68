package io.weir.config.balance;

import io.weir.protocol.hash.Rendezvous;

/**
 * Consistent hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, 2018): a key goes to the first endpoint in its
 * ranking that has room. The bounds add up to more than the load, so one always has.
 */
public final class BoundedHash implements Balancer {
    private final int maxLoadPercent;

    /** @param maxLoadPercent of an endpoint's share of the requests in flight; at least 100 */
    public BoundedHash(int maxLoadPercent) {
        this.maxLoadPercent = maxLoadPercent;
    }

    @Override
    public int pick(int[] weights, int count, Request request) {
        long totalLoad = 0;
        long totalWeight = 0;
        for (int i = 0; i < count; i++) {
            totalLoad += weights[i] > 0 ? request.load(i) : 0;
            totalWeight += weights[i];
        }
        int best = -1;
        double bestScore = 0;
        for (int i = 0; i < count; i++) {
            if (weights[i] > 0) {
                // Loads of other nodes may change during the choice, so a full endpoint only ranks last.
                boolean full = isFull(request.load(i), weights[i], totalLoad, totalWeight, maxLoadPercent);
                double score = full ? 0 : Rendezvous.weighted(request.rank(i), weights[i]);
                if (best < 0 || score > bestScore) {
                    best = i;
                    bestScore = score;
                }
            }
        }
        return best;
    }

    /** Whether one more request would exceed the endpoint's bound, which is rounded up. */
    public static boolean isFull(long load, int weight, long totalLoad, long totalWeight, int maxLoadPercent) {
        return 100.0 * load * totalWeight >= (double) maxLoadPercent * (totalLoad + 1) * weight;
    }
}
