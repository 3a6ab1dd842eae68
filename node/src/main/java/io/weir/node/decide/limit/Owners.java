package io.weir.node.decide.limit;

import io.weir.node.decide.limit.LeaseMessage.Held;
import io.weir.node.decide.limit.LeaseMessage.Ping;
import io.weir.node.decide.limit.LeaseMessage.Pong;
import io.weir.node.decide.limit.OwnerWatch.Heard;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks pings from all partition owners, which activate and deactivate this node's shares. Control side only, except
 * {@link #lost}.
 */
final class Owners {
    private final Standing standing;
    private final LimitTimes times;
    private final OwnerWatch[] watches = new OwnerWatch[BucketKey.PARTITIONS];
    private Set<String> lastUnion = Set.of();

    Owners(Standing standing, LimitTimes times) {
        this.standing = standing;
        this.times = times;
        for (int i = 0; i < watches.length; i++) {
            watches[i] = new OwnerWatch();
        }
    }

    OwnerWatch of(int partition) {
        return watches[partition];
    }

    /** Records a ping and drops the share. Returns false if the owner is outdated and gets no reply. */
    boolean hear(Ping ping, long nowNanos) {
        OwnerWatch owner = watches[ping.partition()];
        Heard before = owner.heard;
        if (before != null && ping.incarnation() < before.incarnation()) {
            return false;
        }
        if (!ping.fenced()) {
            owner.hear(heard(ping, nowNanos), times);
        }
        return true;
    }

    private Heard heard(Ping ping, long nowNanos) {
        long base = ping.echo() == Long.MIN_VALUE ? nowNanos - times.shareEnd() : ping.echo() - ping.lagNanos();
        return new Heard(ping.incarnation(), nowNanos, base, union(ping.members()));
    }

    /** Reuses one set for all partitions that report the same members. */
    private Set<String> union(List<String> told) {
        Set<String> seen = standing.members;
        if (!lastUnion.containsAll(told) || !lastUnion.containsAll(seen) || isTooLarge(told, seen)) {
            Set<String> union = new TreeSet<>(told);
            union.addAll(seen);
            lastUnion = union;
        }
        return lastUnion;
    }

    private boolean isTooLarge(List<String> told, Set<String> seen) {
        for (String member : lastUnion) {
            if (!seen.contains(member) && !told.contains(member)) {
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
                standing.self,
                ping.fenced(),
                !ping.fenced() && watches[ping.partition()].wasAwakeLately(times, nowNanos),
                watches[ping.partition()].awakeNanos(),
                standing.retired,
                ping.pingSent(),
                nowNanos,
                held);
    }

    /** Also updates active shares, because a new owner deducts as if they had seen the new members. */
    void members(Set<String> seen) {
        if (seen.equals(standing.members)) {
            return;
        }
        standing.members = seen;
        for (OwnerWatch owner : watches) {
            Heard heard = owner.heard;
            if (heard != null && !heard.members().containsAll(seen)) {
                owner.heard = heard.seeing(seen);
            }
        }
    }

    /** See {@link NodeBook#unheard}. */
    List<Integer> unheard(int group, int max) {
        List<Integer> found = new ArrayList<>();
        for (int first = 0; first < watches.length && found.size() < max; first += group) {
            boolean heard = false;
            for (int i = first; i < first + group; i++) {
                heard |= watches[i].heard != null;
            }
            if (!heard) {
                found.add(first);
            }
        }
        return found;
    }

    /** Partitions whose owner has pinged before and is now missing. */
    List<Integer> lost(long missingNanos, long nowNanos) {
        List<Integer> found = new ArrayList<>();
        for (int i = 0; i < watches.length; i++) {
            Heard heard = watches[i].heard;
            if (heard != null && nowNanos - heard.lastNanos() >= missingNanos) {
                found.add(i);
            }
        }
        return found;
    }
}
