package io.weir.config.balance;

import io.weir.protocol.hash.Rendezvous;

/**
 * Highest random weight (Thaler and Ravishankar, 1998): each key ranks all endpoints, so when one goes only its own keys
 * move. Weighted as in Schindelhauer and Schomaker (2005): {@code -weight / ln(u)}.
 */
public final class RendezvousHash implements Balancer {
    @Override
    public int pick(int[] weights, int count, Request request) {
        int best = -1;
        double bestScore = 0;
        for (int i = 0; i < count; i++) {
            if (weights[i] > 0) {
                double score = Rendezvous.weighted(request.rank(i), weights[i]);
                if (best < 0 || score > bestScore) {
                    best = i;
                    bestScore = score;
                }
            }
        }
        return best;
    }
}
