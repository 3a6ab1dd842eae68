package io.weir.node.configuration;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.node.budget.BudgetPolicy;
import io.weir.node.budget.Budgets;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.state.LimitQuery;
import io.weir.node.usage.ClusterUsage;
import io.weir.protocol.admin.LimitView;
import io.weir.protocol.admin.SpendReport;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A configured consumer is known by its name. This finds what a change would pass on to one that is new under its name. Never blocks. */
public record InheritedState(LimitQuery limits, Budgets budgets, ClusterUsage usage, StoredConsumers stored) {
    static final int MAX_CONSUMERS = 50;

    /** Of quotas, and of budgets, for each consumer. */
    private static final int MAX_POLICIES = 20;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final List<RequestKey> BY_CONSUMER = List.of(new RequestKey(RequestKey.Kind.CONSUMER, ""));

    /** Never fails. */
    CompletableFuture<List<String>> warnings(GatewayConfig before, GatewayConfig after) {
        List<Consumer> all = newcomers(before, after);
        if (all.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        List<Consumer> checked = all.subList(0, Math.min(MAX_CONSUMERS, all.size()));
        CompletionStage<Set<String>> used =
                usage.withRequests(checked.stream().map(Consumer::key).toList());
        Stream<String> unchecked = all.size() == checked.size()
                ? Stream.empty()
                : Stream.of("only " + MAX_CONSUMERS + " of the " + all.size()
                        + " new consumers were checked for counts that they would inherit under their names");
        return concat(checked.stream().map(consumer -> counts(consumer, after)
                        .thenCombine(used, (counts, keys) -> warning(consumer, counts, keys))))
                .thenApply(found -> Stream.concat(found.stream(), unchecked).toList())
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(
                        failure -> List.of(
                                "the cluster did not report in time whether the new consumers would inherit counts under their names"));
    }

    /** Those with another external id come first, because their names have been in use. */
    private List<Consumer> newcomers(GatewayConfig before, GatewayConfig after) {
        Map<String, Optional<String>> externalIds = new HashMap<>();
        before.consumers().forEach(consumer -> externalIds.put(consumer.name(), consumer.externalId()));
        Stream<Consumer> replaced = after.consumers().stream().filter(consumer -> consumer.externalId()
                .flatMap(next -> externalIds
                        .getOrDefault(consumer.name(), Optional.empty())
                        .filter(former -> !former.equals(next)))
                .isPresent());
        Stream<Consumer> added = after.consumers().stream().filter(one -> !externalIds.containsKey(one.name()));
        return Stream.concat(replaced, added)
                .filter(consumer -> !stored.has(consumer.name()))
                .toList();
    }

    private CompletableFuture<List<String>> counts(Consumer consumer, GatewayConfig config) {
        byte[] key = consumer.key().getBytes(StandardCharsets.UTF_8);
        String plan = consumer.plan().orElse("");
        Stream<CompletionStage<List<String>>> ofQuotas = policies(config, Policy.RateLimit.class)
                .filter(limit -> limit.keys().equals(BY_CONSUMER))
                .map(limit -> limit.forPlan(plan))
                .filter(limit -> limit.allowance().quota().isPresent())
                .limit(MAX_POLICIES)
                .map(limit -> limits.limit(limit, key, consumer.name()).thenApply(InheritedState::ofQuota));
        Stream<CompletionStage<List<String>>> ofBudgets = Stream.concat(
                        config.plan(plan).flatMap(BudgetPolicy::of).stream(), policies(config, BudgetPolicy.class))
                .filter(budget -> budget.keys().equals(BY_CONSUMER))
                .limit(MAX_POLICIES)
                .map(budget -> budgets.view(budget, key, consumer.name(), plan).thenApply(InheritedState::ofBudget));
        return concat(Stream.concat(ofQuotas, ofBudgets));
    }

    private static <P> Stream<P> policies(GatewayConfig config, Class<P> type) {
        return config.policies().stream().filter(type::isInstance).map(type::cast);
    }

    private static List<String> ofQuota(LimitView view) {
        LimitView.Quota quota = view.quota();
        return quota != null && quota.used() > 0 ? List.of("a count of the quota " + view.policy()) : List.of();
    }

    private static List<String> ofBudget(SpendReport.Budget view) {
        List<String> found = new ArrayList<>();
        if (new BigDecimal(view.spent()).signum() > 0) {
            found.add("spending of the budget " + view.policy());
        }
        if (new BigDecimal(view.added()).signum() > 0) {
            found.add("a top-up of the budget " + view.policy());
        }
        return found;
    }

    private static List<String> warning(Consumer consumer, List<String> counts, Set<String> withUsage) {
        List<String> found = new ArrayList<>(counts);
        if (withUsage.contains(consumer.key())) {
            found.add("usage");
        }
        return found.isEmpty()
                ? List.of()
                : List.of("the consumer \"" + consumer.name() + "\" inherits what is kept under its name: "
                        + String.join(", ", found) + ". If it is another customer, choose another name, or store it");
    }

    private static CompletableFuture<List<String>> concat(Stream<CompletionStage<List<String>>> parts) {
        CompletableFuture<List<String>> all = CompletableFuture.completedFuture(List.of());
        for (CompletionStage<List<String>> part : parts.toList()) {
            all = all.thenCombine(part, (some, more) -> Stream.concat(some.stream(), more.stream())
                    .toList());
        }
        return all;
    }
}
