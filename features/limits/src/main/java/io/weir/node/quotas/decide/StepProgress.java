package io.weir.node.quotas.decide;

import io.weir.node.cluster.decide.RegionLoss;
import io.weir.node.quotas.decide.QuotaLedger.Step;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The one step that is under way, and whether the log replies soon enough for requests to wait for it. Not thread-safe. */
final class StepProgress {
    /** Between a failed step and the next, and between two reads for the same requests. */
    static final long PAUSE_NANOS = 100_000_000;

    /** Below the 5 s for which a request may wait. */
    private static final long MAX_WAIT_NANOS = 4_000_000_000L;

    /** After this many failed steps in a row, requests no longer wait. */
    private static final int MAX_FAILURES = 2;

    private final LongPredicate isMissed;
    private long maxWaitNanos = MAX_WAIT_NANOS;
    private @Nullable Step step;
    private long beganNanos;
    private int failures;
    private boolean suspended;

    StepProgress(LongPredicate isMissed) {
        this.isMissed = isMissed;
    }

    /** @param suspends whether no step may begin, because this node is cut off */
    void configure(boolean regions, boolean suspends, long nowNanos) {
        maxWaitNanos = MAX_WAIT_NANOS + (regions ? RegionLoss.ELECTION_NANOS : 0);
        if (suspended && !suspends) {
            // The step under way has had no chance so far.
            beganNanos = nowNanos;
            failures = Math.min(failures, 1);
        }
        suspended = suspends;
    }

    @Nullable
    Step step() {
        return step;
    }

    long beganNanos() {
        return beganNanos;
    }

    boolean hasFailed() {
        return failures > 0;
    }

    boolean mayBegin(long nowNanos) {
        return step == null && !suspended && (failures == 0 || nowNanos - beganNanos >= PAUSE_NANOS);
    }

    /** Whether a request or a step that began at that time has waited for too long. */
    boolean isLate(long sinceNanos, long nowNanos) {
        return isMissed.test(nowNanos - sinceNanos - maxWaitNanos);
    }

    boolean isStuck(long nowNanos) {
        return suspended || failures >= MAX_FAILURES || step != null && isLate(beganNanos, nowNanos);
    }

    void begin(Step next, long nowNanos) {
        step = next;
        beganNanos = nowNanos;
    }

    /** The log has replied, or nothing more is needed from it. */
    void end() {
        step = null;
        failures = 0;
    }

    void fail() {
        step = null;
        failures++;
    }
}
