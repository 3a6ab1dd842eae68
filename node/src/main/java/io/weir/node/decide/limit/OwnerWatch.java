package io.weir.node.decide.limit;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A node's view of one partition's owner. Written by the control side, read by loops.
 *
 * <p>A share has no on/off flag: it is active between two times derived from the last ping. So a paused process finds
 * it expired on resuming.
 */
final class OwnerWatch {
    /** The last ping; null before the first. */
    volatile @Nullable Heard heard;

    /** Whether a share was active and then dropped, last at {@link #droppedNanos}. */
    private boolean dropped;

    private long droppedNanos;

    /** How long it had been active, including an earlier period within T3. */
    private long awakeNanos;

    /**
     * @param lastNanos when the last ping was received
     * @param baseNanos the start of T3: the node's last majority contact through the owner
     * @param members all that may have a share, in the owner's or this node's view
     */
    record Heard(long incarnation, long lastNanos, long baseNanos, Set<String> members) {
        Heard seeing(Set<String> more) {
            Set<String> all = new TreeSet<>(members);
            all.addAll(more);
            return new Heard(incarnation, lastNanos, baseNanos, all);
        }
    }

    /** Control side. Records a ping and drops any active share. */
    void hear(Heard next, LimitTimes times) {
        Heard before = heard;
        if (before != null && isLost(before, times, next.lastNanos())) {
            long earlier = wasAwakeLately(times, next.lastNanos()) ? awakeNanos : 0;
            awakeNanos = earlier + next.lastNanos() - before.lastNanos() - times.wake() + 1;
            dropped = true;
            droppedNanos = next.lastNanos();
        }
        heard = next;
    }

    /**
     * Control side. Whether a new owner must account for the share: it may have been dropped for the previous owner's
     * ping, or for one whose pong was lost.
     */
    boolean wasAwakeLately(LimitTimes times, long nowNanos) {
        return dropped && nowNanos - droppedNanos < times.shareEnd();
    }

    long awakeNanos() {
        return awakeNanos;
    }

    /** No ping for T2. */
    static boolean isLost(@Nullable Heard heard, LimitTimes times, long nowNanos) {
        return heard != null && nowNanos - heard.lastNanos() >= times.wake();
    }
}
