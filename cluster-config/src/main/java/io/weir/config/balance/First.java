package io.weir.config.balance;

/** Picks the first available endpoint in configuration order; the others are standbys. */
public final class First implements Balancer {
    @Override
    public int pick(int[] weights, int count, Request request) {
        for (int i = 0; i < count; i++) {
            if (weights[i] > 0) {
                return i;
            }
        }
        return -1;
    }
}
