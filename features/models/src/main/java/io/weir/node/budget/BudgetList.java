package io.weir.node.budget;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.RequestKey;
import io.weir.config.model.RouteDescription;
import io.weir.node.support.Waits;
import io.weir.node.usage.SpendReports;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.ConsumerPlan;
import io.weir.protocol.admin.SpendReport;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Lists budgets with their use. The log has only hashes of keys, so it looks up the keys that the configuration names, and those of the
 * consumers that have spent most. Thread-safe; blocks.
 */
record BudgetList(BudgetDirectory directory, Budgets budgets, BudgetStatus status, SpendReports spending) {
    /** Stands for each key that is not listed. */
    static final String OTHERS = "*";

    private static final int MAX_CONSUMERS = 1_000;
    private static final int DAYS = 31;
    private static final int READS_AT_ONCE = 50;

    /** @param always listed also if it is unused */
    private record Entry(BudgetPolicy policy, BudgetKey key, boolean always) {}

    /** @param blocking runs the search for stored consumers */
    SpendReport.Budgets list(Predicate<String> wanted, Executor blocking) {
        LocalDate tomorrow =
                LocalDate.ofInstant(budgets.clock().instant(), ZoneOffset.UTC).plusDays(1);
        SpendReports.Query spenders = new SpendReports.Query(
                tomorrow.minusDays(DAYS), tomorrow, true, false, Optional.empty(), Optional.empty(), "", MAX_CONSUMERS);
        CompletionStage<BudgetStatus.Notices> notices = status.ofAllNodes();
        SpendReport report = await(spending.completeReport(spenders));
        List<SpendReport.Budget> views = read(Waits.runOn(blocking, () -> entries(consumers(report), wanted)));
        Map<List<String>, SpendReport.Budget> all = new TreeMap<>(Comparator.comparing(List::toString));
        Stream.of(views.stream(), await(notices).usedUp().stream().map(BudgetStatus.UsedUp::budget), unused())
                .flatMap(Function.identity())
                .filter(view -> wanted.test(view.policy()))
                .forEach(view -> all.put(List.of(view.policy(), view.key()), view));
        return new SpendReport.Budgets(
                List.copyOf(all.values()),
                all.size() + report.moreRows(),
                directory.live().defaults().currency());
    }

    private Collection<ConsumerPlan> consumers(SpendReport spenders) {
        Map<String, ConsumerPlan> all = new LinkedHashMap<>();
        Stream.concat(
                        spenders.rows().stream().map(SpendReport.Row::consumer).filter(name -> !name.isEmpty()),
                        directory
                                .policies()
                                .filter(policy -> policy.keys().equals(RequestKey.BY_CONSUMER))
                                .flatMap(policy -> policy.amounts().keySet().stream()))
                .forEach(name -> all.put(
                        name,
                        directory
                                .consumer(name)
                                .map(ConsumerPlan::of)
                                .orElseGet(() -> ConsumerPlan.undeclared(name, Set.of()))));
        // These may have a top-up, or have spent earlier.
        Stream.concat(
                        directory.stored().search("", "", MAX_CONSUMERS, "", _ -> true).stream(),
                        directory.live().consumers().stream())
                .takeWhile(_ -> all.size() < MAX_CONSUMERS)
                .forEach(consumer -> all.putIfAbsent(consumer.name(), ConsumerPlan.of(consumer)));
        return all.values();
    }

    private List<Entry> entries(Collection<ConsumerPlan> consumers, Predicate<String> wanted) {
        Map<List<String>, Entry> entries = new LinkedHashMap<>();
        BiConsumer<BudgetPolicy, BudgetKey> add = (policy, key) -> entries.putIfAbsent(
                List.of(policy.name(), key.id()),
                new Entry(
                        policy,
                        key,
                        policy.amounts().containsKey(key.text())
                                || !key.text().isEmpty() && !policy.keys().contains(RequestKey.CONSUMER)));
        for (ConsumerPlan consumer : consumers) {
            directory
                    .policies(consumer.plan())
                    .forEach(policy ->
                            BudgetKey.ofConsumer(policy.keys(), consumer).ifPresent(key -> add.accept(policy, key)));
        }
        directory
                .policies()
                .forEach(policy -> namedKeys(policy)
                        .forEach(text ->
                                add.accept(policy, BudgetKey.of(text.getBytes(StandardCharsets.UTF_8), text, ""))));
        return entries.values().stream()
                .filter(entry -> wanted.test(entry.policy.name()))
                .toList();
    }

    private Stream<String> namedKeys(BudgetPolicy policy) {
        if (policy.keys().size() > 1) {
            return Stream.empty();
        }
        return switch (policy.keys().getFirst().kind()) {
            case ALL -> Stream.of(RequestKey.EVERYTHING);
            case ROUTE ->
                RouteDescription.of(directory.live()).stream()
                        .filter(route -> route.allPolicies().stream()
                                .anyMatch(one -> one.name().equals(policy.name())))
                        .map(RouteDescription::name);
            case CONSUMER, ADDRESS -> Stream.empty();
            default -> policy.amounts().keySet().stream();
        };
    }

    /** What a further key of each policy starts with. */
    private Stream<SpendReport.Budget> unused() {
        return directory
                .policies()
                .filter(policy -> policy.keys().stream().anyMatch(key -> !key.isCommon()))
                .map(policy -> budgets.view(policy, new BudgetKey("", OTHERS, ""), 0, new ClusterState.Sum(0, 0, 0)));
    }

    private List<SpendReport.Budget> read(List<Entry> entries) {
        return entries.stream()
                .gather(Gatherers.mapConcurrent(
                        READS_AT_ONCE,
                        entry -> Optional.of(await(budgets.view(entry.policy, entry.key, 1)))
                                .filter(view -> entry.always || isUsed(view))))
                .flatMap(Optional::stream)
                .toList();
    }

    private static boolean isUsed(SpendReport.Budget view) {
        return Stream.of(view.spent(), view.reserved(), view.added())
                .anyMatch(amount -> new BigDecimal(amount).signum() > 0);
    }
}
