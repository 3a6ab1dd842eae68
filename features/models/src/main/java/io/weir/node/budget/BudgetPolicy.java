package io.weir.node.budget;

import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.node.models.ByName;
import io.weir.node.models.Operations;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The policy {@code budget}. Amounts are in millionths.
 *
 * @param period its number of requests is not used. Empty for a prepaid balance
 * @param tools the price of one call of an MCP tool
 * @param allowed what may be used although its cost has no bound; {@code *} for all
 */
public record BudgetPolicy(
        String name,
        List<RequestKey> keys,
        long amount,
        Optional<Policy.Quota> period,
        Map<String, Long> plans,
        ByName<Price> prices,
        ByName<Long> tools,
        Set<String> allowed,
        int maxBody,
        Operations otherOperations)
        implements Policy, Operations.Source {
    @Override
    public List<RequestKey> requestKeys() {
        return keys;
    }

    @Override
    public List<?> powers() {
        return otherOperations.patterns();
    }

    @Override
    public Optional<Set<String>> confinement() {
        return Optional.of(Stream.of(
                                prices.values().keySet().stream(),
                                tools.values().keySet().stream().map(tool -> "tool " + tool),
                                allowed.stream().map(feature -> "feature " + feature))
                        .flatMap(Function.identity())
                        .collect(Collectors.toSet()))
                .filter(any -> hasPrices());
    }

    @Override
    public List<Counts> counts() {
        return List.of(new Counts("budget", name, keys, period));
    }

    /** The budget of a plan, without prices. All plans share its name, so that a change of plan keeps what was spent. */
    public static Optional<BudgetPolicy> of(Plan plan) {
        return plan.budget()
                .map(budget -> new BudgetPolicy(
                        Plan.POLICY,
                        plan.limit().keys(),
                        budget.amount(),
                        Optional.of(budget.period()),
                        Map.of(),
                        new ByName<>(Map.of()),
                        new ByName<>(Map.of()),
                        Set.of(),
                        0,
                        new Operations(List.of())));
    }

    long amountOf(String plan) {
        return plans.getOrDefault(plan, amount);
    }

    Instant periodEnd(Instant now) {
        return period.isPresent() ? period.get().periodEnd(now) : Instant.MAX;
    }

    boolean hasPrices() {
        return !prices.isEmpty() || !tools.isEmpty();
    }

    boolean allows(String feature) {
        return allowed.contains("*") || allowed.contains(feature);
    }
}
