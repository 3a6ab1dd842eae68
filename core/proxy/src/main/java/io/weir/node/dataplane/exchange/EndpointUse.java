package io.weir.node.dataplane.exchange;

import io.weir.node.balancing.RequestSource;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.LoopCounters;
import io.weir.node.dataplane.loop.LoopCounters.Outcome;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.RequestTrace;
import io.weir.node.state.decide.Slot;
import io.weir.protocol.grpc.GrpcCode;
import org.jspecify.annotations.Nullable;

/**
 * What the current attempt holds of its endpoint, and what it reports: the count of requests in flight, a slot, the outcome for health
 * checks, and the span of a trace. Reused; confined to its loop.
 */
final class EndpointUse implements RequestSource {
    private final Exchange exchange;
    private final LoopContext loop;
    private final RetryState attempts;

    /** The current attempt, while tracing is on. */
    private RequestTrace.@Nullable Attempt span;

    /** Of the current attempt, if its endpoint has a limit. */
    private @Nullable Slot slot;

    /** Whether the endpoint counts this request. */
    private boolean busy;

    /** When this attempt's request was sent completely; 0 before that. */
    private long sentNanos;

    EndpointUse(Exchange exchange, LoopContext loop, RetryState attempts) {
        this.exchange = exchange;
        this.loop = loop;
        this.attempts = attempts;
    }

    void clear() {
        span = null;
    }

    /** @param taken null if the endpoint has no limit */
    void begin(EndpointPlan endpoint, @Nullable Slot taken, long now) {
        exchange.record.endpoint = endpoint;
        slot = taken;
        busy = true;
        sentNanos = 0;
        loop.counters().begun(attempts.rules().plan, endpoint.status());
        if (exchange.record.trace != null) {
            span = exchange.record.trace.beginAttempt(endpoint, now);
        }
    }

    boolean isBusy() {
        return busy;
    }

    void onConnected() {
        if (span != null) {
            span.connectedNanos = exchange.record.upstreamStartNanos;
        }
    }

    void onSent(long now) {
        sentNanos = now;
    }

    void onHead(int status) {
        if (span != null) {
            span.headNanos = exchange.record.upstreamHeadNanos;
            span.status = status;
        }
    }

    /** The attempt has failed before a response began. */
    void onFailed(UpstreamFailure failure) {
        if (span != null) {
            span.error = DataPlaneProblems.of(failure).type();
        }
        if (!failure.blamesEndpoint()) {
            release();
        }
        onFailed();
    }

    void onRetry() {
        if (span != null) {
            GrpcCode code = exchange.call.reportedCode();
            if (code != null && span.error.isEmpty()) {
                span.error = code.name();
            }
            span.endNanos = System.nanoTime();
            span = null;
        }
    }

    /**
     * Takes over a hedge, which its endpoint counts already.
     *
     * @param replaced of the current attempt; null if it is no evidence about its endpoint
     */
    void continueAt(
            EndpointPlan other, RequestTrace.@Nullable Attempt otherSpan, long startNanos, @Nullable Outcome replaced) {
        if (replaced != null) {
            record(replaced, System.nanoTime());
        }
        attempts.failed(endpoint());
        release();
        if (span != null) {
            span.endNanos = System.nanoTime();
        }
        span = otherSpan;
        busy = true;
        exchange.record.endpoint = other;
        exchange.record.upstreamStartNanos = startNanos;
        sentNanos = startNanos;
    }

    EndpointPlan endpoint() {
        EndpointPlan known = exchange.record.endpoint;
        if (known == null) {
            throw new IllegalStateException("no endpoint yet");
        }
        return known;
    }

    void onResponded(int status) {
        Outcome outcome = Outcome.of(status, exchange.call.code());
        if (outcome == Outcome.FAILURE) {
            onFailed();
        } else if (busy) {
            record(outcome, exchange.record.upstreamHeadNanos);
            release();
        }
    }

    void onFailed() {
        attempts.failed(endpoint());
        if (busy) {
            record(exchange.phase() == Phase.CONNECT ? Outcome.UNREACHABLE : Outcome.FAILURE, System.nanoTime());
            release();
        }
    }

    void record(Outcome outcome, long now) {
        long end = exchange.phase() == Phase.RESPOND ? exchange.record.upstreamHeadNanos : now;
        long latency = sentNanos == 0 ? LoopCounters.NO_LATENCY : end - sentNanos;
        loop.counters().record(attempts.rules().plan, endpoint(), this, outcome, latency, now);
    }

    /** Releases the endpoint without recording an outcome. */
    void release() {
        if (busy) {
            busy = false;
            loop.counters().ended(endpoint().status());
            if (slot != null) {
                slot.release(0, Slot.NO_LATENCY);
                slot = null;
            }
        }
    }

    @Override
    public long pathHash() {
        return RequestSource.path(attempts.rules().plan, exchange.context);
    }

    @Override
    public long clientHash() {
        return RequestSource.client(attempts.rules().plan, exchange.context);
    }
}
