package io.weir.node.budget;

import io.weir.node.state.PolicyStates;
import io.weir.protocol.admin.Money;
import io.weir.protocol.admin.SpendReport;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletionStage;

/** What is left of budgets, for reports. Thread-safe, never blocks. */
public record Budgets(PolicyStates states, InstantSource clock) {
    /** @param key as {@code CombinedKey} makes it */
    public CompletionStage<SpendReport.Budget> view(BudgetPolicy policy, byte[] key, String keyText, String plan) {
        Instant end = policy.periodEnd(clock.instant());
        return states.of(policy).sum(BudgetFilter.key(key), end).thenApply(sum -> {
            long amount = policy.amountOf(plan) + sum.added();
            long taken = Math.max(sum.taken(), sum.settled());
            return new SpendReport.Budget(
                    policy.name(),
                    keyText,
                    Money.text(amount),
                    Money.text(sum.added()),
                    Money.text(sum.settled()),
                    Money.text(taken - sum.settled()),
                    Money.text(Math.max(0, amount - taken)),
                    policy.period().isPresent() ? end.toString() : "");
        });
    }

    CompletionStage<Boolean> topUp(BudgetPolicy policy, byte[] key, long amount, String id) {
        return states.of(policy).raise(BudgetFilter.key(key), amount, policy.periodEnd(clock.instant()), id);
    }
}
