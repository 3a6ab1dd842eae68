package io.weir.node.budget;

import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.node.models.ByName;
import io.weir.node.models.Operations;
import io.weir.node.models.Priced;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The policy {@code budget}. Amounts are in millionths.
 *
 * @param period its number of requests is not used. Empty for a prepaid balance
 * @param amounts by the value of the key
 * @param tools the price of one call of an MCP tool
 * @param allowed what may be used although its cost has no bound; {@code *} for all
 */
public record BudgetPolicy(
        String name,
        List<RequestKey> keys,
        long amount,
        Optional<Policy.Quota> period,
        double sumCredit,
        Map<String, Long> plans,
        Map<String, Long> amounts,
        ByName<Price> prices,
        ByName<Long> tools,
        Set<String> allowed,
        Set<String> freeUsage,
        boolean responseHeaders,
        int maxBody,
        Operations otherOperations)
        implements Policy, Operations.Source, Priced {
    /** More than any amount that can be written. */
    static final long UNLIMITED = 1_000_000_000_000_000_000L;

    private static final Pattern DATE = Pattern.compile("[-@]20\\d\\d(-?)[01]\\d\\1[0-3]\\d$");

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
                .filter(_ -> hasPrices());
    }

    @Override
    public Optional<?> pricing() {
        return Optional.of(List.of(prices.values(), tools.values(), allowed, freeUsage, otherOperations.patterns()))
                .filter(_ -> hasPrices());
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
                        budget.credit(),
                        Map.of(),
                        Map.of(),
                        new ByName<>(Map.of()),
                        new ByName<>(Map.of()),
                        Set.of(),
                        Set.of(),
                        false,
                        0,
                        new Operations(List.of())));
    }

    /** @param key as operators write it */
    long amountOf(String key, String plan) {
        return amounts.getOrDefault(key, plans.getOrDefault(plan, amount));
    }

    /** A name with a date has the price of the name without it, unless it has its own. Null if it has none. */
    @Nullable
    Price priceOf(String model) {
        Price own = prices.values().get(model);
        if (own == null) {
            own = prices.values().get(DATE.matcher(model).replaceFirst(""));
        }
        return own == null ? prices.find(model) : own;
    }

    @Override
    public Set<String> pricedModels() {
        return prices.values().keySet();
    }

    @Override
    public boolean hasPrice(String model) {
        return priceOf(model) != null;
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
