package io.weir.node.budget;

import io.weir.node.cluster.decide.RegionLoss;
import io.weir.node.models.ModelApi;
import io.weir.node.models.ModelBodies;
import io.weir.node.models.ModelRequest;
import io.weir.node.models.Operations;
import io.weir.node.state.CoreContext;
import io.weir.node.state.CoreModule;
import io.weir.node.state.DryRun;
import io.weir.node.state.KeyReader;
import io.weir.node.state.Limiter.Admission;
import io.weir.node.state.McpCall;
import io.weir.node.state.McpRound;
import io.weir.node.state.NetworkCounts;
import io.weir.node.state.Spending;
import io.weir.node.state.Thresholds;
import io.weir.node.support.Failures;
import io.weir.node.support.LogThrottle;
import io.weir.policy.api.Blame;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.admin.Money;
import io.weir.protocol.http.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reserves the most that a request can cost before it is forwarded. Its {@link Bill} settles that afterwards. A dry run only looks at the sum. */
final class BudgetFilter implements Filter {
    private static final Problem EXCEEDED = Problem.of(429, "budget-exceeded", "The budget does not cover the request");
    private static final Problem RESERVED = Problem.of(429, "budget-reserved", "The rest of the budget is reserved");
    private static final Problem NO_PRICE = Problem.of(403, "no-price", "The request has no price");
    private static final Problem UNBOUNDED = Problem.of(400, "unbounded-cost", "The cost of the request has no bound");
    private static final Problem UNDECIDED = Problem.of(503, "undecided", "The budget could not be checked")
            .withDetail("The cost of the request could not be reserved in its budget. The node's log has the cause.");
    private static final Logger LOG = LoggerFactory.getLogger(BudgetFilter.class);
    private static final LogThrottle FAILURES = new LogThrottle();

    private final BudgetPolicy policy;

    /** The policy of the route whose prices apply. */
    private final BudgetPolicy terms;

    private final KeyReader[] keys;
    private final ClusterState state;
    private final ModelBodies bodies;
    private final Operations others;
    private final BudgetCounters counters;
    private final @Nullable Thresholds thresholds;

    /** With a space before it; empty if it has no name. */
    private final String currency;

    private final CurrentPeriod period;

    BudgetFilter(BudgetPolicy policy, BudgetPolicy terms, CoreModule.CoreRoute route, CoreModule.CoreGateway gateway) {
        others = Operations.of(route.description());
        this.policy = policy;
        this.terms = terms;
        period = new CurrentPeriod(policy::periodEnd);
        keys = KeyReader.byNetwork(
                route.keyReaders(policy), gateway.service(NetworkCounts.class).of(policy, policy.period()));
        state = gateway.clusterState(policy);
        bodies = new ModelBodies(terms.maxBody(), gateway);
        counters = gateway.service(BudgetCounters.class);
        thresholds = Thresholds.of(gateway, "budget", policy.keys()).orElse(null);
        currency = (" " + gateway.configuration().defaults().currency()).stripTrailing();
    }

    @Override
    public String phase() {
        return "limit";
    }

    @Override
    public Outcome onRequest(FilterContext context) {
        return Operations.dependsOnBody(context)
                ? context.ifBody(() -> decide(context), () -> decide(context))
                : decide(context);
    }

    private Outcome decide(FilterContext context) {
        CoreContext exchange = CoreContext.of(context);
        McpCall call = exchange.attached(McpCall.class);
        if (call != null) {
            return call.tool().isEmpty() || !KeyReader.apply(keys, exchange)
                    ? Outcome.CONTINUE
                    : onTool(exchange, call.tool());
        }
        ModelApi api = ModelApi.of(exchange.request());
        if ((api == null || api.isOptional()) && others.has(exchange)) {
            return Outcome.CONTINUE;
        }
        if (api == null) {
            return deny(
                    exchange,
                    NO_PRICE.withDetail(
                            "A budget cannot count this operation, and it is not in " + Operations.FIELD + "."));
        }
        if (api.isFree() || DryRun.isReplay(exchange)) {
            return Outcome.CONTINUE;
        }
        return bodies.read(exchange, api, request -> onModel(exchange, request));
    }

    private Outcome onTool(CoreContext exchange, String tool) {
        Long price = terms.tools().find(tool);
        if (price == null) {
            return deny(exchange, NO_PRICE.withDetail("The budget has no price for this tool in tools."));
        }
        return price == 0
                ? Outcome.CONTINUE
                : reserve(exchange, bill(exchange, null, Spending.TOOL + tool), price, null);
    }

    private Outcome onModel(CoreContext exchange, ModelRequest request) throws ModelRequest.InvalidException {
        String model = request.model();
        Price price = terms.priceOf(model);
        if (price == null) {
            return deny(
                    exchange, NO_PRICE.withDetail("The budget has no price for the model " + model + " in prices."));
        }
        CostBound bound;
        try {
            bound = CostBound.of(request, price);
        } catch (CostBound.NoPriceException e) {
            return deny(
                    exchange,
                    NO_PRICE.withDetail(
                            "For this operation, the price of the model " + model + " needs " + e.getMessage() + "."));
        }
        for (String feature : bound.unbounded()) {
            if (!terms.allows(feature)) {
                return deny(
                        exchange,
                        UNBOUNDED.withDetail("It uses \"" + feature + "\". To allow that, the budget needs "
                                + CostBound.remedy(feature) + "."));
            }
        }
        Bill bill = bill(exchange, request, model);
        bill.hidesUsage |= bound.request().asksForUsage() && !request.asksForUsage();
        bill.showsCost &= terms.responseHeaders();
        bill.writtenLimit = Math.max(bill.writtenLimit, bound.writtenLimit());
        ModelBodies.replace(exchange, bound.request());
        return reserve(
                exchange,
                bill,
                bound.amount(),
                bound.isFixed()
                        ? null
                        : usage -> Charge.of(usage.inWordsOf(price, request.api()), model, price, terms));
    }

    /** The one that earlier budgets have begun for this provider, or a new one. */
    private Bill bill(CoreContext exchange, @Nullable ModelRequest request, String subject) {
        Bill earlier = exchange.attached(Bill.class);
        if (earlier != null && earlier.enter(policy.name())) {
            return earlier;
        }
        Bill bill = new Bill(exchange, counters, request, subject);
        bill.enter(policy.name());
        if (earlier != null) {
            earlier.end();
        } else if (request == null) {
            watchTool(exchange, bill);
        } else {
            exchange.meterResponse(() -> new UsageMeter(Objects.requireNonNull(exchange.attached(Bill.class))));
        }
        exchange.attach(bill);
        exchange.onEnd(bill::end);
        exchange.sendOnce();
        return bill;
    }

    /** A question to the user costs nothing, because the client then repeats the call. */
    private static void watchTool(CoreContext exchange, Bill bill) {
        McpRound round = exchange.attached(McpRound.class);
        exchange.onUpstreamHead(head -> {
            bill.onStatus(head.status());
            if (round == null) {
                bill.end();
            }
        });
        if (round != null) {
            round.onQuestion(() -> {
                bill.cancel();
                return CompletableFuture.completedFuture(true);
            });
        }
    }

    /** @param cost null if the amount is the cost */
    private Outcome reserve(CoreContext exchange, Bill bill, long amount, @Nullable Function<Usage, Charge> cost) {
        BudgetKey whose = BudgetKey.ofRequest(policy.keys(), keys, exchange);
        long ceiling = policy.amountOf(whose.text(), whose.plan());
        String key = whose.id();
        Instant end = period.end(exchange.clock().instant());
        DryRun dry = DryRun.of(exchange);
        if (dry != null) {
            return dry.isReplay()
                    ? Outcome.CONTINUE
                    : exchange.await(state.sum(key, end), sum -> {
                        long left = Math.max(0, ceiling + sum.added() - Math.max(sum.taken(), sum.settled()));
                        dry.note("would reserve " + Money.text(amount) + currency
                                + (ceiling == BudgetPolicy.UNLIMITED ? "" : "; " + Money.text(left) + " left"));
                        return amount <= left ? Outcome.CONTINUE : reject(exchange, amount, ceiling, sum, end);
                    });
        }
        Thresholds.Subject subject = thresholds == null ? null : Thresholds.Subject.of(exchange, policy.keys());
        CompletableFuture<Optional<ClusterState.Reservation>> reserved =
                state.reserve(key, amount, ceiling, end).toCompletableFuture();
        BiFunction<Optional<ClusterState.Reservation>, @Nullable Throwable, Admission> hold = (result, failure) -> {
            if (failure != null) {
                if (FAILURES.tryAcquire()) {
                    LOG.warn(
                            "the budget {} could not reserve the cost of a request: {}",
                            policy.name(),
                            Failures.unwrap(failure).toString());
                }
                return Admission.UNDECIDED;
            }
            result.ifPresent(reservation -> bill.add(
                    subject == null
                            ? reservation
                            : actual -> reservation
                                    .settle(actual)
                                    .thenRun(() -> report(subject, state.lastSeen(key, end), ceiling, 1, end)),
                    amount,
                    cost));
            return result.isPresent() ? Admission.ADMITTED : Admission.DENIED;
        };
        if (!reserved.isDone()) {
            exchange.extendWait(RegionLoss.ELECTION_NANOS);
        }
        // The bill gets the reservation even if the request has ended meanwhile.
        return exchange.await(
                reserved.isDone() ? reserved.handle(hold) : reserved.handleAsync(hold, exchange.loop()),
                decision -> switch (decision) {
                    case ADMITTED -> Outcome.CONTINUE;
                    case UNDECIDED, WAIT -> deny(exchange, UNDECIDED);
                    case DENIED ->
                        exchange.await(state.sum(key, end), sum -> {
                            if (subject != null) {
                                report(subject, sum, ceiling, amount, end);
                            }
                            if (Budgets.isUsedUp(ceiling + sum.added(), sum, amount)) {
                                counters.notices.onRejected(policy.name(), whose, amount, end);
                            }
                            return reject(exchange, amount, ceiling, sum, end);
                        });
                });
    }

    private void report(Thresholds.Subject subject, ClusterState.Sum sum, long ceiling, long needed, Instant end) {
        long limit = ceiling + sum.added();
        if (thresholds != null && limit > 0 && sum.settled() >= limit * Thresholds.WARNING) {
            thresholds.reached(new Thresholds.Use(
                    "budget",
                    policy.name(),
                    subject,
                    sum.settled(),
                    limit,
                    Budgets.isUsedUp(limit, sum.settled(), needed),
                    end));
        }
    }

    private Outcome reject(CoreContext exchange, long amount, long ceiling, ClusterState.Sum sum, Instant end) {
        long left = Math.max(0, ceiling + sum.added() - sum.settled());
        // The reservations may be those of a lost node, and the client is asked to repeat its request.
        exchange.log().blame(amount <= left ? Blame.GATEWAY : KeyReader.blame(keys, exchange));
        String detail = "The request can cost " + Money.text(amount) + currency + ", and " + Money.text(left) + currency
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
                            Long.toString(Duration.between(exchange.clock().instant(), end)
                                            .toSeconds()
                                    + 1));
        }
        return deny(exchange, EXCEEDED.withDetail(detail + (policy.period().isPresent() ? " until " + end : "") + "."));
    }

    private Outcome deny(CoreContext exchange, Problem problem) {
        exchange.log().deniedBy(policy.name());
        return exchange.deny(problem);
    }
}
