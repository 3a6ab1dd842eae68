package io.weir.node.limits;

import io.weir.config.model.Policy.WhenOwnerLost;
import io.weir.node.limits.ClusterLimits.ClusterLimiter;
import io.weir.node.limits.decide.LimitCell;
import io.weir.node.limits.decide.LimitCellTable;
import io.weir.node.limits.decide.NodeLeases;
import io.weir.node.state.Limiter.Admission;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.state.Limiter.Waiter;
import io.weir.node.support.LogThrottle;
import io.weir.node.support.NodeClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests waiting for a first lease, in arrival order. Each is decided exactly once: when its cell has a token, when
 * there is known to be none, or on timeout. {@link #enter} is thread-safe; everything else is confined to the limit
 * agent.
 */
final class LeaseWaitQueue {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseWaitQueue.class);
    private static final long LOOK_AGAIN_NANOS = 1_000_000_000;

    /** A link between regions that returns during the removal of an owner delays it, because its silence must be noticed again. */
    private static final long FLAP_NANOS = 8_000_000_000L;

    /** How long a request may wait for the next owner. */
    final long failoverNanos;

    private final NodeClock clock;

    private final LogThrottle fullLog = new LogThrottle();
    private final NodeLeases nodeLeases;
    private final ConcurrentLinkedQueue<Waiting> newcomers = new ConcurrentLinkedQueue<>();
    private final Map<LimitCell, ArrayDeque<Waiting>> waiting = new HashMap<>();
    private final IdentityHashMap<Executor, List<Runnable>> decided = new IdentityHashMap<>();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Waiting(LimitCellTable table, byte[] key, Executor loop, Waiter waiter, long sinceNanos) {}

    LeaseWaitQueue(NodeLeases nodeLeases, boolean hasRegion, NodeClock clock) {
        this.clock = clock;
        this.failoverNanos = LimitCell.MAX_FAILOVER_WAIT_NANOS + (hasRegion ? FLAP_NANOS : 0);
        this.nodeLeases = nodeLeases;
    }

    /** Takes ownership of {@code key}. */
    void enter(LimitCellTable table, byte[] key, Executor loop, Waiter waiter, long nowNanos) {
        newcomers.add(new Waiting(table, key, loop, waiter, nowNanos));
    }

    /** Call when the cells have been dropped. The requests that wait for them get new ones, and keep their deadlines. */
    void enterAgain() {
        waiting.values().forEach(newcomers::addAll);
        waiting.clear();
    }

    void admitNewcomers(long nowNanos) {
        for (Waiting one = newcomers.poll(); one != null; one = newcomers.poll()) {
            LimitCell cell = nodeLeases.cell(one.table(), one.key(), nowNanos);
            if (cell == null) {
                if (fullLog.tryAcquire()) {
                    LOG.warn(
                            "Low on memory: the rate limits have too many keys in use, or too long ones, so new keys get 429");
                }
                tell(one, Admission.DENIED, 0, LOOK_AGAIN_NANOS, true);
                continue;
            }
            ArrayDeque<Waiting> queue = waiting.computeIfAbsent(cell, _ -> new ArrayDeque<>(1));
            queue.add(one);
            nodeLeases.await(cell, 1);
            decide(cell, nowNanos);
        }
    }

    /** Decides as many requests as the cell can. The rest keep waiting while another lease is requested. */
    void decide(LimitCell cell, long nowNanos) {
        ArrayDeque<Waiting> queue = waiting.get(cell);
        if (queue == null) {
            return;
        }
        while (!queue.isEmpty()) {
            long admission = cell.admit(nowNanos);
            if (admission == LimitCell.WAIT && mayWait(cell, queue.element(), nowNanos)) {
                nodeLeases.await(cell, 0);
                return;
            }
            nodeLeases.decided(cell, 1);
            decide(cell, queue.remove(), admission, nowNanos);
        }
        waiting.remove(cell);
    }

    private boolean mayWait(LimitCell cell, Waiting one, long nowNanos) {
        long maxNanos = cell.maxWaitNanos(failoverNanos, nowNanos);
        long overdueNanos = nowNanos - one.sinceNanos() - maxNanos;
        return overdueNanos < 0 || maxNanos > 0 && !clock.isMissed(overdueNanos);
    }

    private void decide(LimitCell cell, Waiting one, long admission, long nowNanos) {
        boolean admitAnyway = admission == LimitCell.WAIT && cell.key().limit().whenOwnerLost() == WhenOwnerLost.ADMIT;
        if (admission >= 0 || admitAnyway) {
            long left = admitAnyway ? cell.key().limit().burst() - 1 : admission;
            tell(
                    one,
                    Admission.ADMITTED,
                    left,
                    ClusterLimiter.fillNanos(cell.key().limit(), left),
                    false);
        } else {
            tell(
                    one,
                    Admission.DENIED,
                    0,
                    admission == LimitCell.WAIT ? LOOK_AGAIN_NANOS : LimitCell.resetNanos(admission),
                    admission == LimitCell.WAIT || cell.isOwnerMissing(nowNanos));
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Re-evaluates waiting requests for lost owners and timeouts. */
    void recheck(long nowNanos) {
        for (LimitCell cell : List.copyOf(waiting.keySet())) {
            decide(cell, nowNanos);
        }
    }

    private void tell(Waiting one, Admission admission, long remaining, long resetNanos, boolean precaution) {
        LimitStatus reply = new LimitStatus();
        reply.set(remaining, resetNanos);
        reply.setPrecaution(precaution);
        decided.computeIfAbsent(one.loop(), _ -> new ArrayList<>())
                .add(() -> one.waiter().decided(admission, reply));
    }

    /** A waiter that throws must not keep the others from their decisions. */
    private static void runAlone(Runnable reply) {
        try {
            reply.run();
        } catch (RuntimeException e) {
            LOG.error("A request failed after it had waited for a rate limit", e);
        }
    }

    /** Delivers the decisions as one task per event loop. */
    void deliver() {
        decided.forEach((loop, replies) -> {
            try {
                loop.execute(() -> replies.forEach(LeaseWaitQueue::runAlone));
            } catch (RejectedExecutionException _) {
                // The loop has ended, and its exchanges with it.
                replies.clear();
            }
        });
        decided.clear();
    }
}
