package io.weir.node.quotas.decide;

import java.time.Duration;

/**
 * Whether an edge node keeps the floor of its view where the region's core node has left the log in a cut. The copy of that node is then
 * of use if the link fails again before it has caught up. Meanwhile the view keeps the counts of all writes, and the edge node takes no
 * more credit and replies to no recall. Not thread-safe.
 */
public final class FloorPin {
    /** Until the first writes after a cut, a copy that is still cut off lacks none of them either. */
    private static final long MIN_NANOS = Duration.ofSeconds(5).toNanos();

    /** A core node that is not back by then is no longer waited for. */
    private static final long MAX_NANOS = Duration.ofSeconds(60).toNanos();

    /** A core node of the region has been the home in a recent isolation. */
    private boolean sheltered;

    private boolean wasIsolated;
    private long returnedNanos;
    private boolean holds;
    private boolean awaitsCopy;

    /** Where a node reads the counts. */
    public enum Copy {
        OWN,
        /** At a home in its region. */
        NEAR,
        /** At a home in another region, or nowhere. */
        FAR
    }

    FloorPin() {}

    /** @param useful whether the node has standing credit in a cluster with regions, and room for more counts */
    void update(Copy copy, boolean isolated, boolean useful, long nowNanos) {
        if (wasIsolated && !isolated) {
            returnedNanos = nowNanos;
        }
        wasIsolated = isolated;
        long sinceReturn = nowNanos - returnedNanos;
        sheltered = isolated ? sheltered || copy == Copy.NEAR : sheltered && useful && sinceReturn < MAX_NANOS;
        holds = sheltered && useful && copy != Copy.OWN;
        awaitsCopy = holds && !isolated && copy == Copy.NEAR && sinceReturn >= MIN_NANOS;
    }

    /** Whether a lookup may end it. After a cut that was too short for its removal, a core node is the home before it has caught up. */
    boolean awaitsCopy() {
        return awaitsCopy;
    }

    /** A lookup has found all writes of this node. It takes effect at the next {@link #update}. */
    void onCurrentCopy() {
        sheltered &= !awaitsCopy;
    }

    boolean holds() {
        return holds;
    }
}
