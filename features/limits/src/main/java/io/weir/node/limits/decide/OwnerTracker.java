package io.weir.node.limits.decide;

import io.weir.node.limits.decide.LeaseMessage.Held;
import io.weir.node.limits.decide.LeaseMessage.Ping;
import io.weir.node.limits.decide.LeaseMessage.Pong;
import io.weir.node.limits.decide.OwnerTracker.OwnerWatch.LastPing;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks pings from all partition owners, which activate and deactivate this node's shares. Control side only, except
 * {@link #silentFor}.
 */
final class OwnerTracker {
    private final MembershipState membership;
    private final LimitTimes times;
    private final OwnerWatch[] watches = new OwnerWatch[BucketKey.PARTITIONS];
    private Set<String> lastUnion = Set.of();
    private List<String> lastReported = List.of();
    private Set<String> lastSeen = Set.of();

    OwnerTracker(MembershipState standing, LimitTimes times) {
        this.membership = standing;
        this.times = times;
        for (int i = 0; i < watches.length; i++) {
            watches[i] = new OwnerWatch();
        }
    }

    OwnerWatch of(int partition) {
        return watches[partition];
    }

    /**
     * Records a ping and drops the share. Returns false if the owner is outdated and gets no reply.
     *
     * @param rest no further pings will come, and the share stays inactive
     */
    boolean onPing(Ping ping, boolean rest, long nowNanos) {
        OwnerWatch owner = watches[ping.partition()];
        if (ping.incarnation() < owner.incarnation) {
            return false;
        }
        if (!ping.fenced()) {
            owner.incarnation = ping.incarnation();
            owner.onPing(rest ? null : heard(ping, nowNanos), membership, nowNanos);
        }
        return true;
    }

    void forget(long nowNanos) {
        for (OwnerWatch owner : watches) {
            owner.incarnation = 0;
            owner.onPing(null, membership, nowNanos);
        }
    }

    /** As {@link #forget}, for a new member: no owner has reserved a share for it, so it has none to report. */
    void reset() {
        for (OwnerWatch owner : watches) {
            owner.heard = null;
            owner.incarnation = 0;
            owner.dropped = false;
            owner.missedBy = 0;
        }
    }

    private LastPing heard(Ping ping, long nowNanos) {
        long base = ping.echo() == Long.MIN_VALUE ? nowNanos - times.shareEnd() : ping.echo() - ping.lagNanos();
        return new LastPing(nowNanos, base, union(ping.members()));
    }

    /** Reuses one set for all partitions that report the same members. */
    @SuppressWarnings("ReferenceEquality")
    private Set<String> union(List<String> reported) {
        Set<String> seen = membership.members;
        if (reported == lastReported && seen == lastSeen) {
            return lastUnion;
        }
        lastReported = reported;
        lastSeen = seen;
        if (!lastUnion.containsAll(reported) || !lastUnion.containsAll(seen) || isTooLarge(reported, seen)) {
            Set<String> union = new TreeSet<>(reported);
            union.addAll(seen);
            lastUnion = union;
        }
        return lastUnion;
    }

    private boolean isTooLarge(List<String> reported, Set<String> seen) {
        for (String member : lastUnion) {
            if (!seen.contains(member) && !reported.contains(member)) {
                return true;
            }
        }
        return false;
    }

    /** The reply to an accepted ping. */
    Pong pong(Ping ping, List<Held> held, long nowNanos) {
        return new Pong(
                ping.partition(),
                ping.incarnation(),
                membership.self,
                ping.fenced(),
                !ping.fenced() && watches[ping.partition()].wasAwakeLately(times, nowNanos),
                watches[ping.partition()].awakeNanos(),
                membership.retired,
                ping.pingSent(),
                nowNanos,
                held);
    }

    /** Also updates active shares, because a new owner deducts as if they had seen the new members. */
    void members(Set<String> seen) {
        if (seen.equals(membership.members)) {
            return;
        }
        membership.members = seen;
        for (OwnerWatch owner : watches) {
            LastPing heard = owner.heard;
            if (heard != null && !heard.members().containsAll(seen)) {
                owner.heard = heard.seeing(seen);
            }
        }
    }

    /** The number of partitions with a share whose last ping is at least this old. */
    int silentFor(long nanos, long nowNanos) {
        int count = 0;
        for (OwnerWatch owner : watches) {
            LastPing heard = owner.heard;
            if (heard != null && nowNanos - heard.lastNanos() >= nanos) {
                count++;
            }
        }
        return count;
    }

    /**
     * A node's view of one partition's owner. Written by the control side, read by loops.
     *
     * <p>A share has no on/off flag: it is active between two times derived from the last ping. So a paused process finds
     * it expired on resuming.
     */
    static final class OwnerWatch {
        /** The last ping; null while this node has no share: before the first ping, and while it rests. */
        volatile @Nullable LastPing heard;

        /** Requests since the owner went missing. Loops count without synchronization, since only the order of partitions matters. */
        int missedBy;

        /** Of the newest owner that has pinged. Control side only. */
        long incarnation;

        /** To the region of that owner. Control side only. */
        long roundTripNanos;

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
        record LastPing(long lastNanos, long baseNanos, Set<String> members) {
            LastPing seeing(Set<String> more) {
                Set<String> all = new TreeSet<>(members);
                all.addAll(more);
                return new LastPing(lastNanos, baseNanos, all);
            }
        }

        /**
         * A share is empty at {@code fromNanos}, and gains tokens from then on.
         *
         * @param counted whether it is within the limit
         */
        record Share(long fromNanos, Set<String> members, boolean counted) {}

        /** The share that this node may use now, if any. */
        @Nullable
        Share share(@Nullable LastPing last, MembershipState node, long nowNanos) {
            if (last == null) {
                return node.isIsolated(nowNanos) ? new Share(node.isolatedSince(), node.members, false) : null;
            }
            if (!isLost(last, node.times, nowNanos)) {
                return null;
            }
            boolean counted = node.isShareCounted(last, nowNanos);
            return counted || !node.expectsReturn
                    ? new Share(last.lastNanos() + node.times.wake(), last.members(), counted)
                    : null;
        }

        /** Control side. Records a ping and drops any active share. */
        void onPing(@Nullable LastPing next, MembershipState node, long nowNanos) {
            LastPing before = heard;
            LimitTimes times = node.times;
            if (before != null && isLost(before, times, nowNanos)) {
                long earlier = wasAwakeLately(times, nowNanos) ? awakeNanos : 0;
                awakeNanos = earlier + nowNanos - before.lastNanos() - times.wake() + 1;
                dropped = true;
                droppedNanos = nowNanos;
            }
            missedBy = 0;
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

        /** No ping for T2, so a share may be active. */
        static boolean isLost(@Nullable LastPing heard, LimitTimes times, long nowNanos) {
            return heard != null && nowNanos - heard.lastNanos() >= times.wake();
        }
    }

    /** The membership state that governs this node's standing shares. Written by the control side, read by loops. */
    static final class MembershipState {
        volatile String self;
        final LimitTimes times;

        /** All members that this node sees, including joining ones. */
        volatile Set<String> members = Set.of();

        /** The send time of the latest ping for which a majority confirmed membership. */
        volatile long confirmedNanos;

        /** False until a majority has confirmed membership. */
        volatile boolean confirmed;

        /** Whether the node is asking the core nodes for confirmations, since {@link #doubtNanos}. It does only after a failure. */
        volatile boolean inDoubt;

        volatile long doubtNanos;

        /** The node is leaving and never activates a share again. */
        volatile boolean retired;

        /** The node reaches a majority, and is about to go on as another member. */
        volatile boolean expectsReturn;

        /** When this member has taken the place of another one in the process. Control side only. */
        private OptionalLong continuedNanos = OptionalLong.empty();

        MembershipState(String self, LimitTimes times) {
            this.self = self;
            this.times = times;
        }

        void continueAs(String member, long nowNanos) {
            continuedNanos = OptionalLong.of(nowNanos);
            inDoubt = false;
            confirmed = false;
            retired = false;
            self = member;
        }

        /**
         * Whether other nodes still reserve this node's share of the partition. After that it exceeds the limit, since the
         * node may have been removed.
         */
        boolean isShareCounted(OwnerWatch.LastPing heard, long nowNanos) {
            return nowNanos - (heard.baseNanos() + times.shareEnd()) < 0
                    || confirmed && nowNanos - (confirmedNanos + times.confirmed()) < 0;
        }

        /** Whether this node has sought a majority in vain for T3. */
        boolean isIsolated(long nowNanos) {
            return inDoubt && !expectsReturn && nowNanos - isolatedSince() >= 0;
        }

        /** Shares begin with the tokens of two seconds, so that the first requests find some, but with none that the former member had. */
        void assumeIsolated(long nowNanos) {
            if (!isIsolated(nowNanos)) {
                confirmed = false;
                long filling = continuedNanos.isEmpty()
                        ? OwnerCredit.MAX_FILL_NANOS
                        : Math.min(OwnerCredit.MAX_FILL_NANOS, nowNanos - continuedNanos.getAsLong());
                doubtNanos = nowNanos - times.shareEnd() - filling;
                inDoubt = true;
            }
        }

        long isolatedSince() {
            long doubt = doubtNanos;
            return (confirmed && confirmedNanos - doubt > 0 ? confirmedNanos : doubt) + times.shareEnd();
        }
    }
}
