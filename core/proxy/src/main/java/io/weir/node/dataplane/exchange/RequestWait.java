package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.decide.WaitingList;
import io.weir.node.state.CoreContext;
import io.weir.node.state.NodeResources;
import io.weir.node.state.StalenessGuard;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.Filter;
import io.weir.protocol.http.Problem;
import java.util.Objects;

/**
 * What a request waits for before it is forwarded, and until when. {@link UpstreamDeadlines} has the later waits. Reused; confined to
 * its loop.
 */
final class RequestWait {
    /** The time that a policy has, unless it asks for more. */
    private static final long POLICY_NANOS = 5_000_000_000L;

    /** Each wait has the clock of its deadline, and the response that the client gets when that has passed. */
    enum Wait {
        NONE(Clock.NEVER, DataPlaneProblems.INTERNAL),
        /** The node catches up after a pause, during which the configuration may have changed. */
        CONFIGURATION(Clock.NODE, DataPlaneProblems.UNDECIDED),
        /** The loop is overloaded, and serves its requests by their importance. */
        TURN(Clock.NODE, NodeResources.LOW_CPU),
        /** A policy needs a reply. This deadline is a last resort: a rate limit, for example, decides before it. */
        POLICY(Clock.NODE, DataPlaneProblems.UNDECIDED),
        /** A policy that was waiting has asked for the body. The loop's next task begins {@link #BODY}. */
        BODY_REQUESTED(Clock.NEVER, DataPlaneProblems.INTERNAL),
        /** A policy needs more of the request body. */
        BODY(Clock.REAL, DataPlaneProblems.CLIENT_TIMEOUT),
        /** The upstream is on hold, or at its concurrency limit. */
        UPSTREAM_QUEUE(Clock.NODE, DataPlaneProblems.TOTAL_TIMEOUT),
        /** The request is in a queue or is delayed on purpose, and has a total timeout or the deadline of a gRPC call. */
        UP_TO_TOTAL(Clock.REAL, DataPlaneProblems.TOTAL_TIMEOUT),
        /** A 503 is held back, so that clients which retry at once do not keep the loop busy. The client gets the policy's problem. */
        REJECTION(Clock.REAL, DataPlaneProblems.INTERNAL);

        private final Clock clock;
        private final Problem timeout;

        Wait(Clock clock, Problem timeout) {
            this.clock = clock;
            this.timeout = timeout;
        }
    }

    private enum Clock {
        /** The gateway waits for itself, so the time in which the node is paused does not count. */
        NODE,
        REAL,
        NEVER
    }

    private final Exchange exchange;
    private final Turn turn = new Turn();
    private Wait current = Wait.NONE;

    /** The deadline of a wait on the node's clock. */
    private long dueNanos;

    /** What a filter has added to the time of the wait that it is about to begin. */
    private long extraNanos;

    /** Whether the total timeout ends that wait. */
    private boolean endsWithTotal;

    private boolean hasWaitedForFilter;

    RequestWait(Exchange exchange) {
        this.exchange = exchange;
    }

    void clear() {
        extendNext(0, false);
        hasWaitedForFilter = false;
    }

    boolean is(Wait wait) {
        return current == wait;
    }

    /** Each change of the phase ends the wait. */
    void end() {
        if (current == Wait.TURN) {
            turn.leave();
        }
        current = Wait.NONE;
    }

    void extendNext(long nanos, boolean upToTotal) {
        extraNanos = nanos;
        endsWithTotal = upToTotal;
    }

    /** The guard against stale configurations ends this wait sooner than its deadline. */
    void forConfiguration() {
        beginOnNodeClock(Wait.CONFIGURATION, StalenessGuard.MAX_HELD_IN_REGION_NANOS);
    }

    void forTurn() {
        beginOnNodeClock(Wait.TURN, exchange.loop.shedder().maxLag());
        exchange.loop.shedder().addRequest(turn, exchange.context.importance());
    }

    /** Begins the wait of a filter that has returned {@code WAIT}. */
    void forFilter() {
        if (exchange.record.trace != null) {
            exchange.record.trace.waits();
        }
        boolean inUpstreamQueue = exchange.progress.hasPassedPolicies();
        long extra = extraNanos;
        long total = inUpstreamQueue || endsWithTotal ? totalDeadline() : Long.MAX_VALUE;
        extendNext(0, false);
        hasWaitedForFilter = true;
        if (exchange.held.isAwaited()) {
            forMoreOfBody();
            exchange.clientConnection.sendContinue();
            exchange.client().resume();
        } else if (total != Long.MAX_VALUE) {
            begin(Wait.UP_TO_TOTAL, total);
        } else {
            beginOnNodeClock(inUpstreamQueue ? Wait.UPSTREAM_QUEUE : Wait.POLICY, extra);
        }
    }

    /** Whether policies, or an upstream that was tried before, have left no time to forward the request. */
    boolean hasUsedUpTotal() {
        return (hasWaitedForFilter || exchange.record.retries > 0) && System.nanoTime() >= totalDeadline();
    }

    /** The end of the total timeout or of a gRPC call, or {@code Long.MAX_VALUE}. Until an upstream is chosen, the latest end counts. */
    long totalDeadline() {
        UpstreamPlan chosen = exchange.context.chosenUpstream();
        if (chosen != null) {
            return totalDeadline(chosen);
        }
        if (exchange.route().overrides().total().isEmpty() && mayGoElsewhere()) {
            return exchange.call.deadline();
        }
        UpstreamPlan[] targets = exchange.route().targets().upstreams();
        long latest = targets.length == 0 ? exchange.call.deadline() : Long.MIN_VALUE;
        for (UpstreamPlan target : targets) {
            latest = Math.max(latest, totalDeadline(target));
        }
        return latest;
    }

    private boolean mayGoElsewhere() {
        for (Filter filter : exchange.route().filters()) {
            if (filter instanceof CoreContext.UpstreamChooser) {
                return true;
            }
        }
        return false;
    }

    private long totalDeadline(UpstreamPlan upstream) {
        long total = exchange.route().overrides().total(upstream.model()).toNanos();
        return UpstreamDeadlines.endOf(exchange, total);
    }

    void onBodyRequested() {
        current = Wait.BODY_REQUESTED;
    }

    void forMoreOfBody() {
        begin(Wait.BODY, System.nanoTime() + exchange.client().settings().bodyNanos());
    }

    /** The policy goes on with the body, and has its whole time again. */
    void onBodyRead() {
        beginOnNodeClock(Wait.POLICY, 0);
    }

    /** @param deadlineNanos a value of {@link System#nanoTime} */
    void begin(Wait wait, long deadlineNanos) {
        current = wait;
        exchange.client().setDeadline(deadlineNanos);
    }

    private void beginOnNodeClock(Wait wait, long moreNanos) {
        dueNanos = exchange.loop.clock().nanos() + POLICY_NANOS + moreNanos;
        begin(wait, exchange.loop.clock().nextCheck(dueNanos));
    }

    /** The client's timer has expired. */
    void onDeadline() {
        switch (current.clock) {
            case NEVER -> {
                if (current == Wait.NONE) {
                    exchange.client().abort();
                }
            }
            case REAL -> timeOut();
            case NODE -> {
                if (exchange.loop.clock().isMissed(exchange.loop.clock().nanos() - dueNanos)) {
                    timeOut();
                } else {
                    begin(current, exchange.loop.clock().nextCheck(dueNanos));
                }
            }
        }
    }

    private void timeOut() {
        Problem problem = current.timeout;
        switch (current) {
            case TURN -> exchange.responder.sendRetryLater(problem);
            case REJECTION -> exchange.responder.sendProblem(Objects.requireNonNull(exchange.context.denied));
            case POLICY -> {
                exchange.context.onPolicyTimeout();
                exchange.responder.sendProblem(problem);
            }
            default -> exchange.responder.sendProblem(problem);
        }
    }

    /** The request's place among those that wait for the loop. */
    private final class Turn extends WaitingList.Entry {
        @Override
        protected void serve() {
            exchange.progress.onTurn();
            exchange.resume(Filter.Outcome.CONTINUE);
        }

        @Override
        protected void reject() {
            try {
                exchange.responder.sendRetryLater(Wait.TURN.timeout);
            } catch (RuntimeException e) {
                exchange.failed(e);
            }
        }
    }
}
