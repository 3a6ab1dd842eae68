package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.exchange.LoopExchanges.ForwardingRules;
import io.weir.node.dataplane.loop.LoopContext;

/** Turns the timeouts of an upstream into the one deadline that the exchange's timer has. Reused; confined to its loop. */
final class UpstreamDeadlines {
    private static final long FAR_NANOS = 365 * 86_400_000_000_000L;

    private final Exchange exchange;
    private final LoopContext loop;

    /** Of the whole exchange. */
    private long endBefore;

    private long attemptEndsBefore;

    private long deadlineNanos;

    /** How late the loop had been in total when the attempt began. */
    private long postponedBeforeNanos;

    /** What remains of the connect timeout after the time for a failover. */
    private long restToConnectNanos;

    UpstreamDeadlines(Exchange exchange, LoopContext loop) {
        this.exchange = exchange;
        this.loop = loop;
    }

    void clear() {
        endBefore = Long.MAX_VALUE;
    }

    void begin(ForwardingRules rules) {
        endBefore = endOf(exchange, rules.totalNanos);
    }

    /** The earlier of the total timeout, for which 0 means none, and the deadline of a gRPC call. */
    static long endOf(Exchange exchange, long totalNanos) {
        long total = totalNanos == 0 ? Long.MAX_VALUE : exchange.record.startNanos + totalNanos;
        return Math.min(total, exchange.call.deadline());
    }

    /** Only a call's own deadline limits a stream of events. */
    void liftTotal() {
        endBefore = exchange.call.deadline();
    }

    boolean isTotalOver() {
        return System.nanoTime() >= endBefore;
    }

    /** Capped by the deadline of the whole exchange. */
    void set(long nanos) {
        deadlineNanos = nanos;
        exchange.client().setDeadline(Math.min(nanos, endBefore));
    }

    /** For a new timer. */
    void setAgain() {
        set(deadlineNanos);
    }

    /** Leaves only the total timeout, for a wait that has its own time limit, such as that for a slot or a token. */
    void suspend() {
        set(System.nanoTime() + FAR_NANOS);
    }

    /** The first deadline is that for trying another endpoint, if it comes before the connect timeout. */
    void onConnecting(ForwardingRules rules, long now) {
        attemptEndsBefore = rules.perTryNanos == 0 ? Long.MAX_VALUE : now + rules.perTryNanos;
        postponedBeforeNanos = loop.timer().postponedNanos();
        long toConnect = rules.perTryNanos == 0 ? rules.connectNanos : Math.min(rules.connectNanos, rules.perTryNanos);
        restToConnectNanos = Math.max(0, toConnect - rules.failoverNanos);
        set(now + toConnect - restToConnectNanos);
    }

    boolean canConnectLonger() {
        return restToConnectNanos > 0;
    }

    void connectLonger() {
        set(System.nanoTime() + restToConnectNanos);
        restToConnectNanos = 0;
    }

    void onConnected() {
        if (attemptEndsBefore != Long.MAX_VALUE) {
            attemptEndsBefore += loop.timer().postponedNanos() - postponedBeforeNanos;
        }
    }

    void onSent(ForwardingRules rules, long now) {
        // The time of an upload is the client's, and does not count against the attempt.
        long perTry =
                rules.perTryNanos == 0 ? Long.MAX_VALUE : attemptEndsBefore + now - exchange.record.upstreamStartNanos;
        // A call's own deadline replaces the response timeout, and is part of endBefore.
        set(exchange.call.deadline() == Long.MAX_VALUE ? Math.min(now + rules.responseNanos, perTry) : perTry);
    }

    void onBackoff(ForwardingRules rules, long delayNanos) {
        restToConnectNanos = 0;
        set(System.nanoTime() + delayNanos + rules.connectNanos);
    }
}
