package io.weir.node.budget;

import io.weir.node.models.ModelRequest;
import io.weir.node.state.CoreContext;
import io.weir.node.state.ModelUse;
import io.weir.node.state.Spending.Spend;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.ConsumerPlan;
import io.weir.protocol.http.ResponseHeaderLines;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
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
    private boolean responded;

    /** As the client has sent it. Null for the call of a tool. */
    final @Nullable ModelRequest request;

    /** The client has not asked for the event with the usage, and may fail on it. */
    boolean hidesUsage;

    /** No budget forbids that the response states its cost. */
    boolean showsCost = true;

    /** See {@link CostBound#writtenLimit}. */
    long writtenLimit;

    /** @param cost null if the amount is the cost */
    private record Hold(
            ClusterState.Reservation reservation,
            long amount,
            @Nullable Function<Usage, Charge> cost) {}

    /** @param subject the model, or the tool as in {@link Spending} */
    Bill(CoreContext exchange, BudgetCounters counters, @Nullable ModelRequest request, String subject) {
        this.exchange = exchange;
        this.counters = counters;
        this.request = request;
        this.subject = subject;
        sentBefore = exchange.timesSent();
    }

    /** Returns false if the policy has been here before: the request is then on its way to another provider. */
    boolean enter(String policy) {
        return policies.add(policy);
    }

    /** The reservation may arrive after the request has ended. */
    void add(ClusterState.Reservation reservation, long amount, @Nullable Function<Usage, Charge> cost) {
        if (closed) {
            reservation.settle(0);
        } else {
            holds.add(new Hold(reservation, amount, cost));
        }
    }

    /** Providers do not charge for their errors. 502, 504 and 52x come from proxies in front of them, which do not know the result. */
    void onStatus(int status) {
        responded = status < 300;
        if (!responded && status != 502 && status != 504 && (status < 520 || status > 528)) {
            cancel();
        }
    }

    boolean needsUsage() {
        for (Hold hold : holds) {
            if (hold.cost != null) {
                return true;
            }
        }
        return false;
    }

    /** @param named the model as the response has it */
    void settle(Usage usage, String named) {
        if (!closed) {
            long output = usage.sum(kind -> !kind.isInput());
            exchange.attach(ModelUse.of(exchange)
                    .withTokens(
                            named, usage.sum(TokenKind::isInput), usage.sum(TokenKind.CACHED_INPUT::equals), output));
            if (writtenLimit > 0 && output == writtenLimit) {
                counters.notices.warn(
                        subject,
                        "a response was cut at " + writtenLimit
                                + " tokens, because the client had sent no limit; raise max-output");
            }
            close(usage);
        }
    }

    /** No response has stated a usage. */
    void end() {
        if (exchange.timesSent() == sentBefore) {
            cancel();
        } else if (!closed) {
            close(null);
        }
    }

    void cancel() {
        if (!closed) {
            closed = true;
            holds.forEach(hold -> hold.reservation.settle(0));
        }
    }

    /** The reports get the charge of the budget with the highest prices. */
    private void close(@Nullable Usage usage) {
        closed = true;
        Charge highest = null;
        boolean unknown = !responded;
        boolean overran = false;
        for (Hold hold : holds) {
            Charge charge =
                    usage == null || hold.cost == null ? Charge.fixed(subject, hold.amount) : hold.cost.apply(usage);
            if (!charge.gaps().isEmpty()) {
                charge.gaps()
                        .forEach(gap -> counters.notices.warn(
                                subject, "requests cost at least their reservation, because " + gap));
                charge = charge.atLeast(hold.amount);
            }
            hold.reservation.settle(charge.amount());
            unknown |= !charge.gaps().isEmpty() || usage == null && hold.cost != null;
            overran |= charge.amount() > hold.amount;
            highest = highest == null || charge.amount() > highest.amount() ? charge : highest;
        }
        if (highest != null) {
            report(highest, unknown);
            if (overran) {
                counters.onOverrun(subject);
            }
        }
    }

    private void report(Charge charge, boolean unknown) {
        exchange.attach(ModelUse.of(exchange).plusCost(charge.amount()));
        ConsumerPlan consumer = exchange.consumer();
        charge.byModel().forEach((model, line) -> {
            boolean own = model.equals(subject);
            // The policy mcp counts the calls of tools.
            Spend spend = new Spend(
                    own && request != null ? 1 : 0,
                    line.inputTokens(),
                    line.cachedTokens(),
                    line.outputTokens(),
                    Price.roundUp(line.cost()),
                    own && unknown ? 1 : 0);
            counters.add(consumer == null ? "" : consumer.key(), model, spend);
        });
    }

    /** Adds what is known of the request so far. */
    ResponseHeaderLines describe(ResponseHeaderLines lines) {
        if (!showsCost) {
            return lines;
        }
        ModelUse use = ModelUse.of(exchange);
        lines.drop("weir-input-tokens", "weir-cached-tokens", "weir-output-tokens", "weir-cost")
                .set("Weir-Model", subject);
        if (use.inputTokens() >= 0) {
            lines.add("Weir-Input-Tokens", Long.toString(use.inputTokens()))
                    .add("Weir-Cached-Tokens", Long.toString(use.cachedTokens()))
                    .add("Weir-Output-Tokens", Long.toString(use.outputTokens()));
        }
        return closed && use.cost() >= 0 ? lines.add("Weir-Cost", use.costText()) : lines;
    }
}
