package io.weir.node.limits.decide;

import io.weir.node.limits.decide.OwnerMembers.MajorityContact;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Members' replies to this node's pings. Shared by all its partitions, since one ping covers them all. Written by one
 * thread, read by the partitions.
 */
public final class MemberHeartbeats {
    private final String self;
    private final LimitTimes times;
    private final long begunNanos;
    private final Map<String, Beat> beats = new ConcurrentHashMap<>();
    private volatile Map<String, Long> members = Map.of();

    /**
     * One member's state. Times are on this node's clock, except {@code pongSent}.
     *
     * @param contactSent when its newest acknowledged ping was sent
     * @param dropped it has replied to an unfenced ping, the newest sent at {@code droppedSent}
     * @param runStart it has replied without a silence since then
     * @param confirms it confirmed this node's membership for a ping sent at {@code confirmedSent}
     */
    private record Beat(
            long contactSent,
            long contactHeard,
            long pongSent,
            boolean dropped,
            long droppedSent,
            long runStart,
            boolean confirms,
            long confirmedSent,
            boolean retired) {}

    /**
     * A member's reply to a ping.
     *
     * @param member whether it considers this node a member
     */
    public record Reply(String node, long pingSent, long pongSent, boolean fenced, boolean member, boolean retired) {}

    public MemberHeartbeats(String self, LimitTimes times, long nowNanos) {
        this.self = self;
        this.times = times;
        this.begunNanos = nowNanos;
    }

    /** Sets the members, excluding joining ones. Call before pinging a new one. */
    public void members(Collection<String> current, long nowNanos) {
        Map<String, Long> before = members;
        if (before.size() == current.size() && before.keySet().containsAll(current)) {
            return;
        }
        Map<String, Long> next = toMap(current, nowNanos);
        next.replaceAll((member, since) -> before.getOrDefault(member, since));
        members = Map.copyOf(next);
        // Owners must still learn that a member left gracefully and has no share.
        beats.entrySet()
                .removeIf(beat -> !next.containsKey(beat.getKey())
                        && !(beat.getValue().retired()
                                && nowNanos - beat.getValue().contactHeard() < 2 * times.shareEnd()));
    }

    private static Map<String, Long> toMap(Collection<String> names, long nanos) {
        Map<String, Long> map = new HashMap<>();
        names.forEach(name -> map.put(name, nanos));
        return map;
    }

    public Collection<String> members() {
        return members.keySet();
    }

    public void onReply(Reply reply, long heardNanos) {
        if (!members.containsKey(reply.node())) {
            return;
        }
        Beat before = beats.get(reply.node());
        if (before == null) {
            before = new Beat(reply.pingSent() - 1, heardNanos, 0, false, 0, heardNanos, false, 0, false);
        } else if (reply.pingSent() - before.contactSent() <= 0) {
            return;
        }
        beats.put(reply.node(), after(before, reply, heardNanos));
    }

    private Beat after(Beat before, Reply reply, long heardNanos) {
        boolean dropped = !reply.fenced();
        boolean goesOn = before.dropped() && heardNanos - before.droppedSent() < times.silent();
        return new Beat(
                reply.pingSent(),
                heardNanos,
                reply.pongSent(),
                before.dropped() || dropped,
                dropped ? reply.pingSent() : before.droppedSent(),
                !dropped || goesOn ? before.runStart() : heardNanos,
                before.confirms() || reply.member(),
                reply.member() ? reply.pingSent() : before.confirmedSent(),
                before.retired() || reply.retired());
    }

    /** Whether no majority has replied to a ping sent within F. Pings are then only liveness checks. */
    public boolean isFenced(long nowNanos) {
        return contactAge(nowNanos) > times.fence() && nowNanos - begunNanos > times.fence();
    }

    /** Whether the member has replied to no recent ping. */
    public boolean isLate(String member, long nowNanos) {
        Beat beat = beats.get(member);
        return beat == null || nowNanos - beat.contactSent() > times.silent();
    }

    private long contactAge(long nowNanos) {
        return majorityAge(beat -> true, Beat::contactSent, nowNanos);
    }

    /** The age of the latest ping for which a majority confirmed this node's membership. */
    public long confirmedAge(long nowNanos) {
        return majorityAge(Beat::confirms, Beat::confirmedSent, nowNanos);
    }

    private long majorityAge(Predicate<Beat> counts, ToLongFunction<Beat> at, long nowNanos) {
        Map<String, Long> all = members;
        MajorityContact majority = new MajorityContact(Math.max(1, all.size()), nowNanos);
        for (String member : all.keySet()) {
            Beat beat = beats.get(member);
            if (member.equals(self)) {
                majority.add(nowNanos);
            } else if (beat != null && counts.test(beat)) {
                majority.add(at.applyAsLong(beat));
            }
        }
        return majority.age();
    }

    /** The member's own time from its last pong, {@link Long#MIN_VALUE} when none has come. */
    public long echo(String member) {
        Beat beat = beats.get(member);
        return beat == null ? Long.MIN_VALUE : beat.pongSent();
    }

    /** See {@link LeaseMessage.Ping#lagNanos}. */
    public long lag(String member, long nowNanos) {
        Beat beat = beats.get(member);
        long age = contactAge(nowNanos);
        if (beat == null || age > times.shareEnd()) {
            return times.shareEnd();
        }
        return Math.max(0, age - (nowNanos - beat.contactHeard()));
    }

    /**
     * Updates an owner with the current state; call before any other operation on it. A recovering owner handles
     * replies itself, since they report leases.
     *
     * @param sinceNanos pings sent from then on cover its partition
     */
    public void feed(OwnerState owner, long sinceNanos, long nowNanos) {
        // Replies first: a membership change settles the buckets, and members without a reply count as silent.
        feedReplies(owner, sinceNanos, nowNanos);
        if (owner.changeMembers(members, nowNanos)) {
            feedReplies(owner, sinceNanos, nowNanos);
            owner.membersChanged(nowNanos);
        }
    }

    private void feedReplies(OwnerState owner, long sinceNanos, long nowNanos) {
        beats.forEach((member, beat) -> {
            owner.contact(member, beat.contactSent(), beat.contactHeard(), beat.pongSent());
            if (beat.retired()) {
                owner.retired(member);
            }
            if (!owner.isRecovering() && beat.dropped() && beat.droppedSent() - sinceNanos >= 0) {
                long heard = owner.isUnknown(member) ? nowNanos : beat.runStart();
                owner.dropped(member, beat.droppedSent(), heard);
            }
        });
    }
}
