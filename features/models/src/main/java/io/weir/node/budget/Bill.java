package io.weir.node.budget;

import io.weir.node.models.ModelApi;
import io.weir.node.state.CoreContext;
import io.weir.node.state.Spending;
import io.weir.node.state.Spending.Spend;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.ConsumerPlan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The reservations of all budgets for one request at one provider, and their settlement. Confined to the request's loop. */
final class Bill {
    private final CoreContext exchange;
    private final BudgetCounters counters;
    private final String subject;
    private final int sentBefore;
    private final List<Hold> holds = new ArrayList<>(2);
    private final Set<String> policies = new HashSet<>(4);
    private boolean closed;

    /** Null for the call of a tool. */
    private final @Nullable ModelApi api;

    boolean hidesUsage;

    private record Hold(ClusterState.Reservation reservation, long amount, ToLongFunction<Price.Tokens> cost) {}

    /** @param subject the model, or the tool as in {@link Spending} */
    Bill(CoreContext exchange, BudgetCounters counters, @Nullable ModelApi api, String subject) {
        this.exchange = exchange;
        this.counters = counters;
        this.api = api;
        this.subject = subject;
        sentBefore = exchange.timesSent();
    }

    /** Returns false if the policy has been here before: the request is then on its way to another provider. */
    boolean enter(String policy) {
        return policies.add(policy);
    }

    /** The reservation may arrive after the request has ended. */
    void add(ClusterState.Reservation reservation, long amount, ToLongFunction<Price.Tokens> cost) {
        if (closed) {
            reservation.settle(0);
        } else {
            holds.add(new Hold(reservation, amount, cost));
        }
    }

    /** Providers do not charge for their errors. These statuses come from proxies in front of them, which do not know the result. */
    void onError(int status) {
        if (status != 502 && status != 504 && (status < 520 || status > 528)) {
            cancel();
        }
    }

    void settle(Price.Tokens tokens) {
        close(hold -> hold.cost.applyAsLong(tokens), tokens, false);
    }

    /** No response has stated the cost. */
    void end() {
        if (exchange.timesSent() == sentBefore) {
            cancel();
        } else {
            close(Hold::amount, Price.Tokens.NONE, true);
        }
    }

    private void cancel() {
        if (!closed) {
            closed = true;
            holds.forEach(hold -> hold.reservation.settle(0));
        }
    }

    private void close(ToLongFunction<Hold> cost, Price.Tokens tokens, boolean unknown) {
        if (closed || holds.isEmpty()) {
            closed = true;
            return;
        }
        closed = true;
        long highest = 0;
        boolean overran = false;
        for (Hold hold : holds) {
            long amount = cost.applyAsLong(hold);
            hold.reservation.settle(amount);
            highest = Math.max(highest, amount);
            overran |= amount > hold.amount;
        }
        ConsumerPlan consumer = exchange.consumer();
        // The policy mcp counts the calls of tools.
        Spend spend = new Spend(
                api == null ? 0 : 1,
                tokens.allInput(),
                tokens.cachedInput(),
                tokens.output(),
                highest,
                unknown ? 1 : 0);
        counters.add(consumer == null ? "" : consumer.key(), subject, spend, overran);
    }
}
