package io.weir.node.limits.decide;

import io.weir.node.limits.decide.LeaseMessage.Ask;
import io.weir.node.limits.decide.LeaseMessage.Grant;
import io.weir.node.limits.decide.LeaseMessage.Ping;
import io.weir.node.limits.decide.LeaseMessage.Pong;
import io.weir.node.limits.decide.LeaseMessage.Return;
import io.weir.node.limits.decide.MemberMessage.Claim;
import io.weir.node.limits.decide.MemberMessage.Claimed;
import io.weir.node.limits.decide.MemberMessage.Mode;
import io.weir.node.limits.decide.MemberMessage.Pings;
import io.weir.node.limits.decide.MemberMessage.Pongs;
import io.weir.node.limits.decide.MemberMessage.Spent;
import io.weir.node.state.decide.KeyCapacity;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * One member's part in the limit protocol: its leases, the owners that are placed on it, and the copies that it keeps. Call
 * {@link #send} after every other method that changes it, and {@link #tick} after {@link #nextTick}. Not thread-safe.
 */
public final class LimitNode {

    /** The value of {@link #nextTick} for a node that has nothing to do. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The interval of ticks while requests, leases or owners wait. */
    public static final long BUSY_NANOS = 20_000_000;

    private static final long SWEEP_NANOS = 1_000_000_000;

    /** Where messages go. None of the methods may call the node back. */
    public interface Network {
        /** The member may be this one. */
        void send(String member, MemberMessage message);

        /** Sends a request or a return to a partition whose owner is not known, for {@link #receiveRouted}. That starts the owner if there is none. */
        void route(int partition, LeaseMessage message);

        /** Starts a partition's owner if there is none. */
        void start(int partition);
    }

    private final String self;
    private final LimitTimes times;
    private final NodeLeases leases;
    private final Network network;
    private final Consumer<LimitCell> onGrant;
    private final MemberHeartbeats heartbeats;
    private final PingSender pings;
    private final LocalOwners owners;
    private final KeyCapacity slowCapacity;

    private final WitnessCopies copies = new WitnessCopies();
    private final CreditReports reports = new CreditReports();

    private final OwnerSearch search = new OwnerSearch();

    private OwnerDirectory directory = new OwnerDirectory();
    private LimitMembers members = LimitMembers.NONE;

    private ToLongFunction<String> roundTrips = _ -> 0;
    private long sweptNanos;
    private long watchedNanos;

    /** Owners are swept until the shares of departed members have ended. */
    private long sweepUntilNanos;
    /** Whether this node has shares, and so must notice when pings end. */
    private boolean watching;

    /**
     * @param slowCapacity for the buckets of slow limits that this node owns
     * @param onGrant receives each cell that has got a reply from its owner
     */
    public LimitNode(
            NodeLeases leases, Network network, KeyCapacity slowCapacity, Consumer<LimitCell> onGrant, long nowNanos) {
        this.slowCapacity = slowCapacity;
        this.self = leases.membership().self;
        this.times = leases.times();
        this.leases = leases;
        this.network = network;
        this.onGrant = onGrant;
        this.heartbeats = new MemberHeartbeats(self, times, nowNanos);
        this.owners = new LocalOwners(times, heartbeats, network::send, reports, slowCapacity, this::claimChanged);
        this.pings = new PingSender(self, times, heartbeats, reports, owners::claim, network::send, nowNanos);
        this.sweptNanos = nowNanos;
        this.watchedNanos = nowNanos;

        this.sweepUntilNanos = nowNanos;
    }

    private long claimChanged(boolean awaited, long nowNanos) {
        return pings.claimChanged(awaited, nowNanos);
    }

    /** @param nanos the current round trip to a member's region; 0 within this one */
    public void roundTrips(ToLongFunction<String> nanos) {
        roundTrips = nanos;
    }

    /** This node is known to have no majority, and uses its shares without seeking one first. */
    public void assumeIsolated(long nowNanos) {
        leases.membership().assumeIsolated(nowNanos);
    }

    /** While this is set, the node is not isolated: it uses only the shares that owners reserve, and other requests wait. */
    public void expectReturn(boolean expected) {
        leases.membership().expectsReturn = expected;
    }

    boolean isRecovering() {
        return owners.isRecovering();
    }

    public void members(LimitMembers current, long nowNanos) {
        if (current.equals(members)) {
            return;
        }
        if (owners.count() > 0 && !current.joined().containsAll(members.joined())) {
            sweepUntilNanos = nowNanos + times.shareEnd() + 2 * SWEEP_NANOS;
        }
        members.all().stream().filter(member -> !current.all().contains(member)).forEach(leases.credits()::remove);
        if (!current.cores().equals(members.cores())) {
            search.restart();
        }
        if (!current.regional()
                && !members.cores().isEmpty()
                && Collections.disjoint(members.cores(), current.cores())) {
            // An edge node can outlive all core nodes. The cluster that they form next numbers its owners and leases
            // anew.
            directory = new OwnerDirectory();
            leases.forgetOwners(nowNanos);
        }
        if (current.regional() && members.serving().isEmpty()) {
            heartbeats.setEstablished(current.joined());
        }
        members = current;
        leases.members(current.all());
        if (current.departing()) {
            leases.retire();
        }
        owners.catchUp(nowNanos);
        current.ended().forEach(heartbeats::retire);
        heartbeats.members(current.joined(), current.edges(), nowNanos);
        pings.members(current, nowNanos);
        directory.members(current);
        reports.members(current.joined(), nowNanos);
        owners.members(current, nowNanos);
    }

    /**
     * The state with which an owner begins on this node.
     *
     * @param carry what an earlier owner has handed over
     * @param begunNanos the previous owner had stopped by then, if it stopped in order
     */
    public OwnerState successor(
            int partition, long incarnation, Optional<HandoverState> carry, long begunNanos, long nowNanos) {
        if (incarnation == 1) {
            return first(partition, incarnation, nowNanos);
        }
        long stopped = directory.whenStopped(partition, incarnation - 1, begunNanos);
        return carry.filter(one -> one.incarnation() == incarnation - 1)
                .map(one -> OwnerState.resume(one, incarnation, self, members.joined(), times, stopped, nowNanos))
                .orElseGet(() -> OwnerState.recover(partition, incarnation, self, members.joined(), times, nowNanos));
    }

    /** The state of a partition that has never had an owner. */
    public OwnerState first(int partition, long incarnation, long nowNanos) {
        return OwnerState.first(partition, incarnation, self, members.joined(), times, nowNanos);
    }

    public void own(OwnerState state, long nowNanos) {
        owners.add(state, pings.ownedChanged(state.isRecovering(), nowNanos), nowNanos);
    }

    /** Stops an owner. Returns what its successor may continue with. */
    public Optional<HandoverState> release(int partition, long incarnation, long nowNanos) {
        pings.ownedChanged(true, nowNanos);
        return owners.release(partition, incarnation, nowNanos);
    }

    /** Reports a bucket of a local owner, after filling it if {@code reset}. There is no report if the owner may not decide. */
    public void inspect(BucketKey key, boolean reset, Consumer<OwnerState.View> report, long nowNanos) {
        owners.inspect(key, reset, report, nowNanos);
    }

    public void receive(String member, MemberMessage message, long nowNanos) {
        switch (message) {
            case Ask ask -> {
                if (!slowCapacity.hasRoom()) {
                    sweepIfDue(nowNanos); // buckets may have refilled while the node was at rest
                }
                if (owners.ask(ask, nowNanos)) {
                    pings.askedBy(member, ask, nowNanos);
                }
            }
            case Grant grant -> {
                // An owner that still sees this node as joining replies without pings, so the next request is routed
                // too.
                search.found(grant.key().partition(), nowNanos);
                LimitCell cell = leases.granted(grant, nowNanos);
                if (cell != null) {
                    onGrant.accept(cell);
                }
            }
            case Return back -> owners.returned(back, nowNanos);
            case Pings received -> onPings(member, received, nowNanos);
            case Pongs pongs -> onPongs(member, pongs, nowNanos);
            case CopyMessage.Store store ->
                copies.store(store, nowNanos).ifPresent(reply -> network.send(member, reply));
            case CopyMessage.Fetch fetch ->
                copies.fetch(fetch, nowNanos).ifPresent(reply -> network.send(member, reply));
            case CopyMessage reply -> owners.onCopyReply(member, reply, nowNanos);
            case Ping _, Pong _, TakeoverMessage _ -> {}
        }
    }

    /**
     * Handles a message that has come through sharding. A request may have waited there until its lease is worthless, so the member
     * only learns where the owner is, and asks again. Joining members have no other way.
     */
    public void receiveRouted(String member, MemberMessage message, long nowNanos) {
        if (message instanceof Return || !members.joined().contains(member)) {

            receive(member, message, nowNanos);
        } else {
            pings.soughtBy(member, nowNanos);
        }
    }

    /** Drops the shares of the sender's partitions before it replies. */
    private void onPings(String member, Pings received, long nowNanos) {
        if (directory.isOvertaken(member, received)) {
            return;
        }
        Claim claim = directory.onPings(member, received, nowNanos);
        boolean fenced = received.fenced() || claim == null;
        if (!directory.learned().isEmpty()) {
            directory.learned().stream().forEach(partition -> search.found(partition, nowNanos));
            leases.askAgain(directory.learned());
        }
        if (received.retired()) {
            heartbeats.retire(member);
        }
        List<Integer> refused = new ArrayList<>();
        List<Pong> held = new ArrayList<>();
        BitSet onCredit = new BitSet();
        if (claim != null && !fenced) {
            long roundTrip = roundTrips.applyAsLong(member);
            for (Claimed one : claim.partitions()) {
                Ping ping = new Ping(
                        one.partition(),
                        one.incarnation(),
                        false,
                        one.report(),
                        received.pingSent(),
                        received.echo(),
                        received.lagNanos(),
                        claim.members());
                Optional<Pong> pong = leases.ping(ping, received.rest(), one.mode(), nowNanos);
                if (pong.isEmpty()) {
                    refused.add(one.partition());
                    continue;
                }
                leases.credits().ownedBy(member, one.partition());
                leases.owner(one.partition()).roundTripNanos = roundTrip;
                onCredit.set(one.partition(), received.credit() && one.mode() == Mode.CREDIT);
                if (one.report()) {
                    held.add(pong.get());
                }
                watching |= !received.rest();
            }
        }
        if (!refused.isEmpty()
                && members.edges().contains(self)
                && !members.all().contains(member)) {
            return; // a refusal would stop the owner for good, and it may be of such a new cluster
        }
        int count = claim == null ? 0 : claim.members().size();
        Spent spent = leases.credits()
                .onPings(member, onCredit, count, received.echo() + times.lease(), received.confirmed());
        network.send(
                member,
                new Pongs(
                        fenced,
                        received.rest(),
                        received.pingSent(),
                        claim == null ? 0 : received.version(),
                        members.serving().contains(member),
                        leases.isRetired(),
                        nowNanos,
                        refused,
                        held,
                        spent));
    }

    private void onPongs(String member, Pongs pongs, long nowNanos) {
        for (int i = 0; i < pongs.refused().size(); i++) {
            owners.refused(pongs.refused().get(i), pongs.pingSent(), nowNanos);
        }
        if (!pongs.fenced() && heartbeats.isAwaited(member, nowNanos)) {
            owners.catchUp(nowNanos);
        }
        pings.onPongs(member, pongs, nowNanos);
        if (!pongs.spent().keys().isEmpty()) {
            pings.usedBy(member, pongs.spent().keys().size(), nowNanos);
        }
        reports.onPongs(member, pongs, key -> owners.spent(key, nowNanos));
        for (int i = 0; i < pongs.reports().size(); i++) {
            owners.onReport(pongs.reports().get(i), nowNanos);
        }
        owners.proceed(nowNanos);
        long age = heartbeats.confirmedAge(nowNanos);
        if (age < times.confirmed()) {
            leases.confirmed(nowNanos - age);
        }
    }

    /** Sends the requests of this node's keys, and the pings that are due. */
    public void send(long nowNanos) {
        for (LeaseMessage message : leases.process(nowNanos)) {
            int partition = (message instanceof Ask ask ? ask.key() : ((Return) message).key()).partition();
            String host = directory.host(partition);
            if (host != null) {
                network.send(host, message);
            } else if (message instanceof Return || seeks(partition, nowNanos)) {
                network.route(partition, message);
            }
        }
        pings.send(leases.isInDoubt() || owners.isWaiting(), leases.isInDoubt(), nowNanos);
        sweepIfDue(nowNanos);
    }

    private void sweepIfDue(long nowNanos) {
        if (nowNanos - sweptNanos >= SWEEP_NANOS) {
            sweptNanos = nowNanos;
            leases.forgetIdle(nowNanos);
            copies.forgetIdle(nowNanos);
            long longest = 0;
            for (String member : members.all()) {
                longest = Math.max(longest, roundTrips.applyAsLong(member));
            }
            owners.setRoundTrip(longest);
            owners.sweep(nowNanos);
        }
    }

    /** Whether to send a request through sharding. One is enough to find the owner, see {@link #receiveRouted}. */
    private boolean seeks(int partition, long nowNanos) {
        return !members.joined().contains(self) || search.attempt(partition, true, nowNanos);
    }

    /** Repeats requests, returns leases, and starts successors of missing owners. */
    public void tick(long nowNanos) {
        leases.tick(nowNanos);
        owners.proceed(nowNanos);
        if (nowNanos - watchedNanos >= times.ping() / 2) {
            watchedNanos = nowNanos;
            watching = leases.watch(startsOrphans(), nowNanos);
        }
        // Without a majority no partition can get an owner, and sharding would only buffer the messages.
        if (directory.hasOrphans() && !members.departing() && heartbeats.confirmedAge(nowNanos) < times.shareEnd()) {
            startOrphans(nowNanos);
        }
    }

    /** Those with the most requests first, and otherwise one of each group. */
    private void startOrphans(long nowNanos) {
        record Orphan(int partition, int requests) {}
        directory.orphans().stream()
                .map(partition -> new Orphan(partition, leases.owner(partition).missedBy))
                .filter(orphan -> orphan.requests() > 0 || startsOrphans())
                .sorted(Comparator.comparingInt(Orphan::requests)
                        .reversed()
                        .thenComparingInt(orphan -> orphan.partition() % BucketKey.GROUP_SIZE))
                .filter(orphan -> search.attempt(orphan.partition(), false, nowNanos))
                .forEach(orphan -> network.start(orphan.partition()));
    }

    /** A partition gets its next owner even without requests, since buckets refill only from then on. */
    private boolean startsOrphans() {
        return directory.hasOrphans()
                && !members.departing()
                && !members.edges().contains(self);
    }

    /** The nanoseconds until the next {@link #tick}, or {@link #NEVER}. */
    public long nextTick(long nowNanos) {
        if (owners.isWaiting() || pings.isUrgent()) {
            return BUSY_NANOS;
        }
        return Math.max(BUSY_NANOS, Math.min(leases.nextTick(nowNanos), nextRoutineTick(nowNanos)));
    }

    private long nextRoutineTick(long nowNanos) {

        if (pings.isActive() || watching || leases.isInDoubt() || startsOrphans()) {
            return times.ping();
        }
        return leases.hasCells() || sweepUntilNanos - nowNanos > 0 ? SWEEP_NANOS : NEVER;
    }

    /** For how long the owners on this node have had no majority. */
    public long pausedFor(long nowNanos) {
        return owners.count() == 0 ? 0 : pings.fencedFor(nowNanos);
    }

    /** The steps of the loops over the members that serve this node's owners, for tests of the cost. */
    long memberVisits() {
        return heartbeats.visits() + owners.memberVisits();
    }

    /** The number of owners on this node. */
    public int owned() {
        return owners.count();
    }
}
