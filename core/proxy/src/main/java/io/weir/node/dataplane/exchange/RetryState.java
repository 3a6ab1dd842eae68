package io.weir.node.dataplane.exchange;

import io.weir.config.model.Upstream.Retry;
import io.weir.node.dataplane.decide.RetryRules;
import io.weir.node.dataplane.exchange.LoopExchanges.ForwardingRules;
import io.weir.node.dataplane.exchange.LoopExchanges.UpstreamState;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.Snapshot;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.ParsedResponse;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the endpoints an exchange has tried and decides whether and when to retry. Does no I/O. Reused; confined to
 * its loop.
 */
final class RetryState {
    /** A backend often closes several idle connections at once. */
    private static final int MAX_STALE_REPEATS = 2;

    /** Under load, a request may miss the end of several connections in a row. */
    static final int MAX_LATE_REPEATS = 10;

    private final Exchange exchange;
    private final LoopExchanges traffic;
    private final LoopContext loop;
    private @Nullable UpstreamState upstreamState;
    private @Nullable EndpointPlan next;
    private @Nullable UpstreamFailure lastFailure;
    private long excluded;
    private long pushbackNanos;
    private @Nullable ForwardingRules rules;
    /** The revision from which the next attempt takes its endpoints. */
    private long endpointsRevision;

    /** The upstream's count of requests without a response, while it includes this one. */
    private @Nullable LongAdder unanswered;

    private int failures;
    /** Failed connections after which another address of the same name was tried. */
    private int otherAddresses;

    /** Stale connections after which the endpoint of the session was tried again. */
    private int staleRepeats;

    /** Attempts that were repeated because the endpoint had ended their connection in order. */
    private int lateRepeats;

    private boolean late;
    private int backoffs;
    private boolean backsOff;
    private boolean onBudget;
    private boolean sent;
    private boolean reused;
    private boolean lostReused;

    RetryState(Exchange exchange, LoopExchanges traffic) {
        this.exchange = exchange;
        this.traffic = traffic;
        this.loop = traffic.loop();
    }

    void clear() {
        upstreamState = null;
        next = null;
        lastFailure = null;
        excluded = 0;
        pushbackNanos = 0;
        failures = 0;
        rules = null;
        otherAddresses = 0;
        staleRepeats = 0;
        lateRepeats = 0;
        late = false;
        backoffs = 0;
        backsOff = false;
        onBudget = false;
        sent = false;
        reused = false;
        lostReused = false;
    }

    void begin(UpstreamPlan upstream) {
        UpstreamState entered = traffic.upstreamState(upstream);
        endpointsRevision = exchange.snapshot.revision();
        if (exchange.route().targets().upstreams().length > 1) {
            unanswered = upstream.unanswered();
            unanswered.increment();
        }
        upstreamState = entered;
        rules = entered.rules(exchange.route().overrides());
        entered.active++;
    }

    /** The request no longer waits for a response of its upstream. */
    void onAnswered() {
        if (unanswered != null) {
            unanswered.decrement();
            unanswered = null;
        }
    }

    ForwardingRules rules() {
        return Objects.requireNonNull(rules, "the exchange is not forwarded");
    }

    private UpstreamState upstreamState() {
        UpstreamState known = upstreamState;
        if (known == null) {
            throw new IllegalStateException("the exchange is not forwarded");
        }
        return known;
    }

    /** The endpoint of the next attempt; null: there is none. */
    @Nullable
    EndpointPlan next() {
        EndpointPlan known = next;
        next = null;
        late = false;
        sent = false;
        reused = false;
        EndpointPlan endpoint = known == null ? pick(rules().plan) : known;
        if (endpoint != null && exchange.record.retries > 0 && hasSessionAt(endpoint)) {
            exchange.response.sessionCookie = null; // an earlier attempt had moved the session
        }
        return endpoint;
    }

    /**
     * Picks an endpoint that has not failed in this exchange. If there is none, and the last attempt failed only through a stale or
     * closing connection, all are eligible again.
     */
    private @Nullable EndpointPlan pick(UpstreamPlan plan) {
        EndpointPlan endpoint =
                loop.picker().pick(plan, exchange.context, loop.counters(), excluded, (int) loop.random());
        if (endpoint == null && wasStale()) {
            return loop.picker().pick(plan, exchange.context, loop.counters(), 0, (int) loop.random());
        }
        return endpoint;
    }

    private boolean hasSessionAt(EndpointPlan endpoint) {
        return loop.picker().hasSessionAt(rules().plan, endpoint, exchange.context);
    }

    /** No endpoint has served the request, so its session has no reason to move to the last one that was tried. */
    private void keepSession() {
        if (exchange.response.sessionCookie != null && loop.picker().hasUsableSession(rules().plan, exchange.context)) {
            exchange.response.sessionCookie = null;
        }
    }

    private boolean wasStale() {
        return lastFailure == UpstreamFailure.RESET && reused || lastFailure == UpstreamFailure.REFUSED;
    }

    /** A connection that was closing says nothing against its endpoint, so the session stays, and the attempt does not count. */
    private boolean repeatsForSession(EndpointPlan endpoint) {
        UpstreamPlan plan = rules().plan;
        if (!wasStale() || staleRepeats == MAX_STALE_REPEATS || !hasSessionAt(endpoint)) {
            return false;
        }
        staleRepeats++;
        failures--;
        excluded &= ~plan.bit(endpoint);
        backsOff = false;
        next = endpoint;
        return true;
    }

    void cameTooLate() {
        late = true;
    }

    /** Servers end a connection after a number of requests. That is no failure, so the settings for retries do not apply. */
    private boolean repeatsLateAttempt(EndpointPlan endpoint) {
        if (!late || lateRepeats == MAX_LATE_REPEATS) {
            return false;
        }
        lateRepeats++;
        failures--;
        excluded &= ~rules().plan.bit(endpoint);
        backsOff = false;
        next = pick(rules().plan);
        return next != null;
    }

    /** An endpoint for an attempt beside the one at {@code slow}: another of the same tier, or the upstream's only one. */
    @Nullable
    EndpointPlan beside(EndpointPlan slow) {
        UpstreamPlan plan = rules().plan;
        long mask = plan.endpoints().length == 1 ? 0 : excluded | plan.bit(slow);
        EndpointPlan other = loop.picker().pick(plan, exchange.context, loop.counters(), mask, (int) loop.random());
        // A change may have removed the endpoint, or ruled out hedging, since the request began.
        UpstreamPlan current = loop.snapshots().current().upstreams().get(plan.name());
        boolean usable = other != null
                && other.origin().tier() <= slow.origin().tier()
                && current != null
                && current.model().allowsHedging()
                && current.bit(other) != 0;
        return usable ? other : null;
    }

    /** The endpoints at which a request may wait for a slot. */
    List<EndpointPlan> candidates(EndpointPlan picked) {
        followRevision();
        return loop.picker()
                .candidates(rules().plan, picked, exchange.context, loop.counters(), excluded, (int) loop.random());
    }

    /**
     * A request that has waited, or is retried, goes to the endpoints of the current revision. One with secrets does not: they were
     * meant for the old endpoints.
     */
    void followRevision() {
        Snapshot current = loop.snapshots().current();
        if (current.revision() == endpointsRevision) {
            return;
        }
        endpointsRevision = current.revision();
        UpstreamPlan newer = current.upstreams().get(rules().plan.name());
        if (newer != null
                && newer.model().protocol() == rules().plan.model().protocol()
                && exchange.route().edits().request().secrets().isEmpty()) {
            exchange.context.sendTo(newer);
            follow(traffic.upstreamState(newer));
        }
    }

    /** Endpoints that have failed stay excluded. */
    private void follow(UpstreamState newer) {
        EndpointPlan[] before = rules().plan.endpoints();
        long failed = excluded;
        excluded = 0;
        for (int i = 0; i < before.length; i++) {
            excluded |= (failed & 1L << i) == 0 ? 0 : newer.plan.bit(before[i]);
        }
        next = null;
        rules = newer.rules(exchange.route().overrides());
    }

    /** Records that this attempt has written data; {@code used} if the connection was reused. */
    void sent(boolean used) {
        sent = true;
        reused = used;
        lastFailure = null; // it is that of an earlier attempt
    }

    boolean isSent() {
        return sent;
    }

    void failed(EndpointPlan endpoint) {
        failures++;
        excluded |= rules().plan.bit(endpoint);
    }

    /** Returns whether a retry follows this failure. If so, it has its share of the budget, its endpoint and its delay. */
    boolean plansRetry(UpstreamFailure failure, EndpointPlan endpoint, boolean replayable) {
        // The limits of this node say nothing against the endpoint, so a session does not leave it for them.
        boolean ownLimit = failure == UpstreamFailure.OVERLOADED || failure == UpstreamFailure.NO_SOCKET;
        if (failure == UpstreamFailure.CONNECT || failure == UpstreamFailure.CONNECT_TIMEOUT) {
            exchange.context.lostSession |= hasSessionAt(endpoint);
        }
        return !(ownLimit && hasSessionAt(endpoint)) && preparesRetry(failure, endpoint, replayable);
    }

    private boolean preparesRetry(UpstreamFailure failure, EndpointPlan endpoint, boolean replayable) {
        if (failure == UpstreamFailure.REFUSED && replayable && repeatsLateAttempt(endpoint)) {
            return true;
        }
        boolean unreachable = failure == UpstreamFailure.CONNECT || failure == UpstreamFailure.CONNECT_TIMEOUT;
        boolean otherAddress = RetryRules.triesOtherAddress(endpoint.origin().addresses(), otherAddresses);
        if (unreachable && replayable && (otherAddress || failure == UpstreamFailure.CONNECT && hasBackup(endpoint))) {
            next = otherAddress && endpoint.origin().fallback() != null ? endpoint : pick(rules().plan);
            if (next != null) {
                otherAddresses++;
                failures--;
                backsOff = false;
                return true;
            }
        }
        Retry.Condition condition = condition(failure);
        boolean wanted = retries()
                .afterFailure(condition, exchange.changes.retriedMethod(), failures, sent, replayable, false)
                .isRetry();
        // A request that was never sent, or hit a stale connection, adds no load.
        boolean free = condition == Retry.Condition.CONNECT_FAILURE || condition == Retry.Condition.RESET && reused;
        return failure != UpstreamFailure.MALFORMED
                && failure != UpstreamFailure.TOO_LARGE
                && failure != UpstreamFailure.NO_MEMORY
                && failure != UpstreamFailure.NO_CREDENTIALS
                && wanted
                && (free || takesBudget())
                && (repeatsForSession(endpoint) || findsAnother() || triesSameAgain(failure));
    }

    /** Whether another endpoint would be tried if the connection to {@code slow} failed now. */
    boolean hasAlternative(EndpointPlan slow) {
        UpstreamPlan plan = rules().plan;
        if (plan.model().limits().connections() > 0 && hasSessionAt(slow)) {
            return false; // it may only be waiting for a free connection
        }
        boolean retried = RetryRules.triesOtherAddress(slow.origin().addresses(), otherAddresses)
                || retries()
                        .afterFailure(
                                Retry.Condition.CONNECT_FAILURE,
                                exchange.changes.retriedMethod(),
                                failures + 1,
                                false,
                                true,
                                false)
                        .isRetry();
        return retried
                && loop.picker().pick(plan, exchange.context, loop.counters(), excluded | plan.bit(slow), (int)
                                loop.random())
                        != null;
    }

    /** Refused connections on the way to a backup or another region do not count as attempts, so that a request reaches it. */
    private boolean hasBackup(EndpointPlan endpoint) {
        return otherAddresses < Long.SIZE
                && retries().repeatsAfterConnectFailure()
                && rules().plan.failsOverFrom(endpoint);
    }

    /** A backend that restarts refuses or drops connections for a moment. With {@code per-try}, a slow attempt is repeated too. */
    private boolean triesSameAgain(UpstreamFailure failure) {
        boolean passing = failure == UpstreamFailure.CONNECT
                || retries().repeatsAtSameEndpoint()
                || Long.bitCount(excluded) <= 1
                        && (failure == UpstreamFailure.RESET
                                || failure == UpstreamFailure.TIMEOUT && rules().perTryNanos > 0);
        return passing
                && (failure == UpstreamFailure.CONNECT || takesBudget())
                && startOver() != null; // picked again after the delay, when the name may have moved
    }

    /** Makes all endpoints eligible again, after a delay. */
    private @Nullable EndpointPlan startOver() {
        excluded = 0;
        backsOff = true;
        return pick(rules().plan);
    }

    void remember(UpstreamFailure failure) {
        lastFailure = failure;
        lostReused |= failure == UpstreamFailure.RESET && reused;
    }

    /** A firewall that forgets connections, or a host that restarts, drops all idle connections without notice. */
    boolean hasLostReusedConnection() {
        return lostReused;
    }

    /** Returns whether a retry replaces this response, and prepares it. The attempt is not counted in {@link #failures} yet. */
    boolean plansRetry(ParsedResponse head, EndpointPlan endpoint, boolean replayable) {
        int status = head.status();
        GrpcCode code = exchange.call.reportedCode();
        boolean wanted;
        if (retries().isRetried(status)) {
            wanted = retries()
                    .afterStatus(status, exchange.changes.retriedMethod(), failures + 1, replayable)
                    .isRetry();
        } else if (code != null && retries().isRetried(code)) {
            wanted = pushbackAllowsRetry(head)
                    && retries().afterCode(code, failures + 1, replayable).isRetry();
        } else {
            return false;
        }
        excluded |= rules().plan.bit(endpoint);
        if (wanted && takesBudget() && !findsAnother() && retries().repeatsAtSameEndpoint()) {
            next = startOver();
        }
        if (next == null) {
            keepSession();
        }
        return next != null;
    }

    /** Honours gRPC retry pushback, which may delay or forbid a retry. The delay may not exceed the response timeout. */
    private boolean pushbackAllowsRetry(ParsedResponse head) {
        long millis = GrpcCall.pushbackMillis(head);
        pushbackNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, millis));
        return millis >= 0 && pushbackNanos <= rules().responseNanos;
    }

    private RetryRules retries() {
        return rules().retries;
    }

    /** Without another endpoint a retry is pointless, and the upstream's response is better than none. */
    private boolean findsAnother() {
        backsOff = exchange.record.retries > otherAddresses + staleRepeats + lateRepeats;
        next = pick(rules().plan);
        return next != null;
    }

    private Retry.Condition condition(UpstreamFailure failure) {
        return switch (failure) {
            // With TLS 1.3 an endpoint rejects a client certificate only after the request has been sent.
            case TLS -> sent ? Retry.Condition.RESET : Retry.Condition.CONNECT_FAILURE;
            case CONNECT, CONNECT_TIMEOUT, OVERLOADED, NO_SOCKET, NO_CREDENTIALS, REFUSED, TOO_LARGE ->
                Retry.Condition.CONNECT_FAILURE;
            case RESET, MALFORMED, NO_MEMORY -> Retry.Condition.RESET;
            case TIMEOUT -> Retry.Condition.TIMEOUT;
        };
    }

    private boolean takesBudget() {
        UpstreamState entered = upstreamState();
        releaseBudget();
        onBudget = entered.budget.acquire(retries().budgetPercent(), entered.active);
        return onBudget;
    }

    /** A retry ends with its response head. The body may be a stream that stays open for hours. */
    void releaseBudget() {
        if (onBudget) {
            onBudget = false;
            upstreamState().budget.release();
        }
    }

    /** The retry delay: none before the first retry at another endpoint, then growing backoff with jitter. */
    long delayNanos() {
        long pushback = pushbackNanos;
        pushbackNanos = 0;
        return pushback > 0 ? pushback : backsOff ? retries().backoffNanos(backoffs++, loop.random()) : 0;
    }

    /** Releases this exchange from the upstream. */
    void end() {
        releaseBudget();
        UpstreamState entered = upstreamState;
        upstreamState = null;
        if (entered != null) {
            entered.active--;
        }
    }
}
