package io.weir.node.budget;

import io.weir.node.limits.CombinedKey;
import io.weir.node.models.ModelApi;
import io.weir.node.models.ModelBodies;
import io.weir.node.models.ModelRequest;
import io.weir.node.models.Operations;
import io.weir.node.state.CoreContext;
import io.weir.node.state.CoreModule;
import io.weir.node.state.DryRun;
import io.weir.node.state.KeyReader;
import io.weir.node.state.McpCall;
import io.weir.node.state.Spending;
import io.weir.node.state.Thresholds;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.admin.Money;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Reserves the most that a request can cost before it is forwarded. Its {@link Bill} settles that afterwards. A dry run only looks at the sum. */
final class BudgetFilter implements Filter {
    private static final Problem EXCEEDED = Problem.of(429, "budget-exceeded", "The budget does not cover the request");
    private static final Problem RESERVED = Problem.of(429, "budget-reserved", "The rest of the budget is reserved");
    private static final Problem NO_PRICE = Problem.of(403, "no-price", "The request has no price");
    private static final Problem UNBOUNDED = Problem.of(400, "unbounded-cost", "The cost of the request has no bound");

    private final BudgetPolicy policy;

    /** The policy of the route whose prices apply. */
    private final BudgetPolicy terms;

    private final KeyReader[] keys;
    private final ClusterState state;
    private final ModelBodies bodies;
    private final Operations others;
    private final BudgetCounters counters;
    private final @Nullable Thresholds thresholds;

    BudgetFilter(BudgetPolicy policy, BudgetPolicy terms, CoreModule.CoreRoute route, CoreModule.CoreGateway gateway) {
        byte[] routeKey = route.key();
        others = Operations.of(route.description());
        this.policy = policy;
        this.terms = terms;
        keys = policy.keys().stream().map(key -> KeyReader.of(key, routeKey)).toArray(KeyReader[]::new);
        state = gateway.clusterState(policy);
        bodies = new ModelBodies(terms.maxBody(), gateway);
        counters = gateway.service(BudgetCounters.class);
        thresholds = Thresholds.of(gateway, "budget", policy.keys()).orElse(null);
    }

    /** The key of {@link ClusterState}. */
    static String key(byte[] combined) {
        return new String(combined, StandardCharsets.ISO_8859_1);
    }

    @Override
    public String phase() {
        return "limit";
    }

    @Override
    public Outcome onRequest(FilterContext context) {
        CoreContext exchange = CoreContext.of(context);
        McpCall call = exchange.attached(McpCall.class);
        if (call != null) {
            return call.tool().isEmpty() || !KeyReader.apply(keys, exchange)
                    ? Outcome.CONTINUE
                    : onTool(exchange, call.tool());
        }
        ModelApi api = ModelApi.of(exchange.request());
        if (api == null) {
            return others.has(exchange)
                    ? Outcome.CONTINUE
                    : deny(
                            exchange,
                            NO_PRICE.withDetail("A budget cannot count this operation, and it is not in "
                                    + Operations.FIELD + "."));
        }
        if (api.isFree() || DryRun.isReplay(exchange)) {
            return Outcome.CONTINUE;
        }
        return bodies.read(exchange, request -> onModel(exchange, api, request));
    }

    private Outcome onTool(CoreContext exchange, String tool) {
        Long price = terms.tools().find(tool);
        if (price == null) {
            return deny(exchange, NO_PRICE.withDetail("The budget has no price for this tool."));
        }
        return price == 0
                ? Outcome.CONTINUE
                : reserve(exchange, bill(exchange, null, Spending.TOOL + tool), price, any -> price);
    }

    private Outcome onModel(CoreContext exchange, ModelApi api, ModelRequest request)
            throws ModelRequest.InvalidException {
        Price price = terms.prices().find(request.model());
        if (price == null) {
            return deny(
                    exchange, NO_PRICE.withDetail("The budget has no price for the model " + request.model() + "."));
        }
        CostBound bound = CostBound.of(api, request, price);
        for (String feature : bound.unbounded()) {
            if (!terms.allows(feature)) {
                return deny(
                        exchange,
                        UNBOUNDED.withDetail("It uses \"" + feature + "\", which the budget does not allow"
                                + (CostBound.isHiddenInput(feature) ? " for a model without max-input." : ".")));
            }
        }
        Bill bill = bill(exchange, api, request.model());
        bill.hidesUsage |= bound.request().asksForUsage() && !request.asksForUsage();
        ModelBodies.replace(exchange, bound.request());
        return reserve(exchange, bill, bound.amount(), price::of);
    }

    /** The one that earlier budgets have begun for this provider, or a new one. */
    private Bill bill(CoreContext exchange, @Nullable ModelApi api, String subject) {
        Bill earlier = exchange.attached(Bill.class);
        if (earlier != null && earlier.enter(policy.name())) {
            return earlier;
        }
        Bill bill = new Bill(exchange, counters, api, subject);
        bill.enter(policy.name());
        if (earlier != null) {
            earlier.end();
        } else if (api == null) {
            exchange.onUpstreamHead(head -> {
                if (head.status() < 300) {
                    bill.settle(Price.Tokens.NONE);
                } else {
                    bill.onError(head.status());
                }
            });
        } else {
            exchange.meterResponse(() -> {
                Bill current = Objects.requireNonNull(exchange.attached(Bill.class));
                return new UsageMeter(current, api, current.hidesUsage);
            });
        }
        exchange.attach(bill);
        exchange.onEnd(bill::end);
        exchange.sendOnce();
        return bill;
    }

    private Outcome reserve(CoreContext exchange, Bill bill, long amount, ToLongFunction<Price.Tokens> cost) {
        ConsumerPlan consumer = exchange.consumer();
        long ceiling = policy.amountOf(consumer == null ? "" : consumer.plan());
        String key = key(CombinedKey.of(keys, exchange));
        Instant end = policy.periodEnd(Instant.now());
        DryRun dry = DryRun.of(exchange);
        if (dry != null) {
            return dry.isReplay()
                    ? Outcome.CONTINUE
                    : exchange.await(state.sum(key, end), sum -> {
                        long left = Math.max(0, ceiling + sum.added() - Math.max(sum.taken(), sum.settled()));
                        dry.note("would reserve " + Money.text(amount) + "; " + Money.text(left) + " left");
                        return amount <= left ? Outcome.CONTINUE : reject(exchange, amount, ceiling, sum, end);
                    });
        }
        Thresholds.Subject subject = thresholds == null ? null : Thresholds.Subject.of(exchange, policy.keys());
        CompletableFuture<Optional<ClusterState.Reservation>> reserved =
                state.reserve(key, amount, ceiling, end).toCompletableFuture();
        Function<Optional<ClusterState.Reservation>, Boolean> hold = result -> {
            result.ifPresent(reservation -> bill.add(
                    subject == null
                            ? reservation
                            : actual -> reservation
                                    .settle(actual)
                                    .thenRun(() -> report(subject, state.lastSeen(key, end), ceiling, 1, end)),
                    amount,
                    cost));
            return result.isPresent();
        };
        // The bill gets the reservation even if the request has ended meanwhile.
        return exchange.await(
                reserved.isDone() ? reserved.thenApply(hold) : reserved.thenApplyAsync(hold, exchange.loop()),
                fits -> fits
                        ? Outcome.CONTINUE
                        : exchange.await(state.sum(key, end), sum -> {
                            if (subject != null) {
                                report(subject, sum, ceiling, amount, end);
                            }
                            return reject(exchange, amount, ceiling, sum, end);
                        }));
    }

    /** A budget is rarely spent to the last millionth. From 80 % on, it is used up when {@code needed} does not fit. */
    private void report(Thresholds.Subject subject, ClusterState.Sum sum, long ceiling, long needed, Instant end) {
        long limit = ceiling + sum.added();
        if (thresholds != null && limit > 0 && sum.settled() >= limit * Thresholds.WARNING) {
            thresholds.reached(new Thresholds.Use(
                    "budget", policy.name(), subject, sum.settled(), limit, needed > limit - sum.settled(), end));
        }
    }

    private Outcome reject(CoreContext exchange, long amount, long ceiling, ClusterState.Sum sum, Instant end) {
        long left = Math.max(0, ceiling + sum.added() - sum.settled());
        String detail = "The request can cost " + Money.text(amount) + ", and " + Money.text(left)
                + " are unspent in the budget " + policy.name();
        if (amount <= left) {
            exchange.response().addHeader("Retry-After", "1");
            return deny(
                    exchange,
                    RESERVED.withDetail(detail
                            + ". Too much of that is reserved for requests that run, or whose result was lost."));
        }
        if (policy.period().isPresent()) {
            exchange.response()
                    .addHeader(
                            "Retry-After",
                            Long.toString(Duration.between(Instant.now(), end).toSeconds() + 1));
        }
        return deny(exchange, EXCEEDED.withDetail(detail + (policy.period().isPresent() ? " until " + end : "") + "."));
    }

    private Outcome deny(CoreContext exchange, Problem problem) {
        exchange.log().deniedBy(policy.name());
        return exchange.deny(problem);
    }
}
