package io.weir.node.limits;

import io.weir.config.model.Policy;
import io.weir.node.limits.decide.JsonScanner;
import io.weir.node.state.CoreContext;
import io.weir.node.state.KeyReader;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.Admission;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.PortalLink;
import io.weir.node.state.Replaying;
import io.weir.node.state.Thresholds;
import io.weir.policy.api.Blame;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Digits;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts a request in its key's bucket and quota, and reports the remainder in each response
 * (draft-ietf-httpapi-ratelimit-headers). Requests without the key share one bucket. A rate allocates nothing while the node
 * holds a lease.
 */
public final class RateLimitFilter implements Filter {
    public static final Problem LIMITED = Problem.of(429, "rate-limited", "Too many requests");
    public static final Problem EXCEEDED = Problem.of(429, "quota-exceeded", "The quota is used up");
    private static final Problem UNDECIDED = Problem.of(503, "undecided", "The quota could not be checked")
            .withDetail("The request could not be counted in its quota.");
    /** Most languages print large and small floating-point numbers with an exponent. */
    private static final Pattern COST =
            Pattern.compile("\\+?(?:[0-9]++(?:\\.[0-9]*+)?|\\.[0-9]++)(?:[eE][+-]?[0-9]++)?");

    private static final ThreadLocal<Scratch> SCRATCH = ThreadLocal.withInitial(Scratch::new);

    private final KeyReader[] keys;
    private final CompiledRateLimit terms;

    /** The policy of the route that may replay a request, and the terms for such a request. */
    private final @Nullable Replaying replaying;

    private final @Nullable CompiledRateLimit termsIfReplayable;

    /** Per-loop scratch space, valid within one call. */
    private static final class Scratch {
        final LimitStatus response = new LimitStatus();
        final CombinedKey key = new CombinedKey();
        final HeaderLineBuilder line = new HeaderLineBuilder();
    }

    public RateLimitFilter(KeyReader[] keys, CompiledRateLimit terms) {
        this(keys, terms, null, null);
    }

    private RateLimitFilter(
            KeyReader[] keys,
            CompiledRateLimit terms,
            @Nullable Replaying replaying,
            @Nullable CompiledRateLimit termsIfReplayable) {
        this.keys = keys;
        this.terms = terms;
        this.replaying = replaying;
        this.termsIfReplayable = termsIfReplayable;
    }

    /** The same filter, but it leaves the quota of a request that may be replayed to {@link #after}. */
    RateLimitFilter before(Replaying policy) {
        return new RateLimitFilter(keys, terms, policy, terms.only(true, false));
    }

    /** Counts only that quota. It runs when the request has turned out to be new. */
    RateLimitFilter after(Replaying policy) {
        return new RateLimitFilter(keys, terms.only(false, false), policy, terms.only(false, true));
    }

    RateLimitFilter withoutQuota() {
        return new RateLimitFilter(keys, terms.only(true, false), null, null);
    }

    private CompiledRateLimit termsOf(FilterContext exchange) {
        boolean replayable = replaying != null && replaying.mayReplay(exchange.head());
        return (replayable ? Objects.requireNonNull(termsIfReplayable) : terms).of(exchange.consumer());
    }

    @Override
    public String phase() {
        return "limit";
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (!KeyReader.apply(keys, exchange)) {
            return Outcome.CONTINUE;
        }
        Scratch scratch = SCRATCH.get();
        scratch.key.clear();
        for (KeyReader key : keys) {
            byte[] array = key.array(exchange);
            long range = key.range(exchange, array);
            int start = range == KeyReader.NONE ? 0 : KeyReader.start(range);
            int end = range == KeyReader.NONE ? 0 : KeyReader.end(range);
            byte[] decoded = key.decoded(array, start, end);
            if (decoded != null) {
                array = decoded;
                start = 0;
                end = decoded.length;
            }
            if (keys.length == 1) {
                return admit(exchange, array, start, end, scratch.response);
            }
            scratch.key.add(array, start, end);
        }
        return admit(exchange, scratch.key.array(), 0, scratch.key.length(), scratch.response);
    }

    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        if (!KeyReader.apply(keys, exchange)) {
            note.accept("does not count this request");
            return Outcome.CONTINUE;
        }
        CompiledRateLimit own = termsOf(exchange);
        return LimitExplanation.decide(
                exchange, own.policy, CombinedKey.of(keys, exchange), own.countsRate(), own.notices != null);
    }

    private Outcome admit(FilterContext exchange, byte[] key, int start, int end, LimitStatus status) {
        CompiledRateLimit own = termsOf(exchange);
        exchange.log().cost(own.cost.tokens());
        if (own.cost.tokens() > 1) {
            own.bill(exchange, own.cost.tokens());
        }
        QuotaUse use = own.notices == null ? null : QuotaUse.begin(exchange, own.notices);
        for (int i = 0; i < own.meters.length; i++) {
            Admission admission = own.meters[i].limiter.admit(key, start, end, exchange.nowNanos(), status);
            if (admission == Admission.WAIT) {
                new PendingRequest(exchange, own, Arrays.copyOfRange(key, start, end), i, use).await();
                return own.shadow ? Outcome.CONTINUE : Outcome.WAIT;
            }
            Outcome outcome = conclude(exchange, own, own.meters[i], admission, status, use);
            if (admission != Admission.ADMITTED) {
                return outcome;
            }
        }
        if (!own.cost.isFixed() && (own.meters.length > 0 || replaying == null)) {
            new PendingRequest(exchange, own, Arrays.copyOfRange(key, start, end), own.meters.length, use).watchCost();
        }
        return Outcome.CONTINUE;
    }

    /** In shadow mode the exchange is not used, because it may have ended. */
    private Outcome conclude(
            FilterContext exchange,
            CompiledRateLimit terms,
            Meter meter,
            Admission admission,
            LimitStatus status,
            @Nullable QuotaUse use) {
        QuotaUse quota = meter.isQuota ? use : null;
        if (quota != null && admission == Admission.ADMITTED) {
            quota.onAdmitted(status);
        }
        if (terms.shadow) {
            if (admission == Admission.DENIED) {
                terms.limiters.shadowDenied(terms.name);
            }
            return Outcome.CONTINUE;
        }
        if (admission == Admission.UNDECIDED) {
            exchange.log().deniedBy(terms.name);
            return exchange.deny(UNDECIDED);
        }
        exchange.response().addLine(meter.policyLine, 0, meter.policyLine.length);
        long resetSeconds = ceilSeconds(status.resetNanos());
        HeaderLineBuilder line = SCRATCH.get().line;
        line.begin(meter.lineStart)
                .number(status.remaining() * meter.unit)
                .text(";t=")
                .number(resetSeconds);
        exchange.response().addLine(line.bytes(), 0, line.length());
        if (admission == Admission.ADMITTED) {
            return Outcome.CONTINUE;
        }
        exchange.response().addHeader("Retry-After", Long.toString(Math.max(1, resetSeconds)));
        exchange.log().deniedBy(terms.name);
        exchange.log().blame(status.isPrecaution() ? Blame.GATEWAY : KeyReader.blame(keys, exchange));
        return exchange.deny(quota == null ? LIMITED : quota.onDenied(status));
    }

    /** A request whose admission or cost is not known yet. Confined to its loop. */
    private final class PendingRequest implements Limiter.Waiter {
        private final FilterContext exchange;
        private final Executor loop;
        private final CompiledRateLimit terms;
        private final byte[] key;
        private final @Nullable QuotaUse use;

        /** The number of meters that have admitted it. */
        private int passed;

        /** The whole cost, as far as it is known, and the part of it that has been taken. */
        private long cost = 1;

        private long charged = 1;

        PendingRequest(
                FilterContext exchange, CompiledRateLimit terms, byte[] key, int passed, @Nullable QuotaUse use) {
            this.use = use;
            this.exchange = exchange;
            this.loop = exchange.loop();
            this.terms = terms;
            this.key = key;
            this.passed = passed;
        }

        void await() {
            watchCost();
            if (!terms.shadow) {
                CoreContext.of(exchange).extendWait(terms.meters[passed].limiter.extraWaitNanos());
            }
            terms.meters[passed].limiter.await(key, 0, key.length, loop, this);
        }

        @Override
        public void decided(Admission admission, LimitStatus status) {
            Outcome outcome = conclude(exchange, terms, terms.meters[passed], admission, status, use);
            if (admission == Admission.ADMITTED && ++passed < terms.meters.length) {
                Limiter next = terms.meters[passed].limiter;
                Admission local = next.admit(key, 0, key.length, System.nanoTime(), status);
                if (local == Admission.WAIT) {
                    awaitAgain(next);
                } else {
                    decided(local, status);
                }
            } else if (terms.shadow) {
                charge(); // the response may have been faster than the decision
            } else {
                exchange.resume(outcome);
            }
        }

        /** A further meter has its whole time, however long the earlier ones have taken. */
        private void awaitAgain(Limiter next) {
            if (!terms.shadow) {
                CoreContext.of(exchange).extendWait(next.extraWaitNanos());
                exchange.resume(Outcome.WAIT);
            }
            next.await(key, 0, key.length, loop, this);
        }

        void watchCost() {
            HeaderName header = terms.costHeader;
            if (header != null) {
                Consumer<ParsedResponse> listener = head -> onCost(cost(head, header));
                CoreContext.of(exchange).onUpstreamHead(listener);
                CoreContext.of(exchange).onUntranslatedHead(listener);
            } else if (!terms.cost.isFixed()) {
                CoreContext.of(exchange)
                        .meterResponse(() -> new BodyCost(terms.cost, terms.costPointers, this::onCost));
            }
        }

        private void onCost(long whole) {
            cost = Math.max(cost, whole);
            exchange.log().cost(cost);
            // A limit takes one token before it knows the cost, but a bill has what was reported.
            terms.bill(exchange, whole);
            charge();
        }

        private void charge() {
            if (cost > charged && passed == terms.meters.length) {
                for (Meter meter : terms.meters) {
                    meter.limiter.charge(key, cost - charged);
                }
                charged = cost;
            }
        }

        private static long cost(ParsedResponse head, HeaderName name) {
            HeaderTable headers = head.headers();
            String value = null;
            for (int i = 0; i < headers.count(); i++) {
                if (name.matches(head.buffer(), headers.nameStart(i), headers.nameEnd(i))) {
                    value = new String(
                            head.buffer(),
                            headers.valueStart(i),
                            headers.valueEnd(i) - headers.valueStart(i),
                            StandardCharsets.ISO_8859_1);
                }
            }
            return value == null || !COST.matcher(value).matches()
                    ? 1
                    : (long) Math.min(Policy.Cost.MAX, Math.ceil(Double.parseDouble(value)));
        }
    }

    /** A bucket or a quota, with its precomputed headers. */
    private static final class Meter {
        final Limiter limiter;
        final boolean isQuota;

        /** Tokens for each unit that the limiter reports. */
        final long unit;

        /** The header line that describes the limit, without the line ending. */
        final byte[] policyLine;

        /** The prefix of the header line that reports the remainder. */
        final byte[] lineStart;

        Meter(Limiter limiter, boolean isQuota, long unit, String name, String parameters) {
            this.limiter = limiter;
            this.isQuota = isQuota;
            this.unit = unit;
            policyLine = Octets.ascii("RateLimit-Policy: \"" + name + "\";" + parameters);
            lineStart = Octets.ascii("RateLimit: \"" + name + "\";r=");
        }
    }

    private static long ceilSeconds(long nanos) {
        return nanos <= 0 ? 0 : (nanos - 1) / 1_000_000_000 + 1;
    }

    /** Builds a header line without allocating. One per event loop. */
    private static final class HeaderLineBuilder {
        private byte[] bytes = new byte[256];
        private int length;

        HeaderLineBuilder begin(byte[] start) {
            length = 0;
            room(start.length);
            System.arraycopy(start, 0, bytes, 0, start.length);
            length = start.length;
            return this;
        }

        HeaderLineBuilder text(String ascii) {
            room(ascii.length());
            for (int i = 0; i < ascii.length(); i++) {
                bytes[length++] = (byte) ascii.charAt(i);
            }
            return this;
        }

        /** @param value negative values are written as 0 */
        HeaderLineBuilder number(long value) {
            room(Digits.MAX);
            length = Digits.write(bytes, length, Math.max(0, value));
            return this;
        }

        private void room(int more) {
            if (bytes.length - length < more) {
                bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + more));
            }
        }

        byte[] bytes() {
            return bytes;
        }

        int length() {
            return length;
        }
    }

    /** The limiters of a policy, with its per-plan overrides. Immutable. */
    public static final class CompiledRateLimit {
        private final Policy.RateLimit policy;
        private final String name;
        private final Limiters limiters;
        private final boolean shadow;
        private final Policy.Cost cost;
        private final JsonScanner.Pointers costPointers;
        private final @Nullable HeaderName costHeader;

        /** The bucket comes first, so that requests which it denies do not use the quota. */
        private final Meter[] meters;

        /** Null unless one of the meters is a quota. */
        private final @Nullable QuotaNotices notices;

        private final String[] plans;
        private final CompiledRateLimit[] ofPlans;

        public CompiledRateLimit(Policy.RateLimit policy, Limiters limiters) {
            this(policy, limiters, Optional.empty(), List.of());
        }

        /** @param portals those that a used-up quota may link to */
        CompiledRateLimit(
                Policy.RateLimit policy, Limiters limiters, Optional<Thresholds> thresholds, List<PortalLink> portals) {
            this.policy = policy;
            this.limiters = limiters;
            name = policy.name();
            shadow = policy.shadow();
            cost = policy.cost();
            costPointers = BodyCost.pointers(cost);
            costHeader = cost.responseHeader().map(HeaderName::of).orElse(null);
            meters = meters(policy, limiters);
            notices = policy.allowance().quota().isPresent()
                    ? new QuotaNotices(policy, shadow ? Optional.empty() : thresholds, portals)
                    : null;
            plans = policy.plans().keySet().toArray(String[]::new);
            ofPlans = policy.plans().keySet().stream()
                    .map(plan -> new CompiledRateLimit(policy.ofPlan(plan), limiters, thresholds, portals))
                    .toArray(CompiledRateLimit[]::new);
        }

        private CompiledRateLimit(CompiledRateLimit whole, boolean rate, boolean quota) {
            policy = whole.policy;
            limiters = whole.limiters;
            name = whole.name;
            shadow = whole.shadow;
            cost = whole.cost;
            costPointers = whole.costPointers;
            costHeader = whole.costHeader;
            meters = Stream.of(whole.meters)
                    .filter(meter -> meter.isQuota ? quota : rate)
                    .toArray(Meter[]::new);
            notices = quota ? whole.notices : null;
            plans = whole.plans;
            ofPlans =
                    Stream.of(whole.ofPlans).map(plan -> plan.only(rate, quota)).toArray(CompiledRateLimit[]::new);
        }

        CompiledRateLimit only(boolean rate, boolean quota) {
            return new CompiledRateLimit(this, rate, quota);
        }

        private void bill(FilterContext exchange, long units) {
            if (policy.setsUnits()) {
                CoreContext.of(exchange).billUnits(units);
            }
        }

        private boolean countsRate() {
            return Stream.of(meters).anyMatch(meter -> !meter.isQuota);
        }

        private static Meter[] meters(Policy.RateLimit policy, Limiters limiters) {
            List<Meter> meters = new ArrayList<>();
            if (policy.allowance().hasRate()) {
                // Without the margin, rounding errors turn some windows of 60 s into 61 s.
                long window = Math.max(1, (long) Math.ceil(policy.burst() / policy.ratePerSecond() - 1e-9));
                meters.add(new Meter(
                        limiters.of(policy),
                        false,
                        policy.cost().tokens(),
                        policy.name(),
                        "q=" + policy.burst() + ";w=" + window));
            }
            String name = meters.isEmpty() ? policy.name() : policy.name() + ":quota";
            policy.allowance()
                    .quota()
                    .ifPresent(quota ->
                            meters.add(new Meter(limiters.quota(policy), true, 1, name, "q=" + quota.requests())));
            return meters.toArray(Meter[]::new);
        }

        /** @param consumer null if unauthenticated */
        CompiledRateLimit of(@Nullable ConsumerPlan consumer) {
            if (consumer != null) {
                for (int i = 0; i < plans.length; i++) {
                    if (plans[i].equals(consumer.plan())) {
                        return ofPlans[i];
                    }
                }
            }
            return this;
        }
    }
}
