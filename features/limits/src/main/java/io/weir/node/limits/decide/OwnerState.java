package io.weir.node.limits.decide;

import io.weir.node.limits.decide.LeaseMessage.Ask;
import io.weir.node.limits.decide.LeaseMessage.Grant;
import io.weir.node.limits.decide.LeaseMessage.Held;
import io.weir.node.limits.decide.LeaseMessage.Ping;
import io.weir.node.limits.decide.LeaseMessage.Pong;
import io.weir.node.limits.decide.LeaseMessage.Return;
import io.weir.node.state.decide.KeyCapacity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of one incarnation of a partition's owner: its buckets and grants. Not thread-safe; the caller's clock must
 * be monotonic.
 *
 * <p>A successor starts in recovery and grants nothing until all members have replied or all its predecessor's leases
 * have expired. It also grants nothing while fenced, that is, when no majority has replied to a ping sent within F.
 */
public final class OwnerState {
    /** At this size, new keys are rejected until others are evicted. */
    private static final int MAX_BUCKETS = 50_000;

    /** The heap of a bucket without leases, and without the bytes of its key. */
    private static final long BUCKET_BYTES = 300;

    /** Bits for the lease number within an incarnation, so that ids increase across incarnations. */
    private static final int INCARNATION_SHIFT = 40;

    /** For this long after a new owner starts, requests that find a bucket empty wait for a token. */
    private static final long WARM_UP_NANOS = 5_000_000_000L;

    /** The same for a partition's first owner. Its buckets are full, but requests queued during placement arrive at once. */
    private static final long FIRST_WARM_UP_NANOS = 500_000_000L;

    private static final long FULL_NANOS = Long.MAX_VALUE / 4;
    private static final long NO_ROOM_PAUSE_NANOS = 1_000_000_000;

    private final int partition;
    private final long incarnation;
    private final LimitTimes times;
    private final OwnerMembers members;
    private final Map<BucketKey, OwnerBucket> buckets = new HashMap<>();
    private final List<Reply> pendingMessages = new ArrayList<>();
    private final long begunNanos;
    private final boolean resumed;
    private final boolean isFirst;
    private SilenceTimeline timeline;
    /** For slow buckets. It survives a crash, and has silent members only in state that release 0.1.0 took part in. */
    private SilenceTimeline slowTimeline;

    private final CopyWriter copies;

    private final OwnerCredit credit = new OwnerCredit();

    /** Shared by the owners on a node. Only slow buckets count, because the others are full again, and evicted, within moments. */
    private KeyCapacity slowCapacity = new KeyCapacity(Long.MAX_VALUE);

    /** As of the last {@link #forgetIdle}. */
    private long slowBytes;

    /** See {@link HandoverState#debtors}; until this owner serves. */
    private int debtors;

    /** Set until the slow buckets of a crashed predecessor are restored or given up. */
    private @Nullable CopyReader restoring;

    /** The previous owner had stopped by this time, if it stopped gracefully. */
    private long stoppedNanos;

    private boolean recovering;
    /** When it started granting. */
    private long grantsSince;

    private boolean frozen;
    private long nextLease;

    private LimitMembers view = LimitMembers.NONE;

    /** The longest to any member. */
    private long roundTripNanos;

    private OwnerMembers.@Nullable Roster roster;

    private OwnerState(
            int partition,
            long incarnation,
            LimitTimes times,
            OwnerMembers members,
            SilenceTimeline timeline,
            long nowNanos) {
        this(partition, incarnation, times, members, timeline, nowNanos, false, false);
    }

    private OwnerState(
            int partition,
            long incarnation,
            LimitTimes times,
            OwnerMembers members,
            SilenceTimeline timeline,
            long nowNanos,
            boolean recovering,
            boolean resumed) {
        this.partition = partition;
        this.incarnation = incarnation;
        this.times = times;
        this.members = members;
        this.timeline = timeline;
        this.slowTimeline = new SilenceTimeline(timeline.begin());
        this.copies = new CopyWriter(partition, incarnation);
        this.restoring = recovering && !resumed ? new CopyReader(partition, incarnation, nowNanos) : null;
        this.begunNanos = nowNanos;
        this.grantsSince = nowNanos;
        this.recovering = recovering;
        this.resumed = resumed;
        this.isFirst = !recovering;
        this.nextLease = incarnation << INCARNATION_SHIFT;
    }

    /** The partition has never had an owner: its buckets are full. */
    public static OwnerState first(
            int partition, long incarnation, String self, Collection<String> members, LimitTimes times, long nowNanos) {
        OwnerMembers list = new OwnerMembers(self, members, times, nowNanos, true);
        return new OwnerState(
                partition, incarnation, times, list, new SilenceTimeline(nowNanos - FULL_NANOS), nowNanos);
    }

    /** After the previous owner crashed: buckets start empty once its leases are known or expired, except slow ones with a complete copy. */
    public static OwnerState recover(
            int partition, long incarnation, String self, Collection<String> members, LimitTimes times, long nowNanos) {
        OwnerMembers list = new OwnerMembers(self, members, times, nowNanos, false);
        return new OwnerState(
                partition, incarnation, times, list, new SilenceTimeline(nowNanos), nowNanos, true, false);
    }

    /**
     * After a graceful handover. {@code carry} must come from the immediately preceding incarnation.
     *
     * @param stoppedNanos the previous owner had stopped by then; refill starts there
     */
    public static OwnerState resume(
            HandoverState carry,
            long incarnation,
            String self,
            Collection<String> members,
            LimitTimes times,
            long stoppedNanos,
            long nowNanos) {
        OwnerMembers list = new OwnerMembers(self, members, times, nowNanos, false);
        SilenceTimeline timeline = SilenceTimeline.of(carry.timeline(), stoppedNanos);
        OwnerState ownerState =
                new OwnerState(carry.partition(), incarnation, times, list, timeline, nowNanos, true, true);
        ownerState.stoppedNanos = stoppedNanos;
        ownerState.debtors = carry.debtors();
        ownerState.slowTimeline = SilenceTimeline.of(carry.slowTimeline(), stoppedNanos);
        carry.buckets().forEach(bucket -> ownerState.buckets.put(bucket.key(), new OwnerBucket(bucket, stoppedNanos)));
        return ownerState;
    }

    /** Sets the members that this node sees, excluding joining ones. */
    public void members(Collection<String> current, long nowNanos) {
        Map<String, Long> since = new HashMap<>();
        current.forEach(member -> since.put(member, nowNanos));
        if (changeMembers(new OwnerMembers.Roster(since, since.keySet(), since.keySet()), nowNanos)) {
            membersChanged(nowNanos);
        }
    }

    /**
     * Returns whether membership changed. If so, apply the new members' existing replies, then call {@link
     * #membersChanged}.
     */
    @SuppressWarnings("ReferenceEquality") // the same roster is passed until it changes
    boolean changeMembers(OwnerMembers.Roster current, long nowNanos) {
        if (current == roster) {
            return false;
        }
        roster = current;
        boolean changed = !members.current().equals(current.since().keySet());
        if (changed) {
            advance(nowNanos);
            credit.close();
            members.set(current.since(), view.regional(), nowNanos);
        }
        members.setRoles(current);
        return changed;
    }

    void membersChanged(long nowNanos) {
        if (!recovering) {
            // A reply may just have been applied as of its arrival, without the silences that followed it.
            change(nowNanos);
            silenceChanged(nowNanos, members.silent(nowNanos));
        }
    }

    /** The ping for a member, including this node. Send at startup and every {@link LimitTimes#ping}. */
    public Ping ping(String member, long nowNanos) {
        long age = members.majorityAge(nowNanos);
        boolean fenced = frozen || age > times.fence() && nowNanos - begunNanos > times.fence();
        return new Ping(
                partition,
                incarnation,
                fenced,
                recovering,
                nowNanos,
                members.echo(member),
                members.lag(member, nowNanos),
                List.copyOf(members.current()));
    }

    public void onPong(Pong pong, long nowNanos) {
        if (pong.partition() != partition || pong.incarnation() != incarnation) {
            return;
        }
        contact(pong.node(), pong.pingSent(), nowNanos, pong.pongSent());
        if (pong.retired()) {
            retired(pong.node());
        }
        if (!pong.fenced()) {
            adopt(pong, nowNanos);
            dropped(pong.node(), pong.pingSent(), nowNanos, pong.awake(), pong.awakeNanos());
        }
    }

    /**
     * Records a member's reply to any ping from this node, for any partition.
     *
     * @param sentNanos when the ping was sent, on this node's clock
     * @param pongSent the member's own time
     */
    public void contact(String member, long sentNanos, long heardNanos, long pongSent) {
        members.contact(member, sentNanos, heardNanos, pongSent);
    }

    /** The member is leaving and will never use its share again. */
    public void retired(String member) {
        members.retired(member);
    }

    /**
     * Records that a member dropped its share of this partition.
     *
     * @param sentNanos when the acknowledged ping was sent; not before this incarnation began
     * @param heardNanos the arrival time of this or any earlier reply since its last silence
     */
    public void dropped(String member, long sentNanos, long heardNanos) {
        dropped(member, sentNanos, heardNanos, false, 0);
    }

    /**
     * @param awake whether its share was active within the last T3
     * @param awakeNanos for how long; 0 if unknown
     */
    private void dropped(String member, long sentNanos, long heardNanos, boolean awake, long awakeNanos) {
        if (!recovering && members.endsSilence(member, sentNanos, heardNanos)) {
            change(heardNanos);
            members.dropped(member, sentNanos, awake, awakeNanos);
            silenceChanged(heardNanos, members.silent(heardNanos));
        } else {
            members.dropped(member, sentNanos, awake, awakeNanos);
        }
    }

    private void adopt(Pong pong, long nowNanos) {
        if (!recovering || resumed || members.hasReplied(pong.node())) {
            return;
        }
        for (Held held : pong.held()) {
            long end = nowNanos + LimitTimes.longer(held.lifeNanos());
            buckets.computeIfAbsent(held.key(), key -> new OwnerBucket(key, timeline(key)))
                    .adopt(new OwnerBucket.GrantedLease(
                            held.leaseId(), pong.node(), held.left(), end, OwnerBucket.GrantedLease.UNKNOWN, true));
        }
    }

    /**
     * Empty while the owner may not grant or is recalling tokens. The reply then appears in {@link #pendingMessages}, or the
     * node resends.
     */
    public Optional<Grant> ask(Ask ask, long nowNanos) {
        advance(nowNanos);
        if (!serves(nowNanos)
                || ask.charge() == 0 && isGivenUp(ask)
                || restoring != null && ask.key().limit().isSlow()) {
            return Optional.empty();
        }
        if (ask.charge() == 0 && !hasRoomFor(ask.key())) {
            slowCapacity.countRefusal();
            return Optional.of(grant(ask, 0, new OwnerBucket.Decision(0, NO_ROOM_PAUSE_NANOS), 0, 0));
        }
        if (ask.charge() == 0 && copies.isHolding()) {
            cancelGrants(held -> held.isReplacedBy(ask));
        }
        OwnerBucket bucket = bucket(ask.key());
        bucket.settle(timeline(ask.key()), nowNanos);
        if (ask.charge() > 0) {
            bucket.charge(ask, nowNanos);
            credit.check(bucket);
            copies.changed(ask.key());
            if (bucket.tokens() < 0) {
                bucket.awaitsReturns(0, roundTripNanos, nowNanos, loan -> recall(ask.key(), loan));
            }
            return Optional.of(Grant.receipt(ask, incarnation));
        }
        bucket.unpark(ask.node());
        if (bucket.lower(ask.leaseId(), ask.left())) {
            replyToParked(bucket, nowNanos);
        }
        return bucket.hasGranted(ask) ? Optional.empty() : decide(bucket, ask, nowNanos);
    }

    /** Detects abandoned requests, which sharding buffers during a partition move and delivers together. */
    private boolean isGivenUp(Ask ask) {
        long echo = members.echo(ask.node());
        return echo != Long.MIN_VALUE && echo - ask.askSent() >= times.askAnew() + roundTripNanos;
    }

    private Optional<Grant> decide(OwnerBucket bucket, Ask ask, long nowNanos) {
        long life = Math.min(times.lease(), members.lifeBeforeAnyWakes(nowNanos));
        if (life <= 0) {
            return Optional.empty();
        }
        LimitSpec limit = ask.key().limit();
        OwnerBucket.Decision decision = roundTripNanos > 0 && credit.reserve(limit) == 0
                ? bucket.takeAcrossRegions(ask, nowNanos)
                : bucket.take(ask.node(), ask.wanted(), credit.reserve(limit), nowNanos);
        credit.asked(limit, members.current().size());
        if (decision.tokens() < ask.wanted() && credit.reserve(limit) > 0) {
            credit.close();
        }
        if (decision.pauseNanos() > 0 && ask.left() > 0) {
            // A prefetch must not cause denials.
            decision = new OwnerBucket.Decision(decision.tokens(), 0);
        } else if (decision.pauseNanos() > 0
                && bucket.awaitsReturns(ask.leaseId(), roundTripNanos, nowNanos, loan -> recall(ask.key(), loan))) {
            if (decision.tokens() == 0) {
                bucket.park(ask, nowNanos);
                return Optional.empty();
            }
            decision = new OwnerBucket.Decision(decision.tokens(), 0);
        } else if (decision.pauseNanos() > 0
                && bucket.tokens() + (double) credit.lost(limit) >= 0
                && mayBeEmptyByCaution(ask, decision.pauseNanos(), nowNanos)) {
            decision = new OwnerBucket.Decision(decision.tokens(), -decision.pauseNanos());
        }
        if (decision.tokens() == 0 && limit.isSlow() && bucket.hasUnseenLease(ask)) {
            // The last token is on its way to this node. A denial could overtake it, or its return if it comes too
            // late.
            return Optional.empty();
        }
        if (decision.tokens() == 0) {
            return Optional.of(grant(ask, 0, decision, 0, 0));
        }
        long id = ++nextLease;
        bucket.adopt(new OwnerBucket.GrantedLease(
                id,
                ask.node(),
                decision.tokens(),
                nowNanos + LimitTimes.longer(life),
                ask.askSent(),
                decision.tokens() > ask.waiting() || bucket.hasUnseenLease(ask)));
        credit.check(bucket);
        Grant grant = grant(ask, id, decision, life, (long) bucket.tokens());
        boolean held = limit.isSlow()
                && copies.hold(
                        new Reply(ask.node(), grant), nowNanos + Math.min(life, times.askAnew() + roundTripNanos));
        return held ? Optional.empty() : Optional.of(grant);
    }

    /**
     * A new owner may underestimate its tokens, and requests have queued up while it started. The same holds for one that
     * has reserved most of the bucket for silent members, as after a stall of its own.
     */
    private boolean mayBeEmptyByCaution(Ask ask, long pauseNanos, long nowNanos) {
        LimitSpec limit = ask.key().limit();
        boolean isWorthWaiting = limit.ratePerSecond() * LimitCell.MAX_WAIT_NANOS >= 1e9;
        boolean isNew = nowNanos - grantsSince < (isFirst ? FIRST_WARM_UP_NANOS : WARM_UP_NANOS)
                && (isWorthWaiting || !isFirst);
        return (isNew || timeline(ask.key()).wasMostlyDeducted(ask.key(), nowNanos - times.fence()))
                && (!limit.isSlow() || pauseNanos <= LimitCell.MAX_WAIT_NANOS)
                && ask.waiting() > 0
                && limit.admitsSoon(ask.waiting());
    }

    private void recall(BucketKey key, OwnerBucket.GrantedLease loan) {
        // Use an already acknowledged or past time, so that nodes without recall support ignore it.
        long past = loan.askSent() == OwnerBucket.GrantedLease.UNKNOWN ? members.echo(loan.node()) : loan.askSent();
        pendingMessages.add(new Reply(loan.node(), Grant.recall(key, incarnation, loan.id(), past)));
    }

    private void replyToParked(OwnerBucket bucket, long nowNanos) {
        for (Ask ask : bucket.unpark(roundTripNanos, nowNanos)) {
            decide(bucket, ask, nowNanos).ifPresent(grant -> pendingMessages.add(new Reply(ask.node(), grant)));
        }
    }

    /** Additional messages to send: recalls, and replies to requests that waited for returns or for a witness. */
    public List<Reply> pendingMessages() {
        if (pendingMessages.isEmpty()) {
            return List.of();
        }
        List<Reply> out = List.copyOf(pendingMessages);
        pendingMessages.clear();
        return out;
    }

    /** Sets the scope, and with it where the copies of slow buckets go. */
    void setView(LimitMembers current) {
        copies.avoid(current.neighbours());
        view = current;
    }

    private Set<String> witnesses() {
        return view.regional() ? view.serving() : members.voters();
    }

    void setRoundTrip(long nanos) {
        roundTripNanos = nanos;
    }

    /** Handles a witness's reply. */
    public void onCopyReply(String member, CopyMessage reply, long nowNanos) {
        if (reply.incarnation() != incarnation) {
            return;
        }
        if (reply instanceof CopyMessage.Stored stored) {
            copies.stored(member, stored.version());
        } else if (reply instanceof CopyMessage.Fetched fetched && restoring != null) {
            restoring.fetched(member, fetched.copy(), nowNanos);
        }
        advance(nowNanos);
    }

    /** The messages for witnesses. Call at the start and after every step, followed by {@link #pendingMessages}. */
    public List<CopyMessage.Addressed> copyMessages(long nowNanos) {
        advance(nowNanos);
        if (frozen) {
            return List.of();
        }
        if (restoring != null) {
            return restoring.requests(witnesses(), nowNanos);
        }
        if (recovering) {
            return List.of();
        }
        copies.update(witnesses(), members.self(), !slowTimeline.hasSilentMembers());
        if (copies.isHolding()) {
            pendingMessages.addAll(copies.release());
        }
        return copies.isUnconfirmed() ? copies.copies(this::slowBuckets, roundTripNanos, nowNanos) : List.of();
    }

    private HandoverState slowBuckets(@Nullable Set<BucketKey> keys, long nowNanos) {
        List<OwnerBucket> found = (keys == null ? buckets.keySet() : keys)
                .stream()
                        .filter(key -> key.limit().isSlow())
                        .map(key -> buckets.getOrDefault(key, new OwnerBucket(key, slowTimeline)))
                        .toList();
        found.forEach(bucket -> bucket.settle(slowTimeline, nowNanos));
        return HandoverState.ofSlow(partition, incarnation, slowTimeline, found, nowNanos);
    }

    private void restore(CopyReader reader, long nowNanos) {
        if (reader.isDone(witnesses(), nowNanos)) {
            restoring = null;
            reader.state().ifPresent(state -> {
                slowTimeline = SilenceTimeline.of(state.slowTimeline(), reader.receivedNanos());
                buckets.keySet().removeIf(key -> key.limit().isSlow());
                state.buckets()
                        .forEach(bucket -> buckets.put(bucket.key(), new OwnerBucket(bucket, reader.receivedNanos())));
            });
        }
    }

    /** Refunds grants that were never sent. Must precede settling, which counts expired leases as spent. */
    private void cancelGrants(Predicate<CopyWriter.HeldGrant> selected) {
        for (Reply reply : copies.remove(selected)) {
            Grant grant = reply.grant();
            bucket(grant.key()).giveBack(grant.leaseId(), grant.tokens());
            copies.changed(grant.key());
        }
    }

    private SilenceTimeline timeline(BucketKey key) {
        return key.limit().isSlow() ? slowTimeline : timeline;
    }

    private void silenceChanged(long fromNanos, List<SilenceTimeline.Silent> silent) {
        timeline.change(fromNanos, silent);
        slowTimeline.change(fromNanos, List.of());
    }

    /** A grant and the node that it is for. */
    public record Reply(String node, Grant grant) {}

    private Grant grant(Ask ask, long id, OwnerBucket.Decision decision, long life, long rest) {
        return new Grant(
                ask.key(), incarnation, id, decision.tokens(), life, decision.pauseNanos(), ask.askSent(), rest);
    }

    private boolean hasRoomFor(BucketKey key) {
        return buckets.size() < MAX_BUCKETS && (!key.limit().isSlow() || slowCapacity.hasRoom())
                || buckets.containsKey(key);
    }

    /** Does not check for room: the cost of a request that was admitted must not be lost. */
    private OwnerBucket bucket(BucketKey key) {
        OwnerBucket known = buckets.get(key);
        if (known == null) {
            known = unused(key);
            buckets.put(key, known);
            if (key.limit().isSlow()) {
                slowCapacity.add(heapBytes(key));
            }
        }
        return known;
    }

    /** For each bucket that a node owns, it keeps about two copies for other owners. */
    private static long heapBytes(BucketKey key) {
        return BUCKET_BYTES + 3L * key.bytes().length;
    }

    /** Sets the bounds that all owners on a node share. */
    void share(KeyCapacity capacity, CopyWindow window) {
        slowCapacity = capacity;
        copies.shareWindow(window);
    }

    long slowBytes() {
        return slowBytes;
    }

    private OwnerBucket unused(BucketKey key) {
        OwnerBucket bucket = new OwnerBucket(key, timeline(key));
        credit.adjust(bucket, timeline(key));
        return bucket;
    }

    /** Counts a request that a member has admitted on credit. */
    void spent(BucketKey key, long nowNanos) {
        if (credit.isOutstanding()) {
            OwnerBucket bucket = bucket(key);
            bucket.settle(timeline, nowNanos);
            bucket.spend(1);
            credit.check(bucket);
            if (buckets.size() > MAX_BUCKETS / 2) {
                credit.close();
            }
        }
    }

    /** Begins to grant credit if members would use it and all buckets are nearly full. Call after {@link #forgetIdle}. */
    void offerCredit(long nowNanos) {
        int count = members.current().size();
        if (credit.refilled(timeline, nowNanos)
                && credit.isWanted()
                && !recovering
                && !frozen
                && buckets.size() < MAX_BUCKETS / 4
                && buckets.values().stream().noneMatch(bucket -> OwnerCredit.isLow(bucket, count))) {
            credit.open(count);
        }
    }

    /** Counts the whole credit of so many members as spent, because a report is missing. */
    void writeOff(int count, long nowNanos) {
        buckets.forEach((key, bucket) -> bucket.settle(timeline(key), nowNanos));
        credit.writeOff(count, buckets.values(), nowNanos);
    }

    OwnerMembers members() {
        return members;
    }

    OwnerCredit credit() {
        return credit;
    }

    public void returned(Return back, long nowNanos) {
        advance(nowNanos);
        OwnerBucket bucket = buckets.get(back.key());
        if (bucket != null && !recovering && !frozen) {
            bucket.settle(timeline(back.key()), nowNanos);
            bucket.giveBack(back.leaseId(), back.tokens());
            if (back.tokens() > 0) {
                copies.changed(back.key());
            }
            if (serves(nowNanos)) {
                replyToParked(bucket, nowNanos);
            }
        }
    }

    /** Advances all state to this time. Call about every {@link LimitTimes#ping}. */
    public void advance(long nowNanos) {
        if (recovering) {
            boolean over = nowNanos - begunNanos >= LimitTimes.longer(times.lease());
            if (over || members.allReplied(resumed)) {
                serve(nowNanos);
            }
        } else {
            change(nowNanos);
        }
        if (restoring != null && !recovering) {
            restore(restoring, nowNanos);
        }
        if (copies.isHolding()) {
            cancelGrants(held -> nowNanos - held.untilNanos() >= 0);
        }
    }

    private void serve(long nowNanos) {
        recovering = false;
        grantsSince = nowNanos;
        if (resumed) {
            List<SilenceTimeline.Silent> awake = members.notSurelyDormant();
            silenceChanged(stoppedNanos, awake);
            if (!awake.isEmpty()) {
                // The previous owner may have stopped long before, so that shares have taken the place of its leases.
                buckets.values().forEach(OwnerBucket::writeOffInherited);
            }
            // This node may have been paused. Members that had replied before that have used their shares since.
            long dueNanos = begunNanos + LimitTimes.longer(times.lease());
            if (nowNanos - dueNanos > 0) {
                silenceChanged(dueNanos, members.silent(dueNanos));
                change(nowNanos);
            }
        } else {
            timeline = new SilenceTimeline(nowNanos);
            slowTimeline = new SilenceTimeline(nowNanos);
            buckets.values().forEach(bucket -> bucket.beginAt(nowNanos));
        }
        silenceChanged(nowNanos, members.silent(nowNanos));
        if (debtors > 0) {
            writeOff(debtors, nowNanos);
        }
    }

    /** Applies each member's silence from the time it began, however late it is noticed. */
    private void change(long nowNanos) {
        for (long next = members.nextChange(nowNanos); next <= 0; next = members.nextChange(nowNanos)) {
            long at = nowNanos + next;
            silenceChanged(at, members.silent(at));
        }
    }

    /** Evicts buckets that are equivalent to new ones. Call about once a second. */
    public void forgetIdle(long nowNanos) {
        advance(nowNanos);
        if (recovering) {
            return;
        }
        if (timeline.isLong() || slowTimeline.isLong()) {
            shortenTimelines(nowNanos);
        }
        long wireBytes = 0;
        slowBytes = 0;
        for (Iterator<OwnerBucket> all = buckets.values().iterator(); all.hasNext(); ) {
            OwnerBucket bucket = all.next();
            BucketKey key = bucket.key();
            bucket.settle(timeline(key), nowNanos);
            if (bucket.isEvictable(timeline(key), nowNanos)) {
                all.remove();
                continue;
            }
            bucket.compact(nowNanos);
            if (key.limit().isSlow()) {
                wireBytes += HandoverState.bytes(key, 0);
                slowBytes += heapBytes(key);
            }
        }
        copies.sized(wireBytes);
    }

    private void shortenTimelines(long nowNanos) {
        buckets.forEach((key, bucket) -> bucket.settle(timeline(key), nowNanos));
        if (timeline.isLong()) {
            timeline.shorten();
        }
        if (slowTimeline.isLong()) {
            slowTimeline.shorten();
        }
    }

    /** Stops granting permanently and returns the handover state. Empty during recovery, when it is unreliable. */
    public Optional<HandoverState> carry(long nowNanos) {
        cancelGrants(_ -> true);
        forgetIdle(nowNanos);
        frozen = true;
        if (recovering) {
            return Optional.empty();
        }
        return Optional.of(new HandoverState(
                partition,
                incarnation,
                timeline.aged(nowNanos),
                slowTimeline.aged(nowNanos),
                buckets.values().stream().map(bucket -> bucket.carry(nowNanos)).toList(),
                credit.inherited()));
    }

    /** Fills a bucket. Returns false if this owner may not decide now. */
    public boolean reset(BucketKey key, long nowNanos) {
        advance(nowNanos);
        if (!serves(nowNanos) || restoring != null) {
            return false;
        }
        OwnerBucket bucket = bucket(key);
        bucket.settle(timeline(key), nowNanos);
        bucket.reset(loan -> recall(key, loan));
        copies.changed(key);
        return true;
    }

    /** Stops granting because this incarnation is outdated. */
    public void freeze() {
        frozen = true;
    }

    /** Whether it currently replies to lease requests. */
    public boolean serves(long nowNanos) {
        return !frozen && !recovering && members.majorityAge(nowNanos) <= times.fence();
    }

    /** Whether the member has not replied yet, so that its share may be active from an earlier owner. */
    public boolean isUnknown(String member) {
        return !members.hasReplied(member);
    }

    public boolean isRecovering() {
        return recovering;
    }

    /** Whether a grant waits for a witness. */
    boolean isHolding() {
        return copies.isHolding();
    }

    /** Whether it waits for a witness. */
    boolean isCopying() {
        return restoring != null || copies.isUnconfirmed();
    }

    public int partition() {
        return partition;
    }

    public long incarnation() {
        return incarnation;
    }

    public int size() {
        return buckets.size();
    }

    /** Members whose shares are deducted now. */
    public Set<String> silent(long nowNanos) {
        return members.silentNames(nowNanos);
    }

    /** A bucket's state, for operators and invariant tests. */
    public View view(BucketKey key, long nowNanos) {
        advance(nowNanos);
        OwnerBucket bucket = buckets.getOrDefault(key, unused(key));
        bucket.settle(timeline(key), nowNanos);
        List<View.Lease> leases = bucket.loans().stream()
                .map(loan -> new View.Lease(loan.node(), loan.tokens(), loan.endNanos() - nowNanos))
                .toList();
        return new View(bucket.tokens(), bucket.leased(), leases);
    }

    /** @param leased the most that live leases may still spend */
    public record View(double tokens, long leased, List<Lease> leases) {
        public View {
            leases = List.copyOf(leases);
        }

        public record Lease(String node, long tokens, long endsInNanos) {}
    }
}
