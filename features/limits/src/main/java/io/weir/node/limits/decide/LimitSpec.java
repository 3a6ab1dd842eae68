package io.weir.node.limits.decide;

import io.weir.config.model.Policy;
import io.weir.config.model.Policy.WhenOwnerLost;

/**
 * The parameters of a rate limit. They are part of a bucket's identity, so a revision starts new buckets only if it
 * changes them.
 *
 * @param ratePerSecond tokens per second, above 0
 * @param burst capacity in tokens, at least 1
 * @param fraction further capacity, below one token
 */
public record LimitSpec(String name, double ratePerSecond, long burst, WhenOwnerLost whenOwnerLost, double fraction) {
    public LimitSpec(String name, double ratePerSecond, long burst, WhenOwnerLost whenOwnerLost) {
        this(name, ratePerSecond, burst, whenOwnerLost, 0);
    }

    /** Scales the bucket by the fixed cost, so that a token is one request and no lease holds a part of one. */
    public static LimitSpec of(Policy.RateLimit policy) {
        int cost = policy.cost().tokens();
        return new LimitSpec(
                policy.name(),
                policy.ratePerSecond() / cost,
                policy.burst() / cost,
                policy.whenOwnerLost(),
                (double) (policy.burst() % cost) / cost);
    }

    double capacity() {
        return burst + fraction;
    }

    /** How long an empty bucket takes to fill; at most 73 years. */
    public long fillNanos() {
        return (long) Math.min(Long.MAX_VALUE / 4.0, Math.ceil(burst * 1e9 / ratePerSecond));
    }

    /** Whether nodes may activate shares of this limit. */
    boolean shared() {
        return whenOwnerLost != WhenOwnerLost.DENY;
    }

    /**
     * Whether an empty bucket or share refills too slowly to wait for. Such buckets are copied to other nodes, and only
     * isolated nodes use shares of them. Part of the wire protocol; must be the same on all nodes.
     */
    public boolean isSlow() {
        return ratePerSecond < 1;
    }

    /** Whether a full bucket admits so many requests within a second. A longer queue is taken for excess. */
    boolean admitsSoon(long requests) {
        return requests <= burst + ratePerSecond;
    }
}
