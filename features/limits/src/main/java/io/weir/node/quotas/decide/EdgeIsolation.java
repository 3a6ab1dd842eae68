package io.weir.node.quotas.decide;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Whether a node counts as isolated for its quotas. Not thread-safe.
 *
 * <p>After a cut, an edge node may find a home in another region before the core node of its own region has caught up with the log. If
 * it wrote to the log then, it could no longer use the counts of that core node, and would have none if the link failed again. So it
 * stays isolated, and goes on with its standing credit, until its home is in its region again.
 */
public final class EdgeIsolation {
    /** A core node that is not back this long after the cut is no longer waited for. */
    private static final long MAX_NANOS = Duration.ofSeconds(20).toNanos();

    private boolean wasIsolated;
    private boolean awaitsCore;
    private long returnedNanos;

    /**
     * Returns whether the node counts as isolated now. Call it before each step.
     *
     * @param applies whether this is an edge node in a region that has standing credit, and is not about to return it
     * @param homeIsNear whether its home is in its region. Such a home reports a majority only when it has caught up
     */
    public boolean update(boolean isolated, boolean applies, BooleanSupplier homeIsNear, long nowNanos) {
        if (wasIsolated && !isolated) {
            returnedNanos = nowNanos;
        }
        wasIsolated = isolated;
        if (isolated) {
            awaitsCore = applies && (awaitsCore || homeIsNear.getAsBoolean());
        } else if (awaitsCore) {
            awaitsCore = applies && nowNanos - returnedNanos < MAX_NANOS && !homeIsNear.getAsBoolean();
        }
        return isolated || awaitsCore;
    }

    /** Whether the isolation lasts although the cut has ended. It can then end without a change of the members. */
    public boolean isProlonged() {
        return awaitsCore && !wasIsolated;
    }
}
