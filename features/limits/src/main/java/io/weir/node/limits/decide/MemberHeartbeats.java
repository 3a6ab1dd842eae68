package io.weir.node.limits.decide;

import io.weir.node.limits.decide.MemberMessage.Pongs;
import io.weir.node.limits.decide.OwnerMembers.MajorityContact;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Members' replies to this node's pings. Shared by all its partitions, since one ping covers them all. Not thread-safe. */
final class MemberHeartbeats {

    private final String self;
    private final LimitTimes times;
    private final long begunNanos;
    private final Map<String, Beat> beats = new HashMap<>();
    /** Each with the time at which it was first seen. */
    private Map<String, Long> members = Map.of();

    private Set<String> edges = Set.of();

    private Set<String> established = Set.of();
    /** What the owners get; replaced when it changes. */
    private OwnerMembers.Roster roster = new OwnerMembers.Roster(Map.of(), Set.of(), Set.of());
    /** When the next new edge node will be known to all. */
    private long agesNanos;

    /** One member's state. Times are on this node's clock, except {@code pongSent}. */
    private static final class Beat {
        /** Whether it has replied, last to the ping of {@link #contactSent}. */
        boolean contacted;

        long contactSent;
        long contactHeard;
        long pongSent = Long.MIN_VALUE;
        /** Whether it has replied to an unfenced ping, last to that of {@link #droppedSent}. */
        boolean dropped;

        long droppedSent;
        /** It has no share from this time until T2 later. */
        long sureNanos;
        /** It has replied without a silence since this time. */
        long runStart;
        /** It has no share until this node sends it a ping without {@code rest}. */
        boolean resting;
        /** Whether such a ping was ever sent, last at {@link #wokenSent}. */
        boolean woken;

        long wokenSent;
        /** Whether it has confirmed this node's membership, last for the ping of {@link #confirmedSent}. */
        boolean confirms;

        long confirmedSent;
        boolean retired;
        /** When it was last a member. */
        long memberNanos;
    }

    MemberHeartbeats(String self, LimitTimes times, long nowNanos) {
        this.self = self;
        this.times = times;
        this.begunNanos = nowNanos;
        this.agesNanos = nowNanos;
    }

    /** Sets the members, excluding joining ones. Call before pinging a new one. */
    void members(Collection<String> current, Set<String> currentEdges, long nowNanos) {
        edges = currentEdges;
        Map<String, Long> before = members;
        before.keySet().forEach(member -> beat(member).memberNanos = nowNanos);
        Map<String, Long> next = new HashMap<>();
        current.forEach(member -> next.put(member, before.getOrDefault(member, nowNanos)));
        members = next;
        updateRoster(nowNanos);
        // Owners must still learn that a member left without a share.
        beats.entrySet()
                .removeIf(entry -> !next.containsKey(entry.getKey())
                        && !((entry.getValue().retired || entry.getValue().resting)
                                && nowNanos - entry.getValue().memberNanos < 2 * times.shareEnd()));
    }

    private void updateRoster(long nowNanos) {
        Set<String> cores = new HashSet<>(members.keySet());
        cores.removeAll(edges);
        Set<String> known = new HashSet<>();
        agesNanos = nowNanos + Long.MAX_VALUE / 4;
        members.forEach((member, since) -> {
            if (!isNew(member, nowNanos)) {
                known.add(member);
            } else if (since + times.spread() - agesNanos < 0) {
                agesNanos = since + times.spread();
            }
        });
        roster = new OwnerMembers.Roster(members, cores, known);
    }

    /**
     * Whether it is an edge node that others may not have seen yet. Unlike a core node, it joins without their consent, so
     * their shares may still be sized without it.
     */
    boolean isNew(String member, long nowNanos) {
        return edges.contains(member)
                && !established.contains(member)
                && nowNanos - members.getOrDefault(member, nowNanos) < times.spread();
    }

    /** These members were there before this node, and are not {@linkplain #isNew new}. */
    void setEstablished(Set<String> earlier) {
        established = earlier;
    }

    private Beat beat(String member) {
        return beats.computeIfAbsent(member, unknown -> new Beat());
    }

    /** Records an unfenced ping without {@code rest}, before it is sent. */
    void wake(String member, long sentNanos) {
        Beat beat = beat(member);
        if (beat.resting) {
            beat.resting = false;
            beat.sureNanos = sentNanos;
        }
        beat.woken = true;
        beat.wokenSent = sentNanos;
    }

    /** The member will never use a share again. */
    void retire(String member) {
        if (members.containsKey(member) || beats.containsKey(member)) {
            beat(member).retired = true;
        }
    }

    void onReply(String member, Pongs reply, long heardNanos) {
        if (!members.containsKey(member)) {
            return;
        }
        Beat beat = beat(member);
        long sent = reply.pingSent();
        if (beat.contacted && sent - beat.contactSent <= 0) {
            return;
        }
        beat.contacted = true;
        beat.contactSent = sent;
        beat.contactHeard = heardNanos;
        beat.pongSent = reply.pongSent();
        beat.retired |= reply.retired();
        if (reply.member()) {
            beat.confirms = true;
            beat.confirmedSent = sent;
        }
        if (!reply.fenced()) {
            dropped(beat, reply, heardNanos);
        }
    }

    private void dropped(Beat beat, Pongs reply, long heardNanos) {
        long sent = reply.pingSent();
        if (!beat.resting && (!beat.dropped || heardNanos - beat.sureNanos >= times.silent())) {
            beat.runStart = heardNanos;
        }
        if (!beat.dropped || sent - beat.sureNanos > 0) {
            beat.sureNanos = sent;
        }
        beat.dropped = true;
        beat.droppedSent = sent;
        // A ping that was sent after this one may have woken the member again.
        beat.resting = reply.rest() && (!beat.woken || sent - beat.wokenSent > 0);
    }

    /** Whether the member has promised to use no share, in reply to a ping that was not sent before this time. */
    boolean isResting(String member, long sinceNanos) {
        Beat beat = beats.get(member);
        return beat != null && beat.resting && beat.droppedSent - sinceNanos >= 0;
    }

    /** Whether no majority has replied to a ping sent within F. Pings are then only liveness checks. */
    boolean isFenced(long nowNanos) {
        return contactAge(nowNanos) > times.fence() && nowNanos - begunNanos > times.fence();
    }

    /** Whether the member has replied to no recent ping. */
    boolean isLate(String member, long nowNanos) {
        Beat beat = beats.get(member);
        return beat == null || !beat.dropped || !beat.resting && nowNanos - beat.sureNanos > times.silent();
    }

    long contactAge(long nowNanos) {
        return majorityAge(beat -> beat.contacted, beat -> beat.contactSent, nowNanos);
    }

    /** The age of the latest ping for which a majority confirmed this node's membership. */
    long confirmedAge(long nowNanos) {
        return majorityAge(beat -> beat.confirms, beat -> beat.confirmedSent, nowNanos);
    }

    private long majorityAge(Predicate<Beat> counts, ToLongFunction<Beat> at, long nowNanos) {
        MajorityContact majority = new MajorityContact(roster.voters().size(), nowNanos);
        for (String member : roster.voters()) {
            Beat beat = beats.get(member);
            if (member.equals(self)) {
                majority.add(nowNanos);
            } else if (beat != null && counts.test(beat)) {
                majority.add(at.applyAsLong(beat));
            } else {
                majority.addUnheard();
            }
        }
        return majority.age();
    }

    /** The member's own time from its last pong, {@link Long#MIN_VALUE} when none has come. */
    long echo(String member) {
        Beat beat = beats.get(member);
        return beat == null ? Long.MIN_VALUE : beat.pongSent;
    }

    /** See {@link LeaseMessage.Ping#lagNanos}. */
    long lag(String member, long contactAge, long nowNanos) {
        Beat beat = beats.get(member);
        if (beat == null || !beat.contacted || contactAge > times.shareEnd()) {
            return times.shareEnd();
        }
        return Math.max(0, contactAge - (nowNanos - beat.contactHeard));
    }

    /**
     * Updates an owner with the current state; call before any other operation on it. A recovering owner handles
     * replies itself, since they report leases.
     *
     * @param sinceNanos pings sent from then on cover its partition
     */
    void feed(OwnerState owner, long sinceNanos, long nowNanos) {
        // Replies first: a membership change settles the buckets, and members without a reply count as silent.
        feedReplies(owner, sinceNanos, nowNanos);
        if (nowNanos - agesNanos >= 0) {
            updateRoster(nowNanos);
        }
        if (owner.changeMembers(roster, nowNanos)) {
            feedReplies(owner, sinceNanos, nowNanos);
            owner.membersChanged(nowNanos);
        }
    }

    private void feedReplies(OwnerState owner, long sinceNanos, long nowNanos) {
        for (Map.Entry<String, Beat> entry : beats.entrySet()) {
            String member = entry.getKey();
            Beat beat = entry.getValue();
            if (beat.contacted) {
                owner.contact(member, beat.contactSent, beat.contactHeard, beat.pongSent);
            }
            if (beat.retired) {
                owner.retired(member);
            }
            if (!owner.isRecovering() && beat.dropped && beat.droppedSent - sinceNanos >= 0) {
                long heard = owner.isUnknown(member) ? nowNanos : beat.runStart;
                owner.dropped(member, beat.resting ? nowNanos : beat.sureNanos, heard);
            }
        }
    }
}
