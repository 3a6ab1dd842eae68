package io.weir.config.balance;

/**
 * Draws two endpoints by weight and picks the one where the request should end sooner: its {@link PeakLatency} times its
 * requests in flight, as in Finagle and Linkerd.
 */
public final class PeakEwma implements Balancer {
    /** The first draw wins unless it costs this much more, so that weights hold among similar endpoints. */
    public static final double TOLERANCE = 1.25;

    @Override
    public int pick(int[] weights, int count, Request request) {
        int one = WeightedRandom.pick(weights, count, (int) request.random());
        int other = WeightedRandom.pickOther(weights, count, one, (int) (request.random() >>> 32));
        if (other < 0) {
            return one;
        }
        double meanWeight = (weights[one] + weights[other]) / 2.0;
        double oneCost = 1 + request.load(one) * meanWeight / weights[one];
        double otherCost = 1 + request.load(other) * meanWeight / weights[other];
        long oneLatency = request.latencyNanos(one);
        long otherLatency = request.latencyNanos(other);
        if (oneLatency > 0 && otherLatency > 0) {
            // An open stream yields no new sample, so the slower estimate must decay. An endpoint that hangs looks
            // the same, so it decays only to that of the other, and the loads decide from there.
            oneCost *=
                    oneLatency > otherLatency ? Math.max(otherLatency, request.decayedLatencyNanos(one)) : oneLatency;
            otherCost *=
                    otherLatency > oneLatency ? Math.max(oneLatency, request.decayedLatencyNanos(other)) : otherLatency;
        }
        return oneCost > otherCost * TOLERANCE ? other : one;
    }
}
