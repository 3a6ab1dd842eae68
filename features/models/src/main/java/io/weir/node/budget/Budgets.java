package io.weir.node.budget;

import io.weir.node.state.PolicyStates;
import io.weir.node.state.Thresholds;
import io.weir.policy.api.ClusterState;
import io.weir.protocol.admin.Money;
import io.weir.protocol.admin.SpendReport;
import java.time.InstantSource;
import java.util.concurrent.CompletionStage;

/** What is left of budgets, for reports. Thread-safe, never blocks. */
public record Budgets(PolicyStates states, InstantSource clock) {
    /** @param key as {@code CombinedKey} makes it */
    public CompletionStage<SpendReport.Budget> view(BudgetPolicy policy, byte[] key, String keyText, String plan) {
        return view(policy, BudgetKey.of(key, keyText, plan), 1);
    }

    /** @param needed the smallest reservation that was rejected; 1 if none is known */
    CompletionStage<SpendReport.Budget> view(BudgetPolicy policy, BudgetKey key, long needed) {
        return states.of(policy)
                .sum(key.id(), policy.periodEnd(clock.instant()))
                .thenApply(sum -> view(policy, key, needed, sum));
    }

    SpendReport.Budget view(BudgetPolicy policy, BudgetKey key, long needed, ClusterState.Sum sum) {
        long ceiling = policy.amountOf(key.text(), key.plan());
        long amount = ceiling + sum.added();
        long taken = Math.max(sum.taken(), sum.settled());
        boolean limited = ceiling != BudgetPolicy.UNLIMITED;
        return new SpendReport.Budget(
                policy.name(),
                key.text(),
                limited ? Money.text(amount) : "",
                Money.text(sum.added()),
                Money.text(sum.settled()),
                Money.text(limited ? taken - sum.settled() : 0),
                limited ? Money.text(Math.max(0, amount - taken)) : "",
                policy.period().isPresent() ? policy.periodEnd(clock.instant()).toString() : "",
                isUsedUp(amount, sum, needed));
    }

    /** A budget is rarely spent to the last millionth. From 80 % on, it is used up when a request does not fit. */
    static boolean isUsedUp(long amount, long spent, long needed) {
        return spent >= amount * Thresholds.WARNING && needed > amount - spent;
    }

    /** Also while reservations hold the rest, because those of a crashed node stay. */
    static boolean isUsedUp(long amount, ClusterState.Sum sum, long needed) {
        return isUsedUp(amount, sum.settled(), needed + Math.max(0, sum.taken() - sum.settled()));
    }

    CompletionStage<Boolean> topUp(BudgetPolicy policy, BudgetKey key, long amount, String id) {
        return states.of(policy).raise(key.id(), amount, policy.periodEnd(clock.instant()), id);
    }
}
