package io.weir.config.model;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * How many units of its plan a request of a route is.
 *
 * @param fixed the least for every request
 * @param variable what can make it more or less, in words
 */
public record BilledUnits(int fixed, Set<String> variable) {
    public static final BilledUnits ONE = new BilledUnits(1, Set.of());

    static BilledUnits of(List<Policy.RateLimit> limits) {
        int fixed = 1;
        Set<String> variable = new TreeSet<>();
        for (Policy.RateLimit limit : limits) {
            Policy.Cost cost = limit.cost();
            List<RequestKey> only =
                    limit.keys().stream().filter(RequestKey::requiresMcp).toList();
            String calls = only.isEmpty() ? "" : " for " + only;
            if (!cost.isFixed()) {
                variable.add("the cost in "
                        + cost.responseHeader()
                                .orElseGet(() -> cost.totals().isEmpty()
                                        ? cost.responseJson().toString()
                                        : "model-tokens")
                        + calls);
            } else if (only.isEmpty()) {
                fixed = Math.max(fixed, cost.tokens());
            } else if (cost.tokens() > 1) {
                variable.add(cost.tokens() + calls);
            }
        }
        return new BilledUnits(fixed, variable);
    }

    /** Whether a request can be fewer units than with the other. */
    public boolean mayBeBelow(BilledUnits other) {
        return fixed < other.fixed || !variable.containsAll(other.variable);
    }

    @Override
    public String toString() {
        return fixed
                + (fixed == 1 ? " unit" : " units")
                + (variable.isEmpty() ? "" : " or " + String.join(" or ", variable));
    }
}
