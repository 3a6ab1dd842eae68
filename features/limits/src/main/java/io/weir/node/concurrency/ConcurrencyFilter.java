package io.weir.node.concurrency;

import io.weir.config.model.Concurrency;
import io.weir.config.model.Importance;
import io.weir.config.model.Upstream;
import io.weir.node.concurrency.decide.GateTable;
import io.weir.node.concurrency.decide.SlotRequest;
import io.weir.node.concurrency.decide.SlotRequest.Verdict;
import io.weir.node.state.CoreContext;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.KeyReader;
import io.weir.node.state.UpstreamAdmission;
import io.weir.node.state.decide.Slot;
import io.weir.policy.api.Blame;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.hash.Rendezvous;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.value.ClientAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a slot of an upstream or of a policy's key for the rest of the exchange, or puts the request in the queue. Allocates nothing
 * while the node has a free slot.
 */
public final class ConcurrencyFilter implements UpstreamAdmission {
    public static final Problem BUSY = Problem.of(503, "upstream-busy", "The service is busy");
    public static final Problem LIMITED = Problem.of(429, "concurrency-limited", "Too many concurrent requests");

    /** The queue has its own time limits. This one is beyond the longest hold. */
    private static final long LONGEST_WAIT_NANOS = 86_400_000_000_000L;

    private final Limit usual;
    private final Map<String, Limit> plans;
    private final KeyReader[] keys;
    private final Problem problem;
    private @Nullable EndpointSlots endpoints;

    /**
     * @param policy the name for logs; null for an upstream
     * @param terms null for an upstream that only waits during holds
     */
    private record Limit(
            @Nullable String policy,
            ConcurrencyLimits limits,
            GateTable wide,
            GateTable scoped,
            @Nullable Concurrency terms) {
        static Limit of(@Nullable String policy, ConcurrencyLimits limits, String name, @Nullable Concurrency terms) {
            boolean regional = terms != null && terms.scope().isRegional();
            return new Limit(
                    policy, limits, limits.table(name), (regional ? limits.ofRegion : limits).table(name), terms);
        }

        /** Until regions are in effect, the whole gateway is one region. */
        GateTable table() {
            return limits.hasRegions ? scoped : wide;
        }
    }

    private ConcurrencyFilter(Limit usual, Map<String, Limit> plans, KeyReader[] keys, Problem problem) {
        this.usual = usual;
        this.plans = plans;
        this.keys = KeyReader.byNetwork(keys, () -> true);
        this.problem = problem;
    }

    public static ConcurrencyFilter of(Upstream upstream, ConcurrencyLimits limits) {
        Limit limit = Limit.of(
                null,
                limits,
                ConcurrencyLimits.UPSTREAM + upstream.name(),
                upstream.limits().concurrency().orElse(null));
        ConcurrencyFilter filter = new ConcurrencyFilter(limit, Map.of(), new KeyReader[0], BUSY);
        filter.endpoints = upstream.limits()
                .endpointConcurrency()
                .map(terms -> new OfEndpoints(
                        Limit.of(null, limits, ConcurrencyLimits.ENDPOINT + upstream.name(), terms), terms))
                .orElse(null);
        return filter;
    }

    public static ConcurrencyFilter of(Concurrency.PerKey policy, KeyReader[] keys, ConcurrencyLimits limits) {
        Map<String, Limit> plans = new HashMap<>();
        policy.plans().forEach((plan, terms) -> plans.put(plan, limit(policy.name() + "/" + plan, terms, limits)));
        return new ConcurrencyFilter(limit(policy.name(), policy.limit(), limits), plans, keys, LIMITED);
    }

    private static Limit limit(String name, Concurrency terms, ConcurrencyLimits limits) {
        return Limit.of(name, limits, ConcurrencyLimits.POLICY + name, terms);
    }

    @Override
    public String phase() {
        return "queue";
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (!KeyReader.apply(keys, exchange)) {
            return Outcome.CONTINUE;
        }
        Limit limit = limitOf(exchange);
        Concurrency terms = limit.terms();
        boolean onHold = limit.table().isOnHold();
        if (terms == null && !onHold) {
            return Outcome.CONTINUE;
        }
        long key = key(exchange);
        // Read the clock afresh: a paused process must find its lease expired.
        Slot slot = terms == null || onHold ? null : limit.table().tryAcquire(key, terms, System.nanoTime());
        CoreContext context = CoreContext.of(exchange);
        if (slot != null) {
            context.releaseAtEnd(slot);
            return Outcome.CONTINUE;
        }
        context.extendWaitUpToTotal(LONGEST_WAIT_NANOS);
        Consumer<Verdict> resume = verdict -> resume(exchange, limit, verdict);
        context.releaseAtEnd(
                new Waiting(limit, key, context.importance(), client(exchange), exchange.loop(), resume).enqueue());
        return Outcome.WAIT;
    }

    private void resume(FilterContext exchange, Limit limit, Verdict verdict) {
        if (verdict == Verdict.ADMITTED) {
            exchange.resume(Outcome.CONTINUE);
            return;
        }
        if (limit.policy() != null) {
            exchange.log().deniedBy(limit.policy());
        }
        exchange.log().blame(limit.table().isOnHold() ? Blame.GATEWAY : KeyReader.blame(keys, exchange));
        exchange.response().addHeader("Retry-After", "1");
        exchange.resume(exchange.deny(verdict == Verdict.TIMED_OUT ? late(problem) : problem));
    }

    private static Problem late(Problem problem) {
        return problem.withDetail("The request has waited too long.");
    }

    @Override
    public @Nullable EndpointSlots endpoints() {
        return endpoints;
    }

    @Override
    public boolean isOnHold() {
        return usual.table().isOnHold();
    }

    @Override
    public Slot acquire(Executor loop, Consumer<Boolean> then) {
        Concurrency terms = usual.terms();
        Slot slot = terms == null ? Slot.NONE : usual.table().tryAcquire(0, terms, System.nanoTime());
        if (slot != null) {
            loop.execute(() -> then.accept(true));
            return slot;
        }
        return new Waiting(usual, 0, Importance.LOW, 0, loop, verdict -> then.accept(verdict == Verdict.ADMITTED))
                .enqueue();
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        Limit limit = limitOf(exchange);
        Concurrency terms = limit.terms();
        if (!KeyReader.apply(keys, exchange)) {
            note.accept("does not count this request");
        } else if (limit.table().isOnHold()) {
            note.accept("waits until the hold ends");
        } else if (terms != null) {
            note.accept((terms.isAdaptive() ? "adaptive concurrency limit" : "at most " + terms.max() + " at a time")
                    + (terms.scope().isRegional() ? " in each region" : ""));
        }
        return Outcome.CONTINUE;
    }

    private Limit limitOf(FilterContext exchange) {
        ConsumerPlan consumer = plans.isEmpty() ? null : exchange.consumer();
        return consumer == null ? usual : plans.getOrDefault(consumer.plan(), usual);
    }

    /** Requests without a part of the key share its empty value. */
    private long key(FilterContext exchange) {
        long hash = 0;
        for (KeyReader key : keys) {
            byte[] array = key.array(exchange);
            hash = Rendezvous.mix(hash) + key.hash(array, key.range(exchange, array));
        }
        return hash;
    }

    private static long client(FilterContext exchange) {
        ConsumerPlan consumer = exchange.consumer();
        byte[] address = exchange.head().clientAddress();
        return consumer == null
                ? Rendezvous.hash(address, ClientAddress.start(address), ClientAddress.end(address))
                : Rendezvous.hash(consumer.keyBytes(), 0, consumer.keyBytes().length);
    }

    /** One key for each endpoint. */
    private record OfEndpoints(Limit limit, Concurrency terms) implements EndpointSlots {
        @Override
        public @Nullable Slot tryAcquire(EndpointPlan endpoint) {
            return limit.table().tryAcquire(Rendezvous.hash(endpoint.id()), terms, System.nanoTime());
        }

        @Override
        public boolean isFull(EndpointPlan endpoint) {
            return limit.table().isFull(Rendezvous.hash(endpoint.id()));
        }

        @Override
        public Slot await(
                EndpointPlan endpoint, @Nullable CoreContext exchange, Executor loop, Consumer<Admission> then) {
            return new Waiting(
                            limit,
                            Rendezvous.hash(endpoint.id()),
                            exchange == null ? Importance.LOW : exchange.importance(),
                            exchange == null ? 0 : client(exchange),
                            loop,
                            verdict -> then.accept(Admission.valueOf(verdict.name())))
                    .enqueue();
        }

        @Override
        public Duration maxWait() {
            return terms.maxWait();
        }

        @Override
        public Problem reject(Admission reason) {
            limit.table().countRejection();
            return reason == Admission.TIMED_OUT ? late(BUSY) : BUSY;
        }
    }

    private static final class Waiting extends SlotRequest {
        private final Executor loop;
        private final Consumer<Verdict> then;

        Waiting(Limit limit, long key, Importance importance, long client, Executor loop, Consumer<Verdict> then) {
            super(limit.table(), key, limit.terms(), importance, client);
            this.loop = loop;
            this.then = then;
        }

        @Override
        protected void onVerdict(Verdict verdict) {
            try {
                loop.execute(() -> {
                    if (!hasEnded()) {
                        then.accept(verdict);
                    }
                });
            } catch (RejectedExecutionException stopping) {
                // The connection is closed with its loop.
            }
        }
    }
}
