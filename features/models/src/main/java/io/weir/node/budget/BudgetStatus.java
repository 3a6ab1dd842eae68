package io.weir.node.budget;

import io.weir.config.model.RequestKey;
import io.weir.node.budget.BudgetNotices.Warning;
import io.weir.node.state.NodeCalls;
import io.weir.protocol.admin.SpendReport;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the {@link BudgetNotices} of all nodes, for {@code weir status}. It sends nothing unless there is a budget. Thread-safe. */
final class BudgetStatus {
    private static final NodeCalls.Topic<Boolean, Notices> NOTICES =
            new NodeCalls.Topic<>("budget-notices", Boolean.class, Notices.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int NAMED_KEYS = 3;

    private final BudgetDirectory directory;
    private final Budgets budgets;
    private final BudgetNotices own;
    private final NodeCalls calls;

    /** Between nodes. */
    public record Notices(List<UsedUp> usedUp, List<Warning> warnings) {
        /** The view of a node that has rejected a request, or else this one. */
        SpendReport.Budget judge(SpendReport.Budget view) {
            return usedUp.stream()
                    .map(UsedUp::budget)
                    .filter(one ->
                            one.policy().equals(view.policy()) && one.key().equals(view.key()))
                    .findFirst()
                    .orElse(view);
        }
    }

    /** @param since RFC 3339 */
    public record UsedUp(SpendReport.Budget budget, String since) {}

    BudgetStatus(BudgetDirectory directory, Budgets budgets, BudgetNotices own, NodeCalls calls) {
        this.directory = directory;
        this.budgets = budgets;
        this.own = own;
        this.calls = calls;
        calls.serve(NOTICES, _ -> ofThisNode());
    }

    private CompletionStage<Notices> ofThisNode() {
        List<CompletableFuture<Optional<UsedUp>>> checks = own.rejections().stream()
                .map(rejection -> check(rejection).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> new Notices(
                        checks.stream().flatMap(check -> check.join().stream()).toList(), own.warnings()));
    }

    /** A top-up, another amount or plan, or the next period ends it. */
    private CompletionStage<Optional<UsedUp>> check(BudgetNotices.Rejection rejection) {
        BudgetKey was = rejection.key();
        String plan = directory.planOf(RequestKey.BY_CONSUMER, was.text()).orElse(was.plan());
        return directory
                .policies(plan)
                .filter(policy -> policy.name().equals(rejection.policy()))
                .findFirst()
                .map(policy -> budgets.view(policy, new BudgetKey(was.id(), was.text(), plan), rejection.needed())
                        .thenApply(view -> Optional.of(view).filter(SpendReport.Budget::usedUp)))
                .orElse(CompletableFuture.completedFuture(Optional.empty()))
                .thenApply(view -> {
                    if (view.isEmpty()) {
                        own.forget(rejection);
                    }
                    return view.map(budget -> new UsedUp(
                            budget,
                            rejection.since().truncatedTo(ChronoUnit.SECONDS).toString()));
                });
    }

    /** Without the nodes that do not reply; the status reports those anyway. */
    CompletionStage<Notices> ofAllNodes() {
        if (directory.policies().findAny().isEmpty()) {
            return CompletableFuture.completedFuture(new Notices(List.of(), List.of()));
        }
        return calls.callAll(NOTICES, true, TIMEOUT).thenApply(replies -> {
            Map<List<String>, UsedUp> usedUp = new LinkedHashMap<>();
            replies.byNode().values().stream()
                    .flatMap(notices -> notices.usedUp.stream())
                    .sorted(Comparator.comparing(UsedUp::since))
                    .forEach(one -> usedUp.putIfAbsent(List.of(one.budget.policy(), one.budget.key()), one));
            return new Notices(
                    List.copyOf(usedUp.values()),
                    replies.byNode().values().stream()
                            .flatMap(notices -> notices.warnings.stream())
                            .distinct()
                            .sorted(Comparator.comparing(Warning::toString))
                            .toList());
        });
    }

    CompletionStage<List<Finding>> findings() {
        return ofAllNodes()
                .thenApply(notices -> Stream.concat(
                                notices.usedUp.stream()
                                        .collect(Collectors.groupingBy(
                                                one -> one.budget.policy(), TreeMap::new, Collectors.toList()))
                                        .values()
                                        .stream()
                                        .map(this::finding),
                                notices.warnings.stream()
                                        .map(one ->
                                                new Finding(Finding.WARNING, "model", one.model(), one.text(), "", "")))
                        .toList());
    }

    /** It is critical if it stops everybody. */
    private Finding finding(List<UsedUp> keys) {
        SpendReport.Budget first = keys.getFirst().budget;
        boolean shared = directory
                .policies()
                .filter(policy -> policy.name().equals(first.policy()))
                .anyMatch(policy -> policy.keys().stream().allMatch(RequestKey::isCommon));
        String names = keys.stream()
                .limit(NAMED_KEYS)
                .map(one -> one.budget.key().isEmpty() ? "those without a value" : one.budget.key())
                .collect(Collectors.joining(", "));
        String more = keys.size() > NAMED_KEYS ? " and " + (keys.size() - NAMED_KEYS) + " more" : "";
        return new Finding(
                shared ? Finding.CRITICAL : Finding.WARNING,
                "budget",
                first.policy(),
                "used up: requests of " + names + more + " get 429 until "
                        + (first.resetsAt().isEmpty() ? "" : first.resetsAt() + " or ") + "a top-up",
                keys.getFirst().since,
                "");
    }
}
