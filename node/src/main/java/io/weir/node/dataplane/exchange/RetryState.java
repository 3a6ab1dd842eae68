package io.weir.node.dataplane.exchange;

import io.weir.config.model.Upstream.Retry;
import io.weir.node.dataplane.exchange.LoopExchanges.UpstreamState;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.decide.retry.RetryRules;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.ParsedResponse;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the endpoints an exchange has tried and decides whether and when to retry. Does no I/O. Reused; confined to
 * its loop.
 */
final class RetryState {
    private static final long FIRST_BACKOFF_NANOS = 25_000_000L;
    private static final long MAX_BACKOFF_NANOS = 250_000_000L;

    private final Exchange exchange;
    private final LoopContext loop;
    private @Nullable UpstreamState upstreamState;
    private @Nullable EndpointPlan next;
    private @Nullable UpstreamFailure lastFailure;
    private long excluded;
    private long pushbackNanos;
    private int failures;
    private boolean onBudget;
    private boolean sent;
    private boolean reused;

    RetryState(Exchange exchange, LoopContext loop) {
        this.exchange = exchange;
        this.loop = loop;
    }

    void clear() {
        upstreamState = null;
        next = null;
        lastFailure = null;
        excluded = 0;
        pushbackNanos = 0;
        failures = 0;
        onBudget = false;
        sent = false;
        reused = false;
    }

    void begin(UpstreamState entered) {
        upstreamState = entered;
        entered.active++;
    }

    UpstreamState upstreamState() {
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
        sent = false;
        reused = false;
        return known == null ? pick(upstreamState().plan) : known;
    }

    /**
     * Picks an endpoint that has not failed in this exchange. If there is no other, one that failed only through a
     * stale or closing connection is eligible again.
     */
    private @Nullable EndpointPlan pick(UpstreamPlan plan) {
        EndpointPlan endpoint = loop.picker().pick(plan, exchange, loop.counters(), excluded, (int) loop.random());
        boolean innocent = lastFailure == UpstreamFailure.RESET && reused || lastFailure == UpstreamFailure.REFUSED;
        if (endpoint == null && innocent) {
            return loop.picker().pick(plan, exchange, loop.counters(), 0, (int) loop.random());
        }
        return endpoint;
    }

    /** Records that this attempt has written data; {@code used} if the connection was reused. */
    void sent(boolean used) {
        sent = true;
        reused = used;
    }

    boolean isSent() {
        return sent;
    }

    void failed(EndpointPlan endpoint) {
        failures++;
        excluded |= bit(endpoint);
    }

    /** Whether to retry after this failure. */
    boolean shouldRetry(UpstreamFailure failure, boolean replayable) {
        Retry.Condition condition = condition(failure);
        boolean wanted = retries()
                .afterFailure(condition, exchange.changes.retriedMethod(), failures, sent, replayable, false)
                .isRetry();
        // A request that was never sent, or hit a stale connection, adds no load.
        boolean free = condition == Retry.Condition.CONNECT_FAILURE || condition == Retry.Condition.RESET && reused;
        return failure != UpstreamFailure.MALFORMED
                && failure != UpstreamFailure.TOO_LARGE
                && wanted
                && (free || takesBudget())
                && findsAnother();
    }

    void remember(UpstreamFailure failure) {
        lastFailure = failure;
    }

    /** Whether to retry instead of forwarding this response. */
    boolean shouldRetry(ParsedResponse head, EndpointPlan endpoint, boolean replayable) {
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
        excluded |= bit(endpoint);
        return wanted && takesBudget() && findsAnother();
    }

    /** Honours gRPC retry pushback, which may delay or forbid a retry. The delay may not exceed the response timeout. */
    private boolean pushbackAllowsRetry(ParsedResponse head) {
        long millis = GrpcCall.pushbackMillis(head);
        pushbackNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, millis));
        return millis >= 0 && pushbackNanos <= upstreamState().responseNanos;
    }

    private RetryRules retries() {
        return upstreamState().retries;
    }

    /** Without another endpoint a retry is pointless, and the upstream's response is better than none. */
    private boolean findsAnother() {
        next = pick(upstreamState().plan);
        return next != null;
    }

    private Retry.Condition condition(UpstreamFailure failure) {
        return switch (failure) {
            // With TLS 1.3 an endpoint rejects a client certificate only after the request has been sent.
            case TLS -> sent ? Retry.Condition.RESET : Retry.Condition.CONNECT_FAILURE;
            case CONNECT, CONNECT_TIMEOUT, OVERLOADED, REFUSED, TOO_LARGE -> Retry.Condition.CONNECT_FAILURE;
            case RESET, MALFORMED -> Retry.Condition.RESET;
            case TIMEOUT -> Retry.Condition.TIMEOUT;
        };
    }

    private boolean takesBudget() {
        UpstreamState entered = upstreamState();
        releaseBudget();
        onBudget = entered.budget.acquire(entered.plan.model().retry().budgetPercent(), entered.active);
        return onBudget;
    }

    private void releaseBudget() {
        if (onBudget) {
            onBudget = false;
            upstreamState().budget.release();
        }
    }

    /** The retry delay: none the first time, then growing backoff with jitter. */
    long delayNanos() {
        long told = pushbackNanos;
        pushbackNanos = 0;
        return told > 0 ? told : exchange.record.retries == 1 ? 0 : backoff();
    }

    private long backoff() {
        long max = Math.min(MAX_BACKOFF_NANOS, FIRST_BACKOFF_NANOS << (exchange.record.retries - 2));
        return max / 2 + (loop.random() >>> 1) % (max / 2);
    }

    @SuppressWarnings("ReferenceEquality") // one object for each endpoint of a revision
    private long bit(EndpointPlan endpoint) {
        EndpointPlan[] all = upstreamState().plan.endpoints();
        int index = 0;
        while (all[index] != endpoint) {
            index++;
        }
        return 1L << index;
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
