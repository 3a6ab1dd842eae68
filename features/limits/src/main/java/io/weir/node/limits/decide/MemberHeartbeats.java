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

/**
 * Members' replies to this node's pings. Shared by all its partitions, since one ping covers them all. Not thread-safe.
 *
 * <p>Each owner has its own {@linkplain OwnerMembers view}, and {@link #feed} visits every member to update it. Most replies only
 * postpone a silence, which matters to no bucket. So a fed owner {@linkplain #follow follows} this class, and is fed again only after
 * the {@link #version} has changed. Until then, it reads the few times that a decision needs from here.
 */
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

    private boolean hasNewMembers;
    private long version;

    /** The earliest {@link Beat#sureNanos} of the live members that do not rest, and how many have it. */
    private long oldestSureNanos;

    private int oldestCount;

    /** Whether those two, and {@link Beat#live}, must be found again. */
    private boolean scanDue;

    private final MajorityAge contact = new MajorityAge(beat -> beat.contacted, beat -> beat.contactSent);
    private final MajorityAge confirmation = new MajorityAge(beat -> beat.confirms, beat -> beat.confirmedSent);

    /** The steps of all loops over the members, for tests of the cost. */
    private long visits;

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

        /** Whether the last scan has found that it replies in time or rests. */
        boolean live;

        /** An owner cannot rely on its replies so far, and must be fed the next one. */
        boolean awaited;
    }

    /** The time since a majority of the core nodes, including this one, has replied in some way. It is found again after their replies. */
    private final class MajorityAge {
        private final Predicate<Beat> counts;
        private final ToLongFunction<Beat> sentNanos;
        private boolean valid;
        private long age;
        private long foundNanos;

        MajorityAge(Predicate<Beat> counts, ToLongFunction<Beat> sentNanos) {
            this.counts = counts;
            this.sentNanos = sentNanos;
        }

        long at(long nowNanos) {
            if (!valid) {
                age = majorityAge(counts, sentNanos, nowNanos);
                foundNanos = nowNanos;
                // An age of 0 may be that of this node, which does not grow.
                valid = age > 0;
            }
            return age == Long.MAX_VALUE ? age : age + (nowNanos - foundNanos);
        }
    }

    MemberHeartbeats(String self, LimitTimes times, long nowNanos) {
        this.self = self;
        this.times = times;
        this.begunNanos = nowNanos;
        this.agesNanos = nowNanos;
    }

    /** Sets the members, excluding joining ones. Call before pinging a new one, and after {@link #catchUp}. */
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

    private void updateRosterIfDue(long nowNanos) {
        if (nowNanos - agesNanos >= 0) {
            updateRoster(nowNanos);
        }
    }

    private void updateRoster(long nowNanos) {
        Set<String> cores = new HashSet<>(members.keySet());
        cores.removeAll(edges);
        Set<String> known = new HashSet<>();
        agesNanos = nowNanos + Long.MAX_VALUE / 4;
        members.forEach((member, since) -> {
            if (!isNewEdge(member, nowNanos)) {
                known.add(member);
            } else if (since + times.spread() - agesNanos < 0) {
                agesNanos = since + times.spread();
            }
        });
        hasNewMembers = known.size() < members.size();
        roster = new OwnerMembers.Roster(members, cores, known);
        forgetMajorities();
        changed();
    }

    private void forgetMajorities() {
        contact.valid = false;
        confirmation.valid = false;
    }

    private void changed() {
        version++;
        scanDue = true;
    }

    /**
     * Whether it is an edge node that others may not have seen yet. Unlike a core node, it joins without their consent, so
     * their shares may still be sized without it.
     */
    boolean isNew(String member, long nowNanos) {
        return hasNewMembers && isNewEdge(member, nowNanos);
    }

    private boolean isNewEdge(String member, long nowNanos) {
        return edges.contains(member)
                && !established.contains(member)
                && nowNanos - members.getOrDefault(member, nowNanos) < times.spread();
    }

    /** These members were there before this node, and are not {@linkplain #isNew new}. */
    void setEstablished(Set<String> earlier) {
        established = earlier;
    }

    private Beat beat(String member) {
        return beats.computeIfAbsent(member, _ -> new Beat());
    }

    /** Records an unfenced ping without {@code rest}, before it is sent. */
    void wake(String member, long sentNanos) {
        Beat beat = beat(member);
        if (beat.resting) {
            beat.resting = false;
            beat.sureNanos = sentNanos;
            scanDue = true;
        }
        beat.woken = true;
        beat.wokenSent = sentNanos;
    }

    /** The member will never use a share again. */
    void retire(String member) {
        if (members.containsKey(member) || beats.containsKey(member)) {
            retire(beat(member));
        }
    }

    private void retire(Beat beat) {
        if (!beat.retired) {
            beat.retired = true;
            changed();
        }
    }

    /** Whether the member's next reply may end a silence at some owner. Call {@link #catchUp} before such a reply. */
    boolean isAwaited(String member, long nowNanos) {
        Beat beat = beats.get(member);
        return beat == null ? members.containsKey(member) : beat.awaited || !beat.dropped || isOverdue(beat, nowNanos);
    }

    private boolean isOverdue(Beat beat, long nowNanos) {
        return !beat.resting && nowNanos - beat.sureNanos >= times.silent();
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
        if (reply.retired()) {
            retire(beat);
        }
        if (roster.voters().contains(member)) {
            forgetMajorities();
        }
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
        boolean wasResting = beat.resting;
        boolean beginsRun = !beat.dropped || isOverdue(beat, heardNanos);
        if (beginsRun) {
            beat.runStart = heardNanos;
        }
        if (!beat.dropped || sent - beat.sureNanos > 0) {
            if (beat.live && !wasResting && beat.sureNanos == oldestSureNanos) {
                scanDue |= --oldestCount <= 0;
            }
            beat.sureNanos = sent;
        }
        beat.dropped = true;
        beat.droppedSent = sent;
        // A ping that was sent after this one may have woken the member again.
        beat.resting = reply.rest() && (!beat.woken || sent - beat.wokenSent > 0);
        scanDue |= beat.resting != wasResting;
        if (beginsRun || beat.awaited) {
            beat.awaited = false;
            changed();
        }
    }

    /** Changes whenever owners must be fed: when a member falls silent, ends a silence, retires, joins or leaves. */
    long version(long nowNanos) {
        updateRosterIfDue(nowNanos);
        if (scanDue || oldestCount > 0 && nowNanos - oldestSureNanos >= times.silent()) {
            scan(nowNanos);
        }
        return version;
    }

    /** Runs about once in a round of pings, when the last reply to it has arrived. */
    private void scan(long nowNanos) {
        scanDue = false;
        oldestCount = 0;
        visits += beats.size();
        for (Beat beat : beats.values()) {
            boolean live = beat.dropped && !beat.retired && !isOverdue(beat, nowNanos);
            if (live != beat.live) {
                beat.live = live;
                version++;
            }
            if (!live || beat.resting) {
                continue;
            }
            if (oldestCount == 0 || beat.sureNanos - oldestSureNanos < 0) {
                oldestSureNanos = beat.sureNanos;
                oldestCount = 1;
            } else if (beat.sureNanos == oldestSureNanos) {
                oldestCount++;
            }
        }
    }

    /** No live member has a share from this time until T2 later. Call after {@link #version}. */
    long sureNanos(long nowNanos) {
        return oldestCount > 0 && oldestSureNanos - nowNanos < 0 ? oldestSureNanos : nowNanos;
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
        return contact.at(nowNanos);
    }

    /** The age of the latest ping for which a majority confirmed this node's membership. */
    long confirmedAge(long nowNanos) {
        return confirmation.at(nowNanos);
    }

    private long majorityAge(Predicate<Beat> counts, ToLongFunction<Beat> at, long nowNanos) {
        MajorityContact majority = new MajorityContact(roster.voters().size(), nowNanos);
        visits += roster.voters().size();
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
        owner.members().stopFollowing();
        feedReplies(owner, sinceNanos, nowNanos);
        updateRosterIfDue(nowNanos);
        if (owner.changeMembers(roster, nowNanos)) {
            feedReplies(owner, sinceNanos, nowNanos);
            owner.membersChanged(nowNanos);
        }
    }

    /** Lets an owner that has just been fed and advanced do without feeding, if it has what all members last replied. */
    void follow(OwnerState owner, long fedVersion, long sinceNanos, long nowNanos) {
        if (!owner.isRecovering()) {
            owner.members().follow(this, fedVersion, member -> isFollowed(member, sinceNanos), nowNanos);
        }
    }

    private boolean isFollowed(String member, long sinceNanos) {
        Beat beat = beats.get(member);
        if (beat == null) {
            return false;
        }
        boolean followed = beat.live && beat.droppedSent - sinceNanos >= 0;
        beat.awaited |= !followed;
        return followed;
    }

    /**
     * Feeds the replies that a following owner has skipped. Call before the members change or a silence ends.
     * The owner would otherwise count silences from the last replies that it was fed.
     */
    void catchUp(OwnerState owner, long sinceNanos, long nowNanos) {
        if (owner.members().stopFollowing()) {
            feedReplies(owner, sinceNanos, nowNanos);
        }
    }

    long visits() {
        return visits;
    }

    private void feedReplies(OwnerState owner, long sinceNanos, long nowNanos) {
        visits += beats.size();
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
