package io.weir.node.state;

import io.weir.config.balance.BoundedHash;
import io.weir.config.balance.PeakEwma;
import io.weir.config.balance.WeightedRandom;
import io.weir.config.model.Upstream.Balance;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Gives healthy endpoints less than their weight, and explains why. */
public final class Shares {
    /** From this multiple of the median, a latency is named as a reason. */
    private static final int SLOW_FACTOR = 3;

    private static final long MIN_SLOW_NANOS = 5_000_000;

    private Shares() {}

    /**
     * Reduces the weights of endpoints that fail, start slowly or are on trial. One that is above 0 remains. All are
     * scaled by 100, also without a reduction, because round robin keeps credit in their unit.
     *
     * @param random independent of what the strategy draws with
     */
    public static void reduce(Balance balance, EndpointPlan[] endpoints, int[] weights, long random, long now) {
        boolean looksAtLoad = balance.looksAtLoad();

        boolean anyWithoutPenalty = false;
        boolean anyPartial = false;
        for (int i = 0; i < endpoints.length; i++) {
            if (weights[i] > 0) {
                boolean penalty = looksAtLoad && endpoints[i].status().penalty().applies(now);

                anyWithoutPenalty |= !penalty;
                anyPartial |= endpoints[i].status().sharePercent(now) < 100;
                // Another loop may add a penalty at any time, so it is read once.
                weights[i] = penalty ? -weights[i] : weights[i];
            }
        }
        for (int i = 0; i < endpoints.length; i++) {
            int weight = anyWithoutPenalty ? Math.max(0, weights[i]) : -weights[i];
            weights[i] = weight * endpoints[i].status().sharePercent(now);
        }
        if (anyPartial && looksAtLoad && balance.key().isEmpty()) {
            // An idle endpoint wins a comparison of loads whatever its weight. So the weights decide who is compared.
            int one = WeightedRandom.pick(weights, endpoints.length, (int) random);
            int other = WeightedRandom.pick(weights, endpoints.length, (int) (random >>> 32));
            for (int i = 0; i < endpoints.length; i++) {
                weights[i] = i == one || i == other ? endpoints[i].weight() : 0;
            }
        }
    }

    /** Why this node gives usable endpoints less than their weight, by id. Each text starts with its kind and a colon. */
    public static Map<String, List<String>> reasons(UpstreamPlan upstream, long now) {
        if (!upstream.reducesShares()) {
            return Map.of();
        }
        Balance balance = upstream.model().balance();
        List<EndpointPlan> serving = Arrays.stream(upstream.endpoints())
                .filter(endpoint -> endpoint.isServing() && endpoint.status().usable())
                .toList();
        int tier = serving.stream()
                .mapToInt(endpoint -> endpoint.origin().tier())
                .min()
                .orElse(0);
        List<EndpointPlan> active = serving.stream()
                .filter(endpoint -> endpoint.origin().tier() == tier)
                .toList();
        long[] latencies = active.stream()
                .mapToLong(endpoint -> endpoint.status().latency().nanos(now, true))
                .filter(nanos -> nanos > 0 && balance.kind() == Balance.Kind.PEAK_EWMA)
                .sorted()
                .toArray();
        long median = latencies.length == 0 ? 0 : latencies[(latencies.length - 1) / 2];
        long totalLoad =
                active.stream().mapToLong(one -> one.status().inFlight()).sum();
        long totalWeight = active.stream().mapToLong(EndpointPlan::weight).sum();
        Map<String, List<String>> all = new LinkedHashMap<>();
        for (EndpointPlan endpoint : active) {
            EndpointStatus status = endpoint.status();
            List<String> reasons = new ArrayList<>();
            if (!status.isOnTrial() && status.sharePercent(now) < 100) {
                reasons.add("slow start: " + status.sharePercent(now) + "% of its weight");
            }
            if (balance.looksAtLoad() && status.penalty().applies(now)) {
                reasons.add("failing: " + Math.round(100 * status.penalty().failureRate())
                        + "% of its last requests, so it counts as the slowest");
            }
            // The estimate decays while the endpoint is avoided.
            if (median > 0
                    && status.latency().nanos(now, true) > SLOW_FACTOR * median + MIN_SLOW_NANOS
                    && status.latency().nanos(now, false) > PeakEwma.TOLERANCE * median) {
                reasons.add("slow: " + millis(status.latency().nanos(now, true)) + ", the median is " + millis(median));
            }
            if (balance.maxLoadPercent() > 0
                    && status.inFlight() > 1
                    && BoundedHash.isFull(
                            status.inFlight(), endpoint.weight(), totalLoad, totalWeight, balance.maxLoadPercent())) {
                reasons.add("at max-load: " + status.inFlight() + " of " + totalLoad + " requests in flight");
            }
            if (!reasons.isEmpty()) {
                all.put(endpoint.id(), reasons);
            }
        }
        return all;
    }

    private static String millis(long nanos) {
        return Math.max(1, Math.round(nanos / 1e6)) + " ms";
    }
}
