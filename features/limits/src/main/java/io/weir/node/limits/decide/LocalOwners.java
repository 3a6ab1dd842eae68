package io.weir.node.limits.decide;

import io.weir.node.limits.decide.LeaseMessage.Ask;
import io.weir.node.limits.decide.LeaseMessage.Grant;
import io.weir.node.limits.decide.LeaseMessage.Pong;
import io.weir.node.limits.decide.LeaseMessage.Return;
import io.weir.node.limits.decide.MemberMessage.Claimed;
import io.weir.node.limits.decide.MemberMessage.Mode;
import io.weir.node.state.decide.KeyCapacity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The owners of the partitions that are placed on this node. Not thread-safe. */
final class LocalOwners {

    private final LimitTimes times;
    private final MemberHeartbeats heartbeats;
    private final BiConsumer<String, MemberMessage> network;
    private final CreditReports reports;
    private final KeyCapacity slowCapacity;
    private final CopyWindow copyWindow = new CopyWindow();
    private final Listener listener;
    private final @Nullable Owner[] owners = new Owner[BucketKey.PARTITIONS];
    /** Those that wait for something: reports, a majority, or a witness. */
    private final Set<Owner> waiting = new LinkedHashSet<>();

    private int count;
    private LimitMembers members = LimitMembers.NONE;
    private long roundTripNanos;

    /** The rest of the node. */
    interface Listener {
        /** See {@link PingSender#claimChanged}. */
        long claimChanged(boolean awaited, long nowNanos);
    }

    private static final class Owner {
        final OwnerState state;
        /** Pings sent from then on cover its partition. */
        final long sinceNanos;

        final Queue<Deferred> deferred = new ArrayDeque<>(1);
        boolean reporting;
        /** When it last sent what it had for other nodes. */
        long proceededNanos;
        /** A member has seen a newer incarnation. */
        boolean outdated;

        /** Whether pings grant credit. */
        boolean onCredit;

        /** The period in which pings last granted credit. */
        long creditFromNanos;

        long creditUntilNanos;

        Owner(OwnerState state, long sinceNanos) {
            this.state = state;
            this.sinceNanos = sinceNanos;
            this.reporting = state.isRecovering();
        }
    }

    private record Deferred(long sinceNanos, LongConsumer work) {}

    LocalOwners(
            LimitTimes times,
            MemberHeartbeats heartbeats,
            BiConsumer<String, MemberMessage> network,
            CreditReports reports,
            KeyCapacity slowCapacity,
            Listener listener) {
        this.slowCapacity = slowCapacity;
        this.times = times;
        this.heartbeats = heartbeats;
        this.network = network;
        this.reports = reports;
        this.listener = listener;
    }

    void members(LimitMembers members, long nowNanos) {

        this.members = members;
        forEach(owner -> owner.state.setView(members));
        sweep(nowNanos);
    }

    /** See {@link MemberHeartbeats#catchUp}. */
    void catchUp(long nowNanos) {
        forEach(owner -> heartbeats.catchUp(owner.state, owner.sinceNanos, nowNanos));
    }

    void add(OwnerState state, long sinceNanos, long nowNanos) {
        release(state.partition(), Long.MAX_VALUE, nowNanos);
        Owner owner = new Owner(state, sinceNanos);
        state.setView(members);
        state.share(slowCapacity, copyWindow);
        owners[state.partition()] = owner;
        count++;
        update(owner, nowNanos);
        proceed(owner, nowNanos);
    }

    /** Stops the owner, unless it is newer than {@code incarnation}. Returns what its successor may continue with. */
    Optional<HandoverState> release(int partition, long incarnation, long nowNanos) {
        Owner owner = owners[partition];
        if (owner == null || owner.state.incarnation() > incarnation) {
            return Optional.empty();
        }
        update(owner, nowNanos);
        setOnCredit(owner, false, nowNanos);
        owners[partition] = null;
        count--;
        waiting.remove(owner);
        return owner.state.carry(nowNanos).filter(_ -> !owner.outdated);
    }

    int count() {
        return count;
    }

    long memberVisits() {
        return Arrays.stream(owners)
                .filter(Objects::nonNull)
                .mapToLong(owner -> owner.state.members().visits())
                .sum();
    }

    List<Claimed> claim() {
        List<Claimed> claimed = new ArrayList<>();
        forEach(owner -> {
            if (!owner.outdated) {
                Mode mode = owner.onCredit ? Mode.CREDIT : Mode.USUAL;
                claimed.add(new Claimed(owner.state.partition(), owner.state.incarnation(), owner.reporting, mode));
            }
        });
        return claimed;
    }

    /** Returns whether the key's partition is here. If not, the node repeats its request where it is. */
    boolean ask(Ask ask, long nowNanos) {
        Owner owner = owners[ask.key().partition()];
        if (owner == null) {
            return false;
        }
        if (serves(owner, nowNanos)) {
            grant(owner, ask, nowNanos);
        } else {
            owner.deferred.add(new Deferred(nowNanos, later -> grant(owner, ask, later)));
        }
        proceed(owner, nowNanos);
        return true;
    }

    private void grant(Owner owner, Ask ask, long nowNanos) {
        Optional<Grant> grant = owner.state.ask(ask, nowNanos);
        if (grant.isPresent()) {
            network.accept(ask.node(), grant.get());
        }
    }

    /** Counts a request that a member has admitted on credit. */
    void spent(BucketKey key, long nowNanos) {
        Owner owner = owners[key.partition()];
        if (owner != null) {
            update(owner, nowNanos);
            owner.state.spent(key, nowNanos);
            announceCredit(owner, nowNanos);
        }
    }

    void returned(Return back, long nowNanos) {
        Owner owner = owners[back.key().partition()];
        if (owner != null) {
            update(owner, nowNanos);
            if (owner.state.isRecovering()) {
                owner.deferred.add(new Deferred(nowNanos, later -> owner.state.returned(back, later)));
            } else {
                owner.state.returned(back, nowNanos);
            }
            proceed(owner, nowNanos);
        }
    }

    /** Reports a bucket, after filling it if {@code reset}. There is no report if the owner is not here or may not decide. */
    void inspect(BucketKey key, boolean reset, Consumer<OwnerState.View> report, long nowNanos) {
        Owner owner = owners[key.partition()];
        if (owner == null) {
            return;
        }
        LongConsumer work = at -> {
            if (!reset || owner.state.reset(key, at)) {
                report.accept(owner.state.view(key, at));
            }
        };
        if (serves(owner, nowNanos) || !reset) {
            work.accept(nowNanos);
        } else {
            owner.deferred.add(new Deferred(nowNanos, work));
        }
        proceed(owner, nowNanos);
    }

    /** Stops an owner that has a successor. Call before the reply that says so reaches the heartbeats. */
    void refused(int partition, long pingSent, long nowNanos) {
        Owner owner = owners[partition];
        if (owner != null && !owner.outdated && pingSent - owner.sinceNanos >= 0) {
            owner.outdated = true;
            owner.state.freeze();
            listener.claimChanged(false, nowNanos);
        }
    }

    void onReport(Pong report, long nowNanos) {
        Owner owner = owners[report.partition()];
        if (owner != null && owner.state.isRecovering()) {
            owner.state.onPong(report, nowNanos);
        }
    }

    void onCopyReply(String witness, CopyMessage reply, long nowNanos) {
        Owner owner = owners[reply.partition()];
        if (owner != null) {
            update(owner, nowNanos);
            owner.state.onCopyReply(witness, reply, nowNanos);
            proceed(owner, nowNanos);
        }
    }

    boolean isRecovering() {
        return waiting.stream().anyMatch(owner -> owner.state.isRecovering());
    }

    void setRoundTrip(long nanos) {
        roundTripNanos = nanos;
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /** Lets the waiting owners go on. Call after replies to pings, and every few dozen milliseconds. */
    void proceed(long nowNanos) {
        if (!waiting.isEmpty()) {
            for (Owner owner : List.copyOf(waiting)) {
                // Whole groups start at once. An owner that only has to repeat a message to a witness is in no hurry.
                if (owner.reporting
                        || owner.state.isHolding()
                        || !owner.deferred.isEmpty()
                        || nowNanos - owner.proceededNanos >= times.lease()) {
                    update(owner, nowNanos);
                    proceed(owner, nowNanos);
                }
            }
        }
    }

    /** Updates all owners and evicts idle buckets. Call when the members change, and about once a second while any has shares. */
    void sweep(long nowNanos) {
        forEach(owner -> {
            update(owner, nowNanos);
            owner.state.forgetIdle(nowNanos);
            announceCredit(owner, nowNanos);
            owner.state.offerCredit(nowNanos);
            proceed(owner, nowNanos);
        });
        slowCapacity.set(Arrays.stream(owners)
                .filter(Objects::nonNull)
                .mapToLong(owner -> owner.state.slowBytes())
                .sum());
    }

    private boolean serves(Owner owner, long nowNanos) {
        update(owner, nowNanos);
        return owner.deferred.isEmpty() && owner.state.serves(nowNanos);
    }

    private void update(Owner owner, long nowNanos) {
        owner.state.setRoundTrip(roundTripNanos);
        if (owner.state.members().isCurrent(nowNanos)) {
            owner.state.advance(nowNanos);
        } else {
            feed(owner, nowNanos);
        }
        OwnerCredit credit = owner.state.credit();
        if (credit.isOutstanding() && !credit.isOpen() && !owner.onCredit) {
            if (reports.isComplete(owner.creditFromNanos, owner.creditUntilNanos)) {
                credit.settled();
            } else if (nowNanos - owner.creditUntilNanos >= LimitTimes.longer(times.lease())) {
                owner.state.writeOff(credit.members(), nowNanos);
            }
        }
    }

    private void feed(Owner owner, long nowNanos) {

        long version = heartbeats.version(nowNanos);
        heartbeats.feed(owner.state, owner.sinceNanos, nowNanos);
        boolean recovering = owner.state.isRecovering();
        owner.state.advance(nowNanos);
        if (recovering && !owner.state.isRecovering()) {
            heartbeats.feed(owner.state, owner.sinceNanos, nowNanos);
        } else {
            heartbeats.follow(owner.state, version, owner.sinceNanos, nowNanos);
        }
    }

    /** Call after each change of the buckets, so that the next ping has its result. */
    private void announceCredit(Owner owner, long nowNanos) {
        setOnCredit(owner, owner.state.credit().isOpen(), nowNanos);
    }

    private void setOnCredit(Owner owner, boolean onCredit, long nowNanos) {
        if (onCredit == owner.onCredit) {
            return;
        }
        owner.onCredit = onCredit;
        long announcedNanos = listener.claimChanged(!onCredit, nowNanos);
        if (onCredit) {
            owner.creditFromNanos = nowNanos;
        } else {
            owner.creditUntilNanos = announcedNanos;
        }
    }

    /** Does the deferred work that has become possible, and sends what the owner has for other nodes. */
    private void proceed(Owner owner, long nowNanos) {
        OwnerState state = owner.state;
        owner.proceededNanos = nowNanos;
        if (owner.reporting && !state.isRecovering()) {
            owner.reporting = false;
            listener.claimChanged(false, nowNanos);
        }
        sendPending(state, nowNanos);
        while (!owner.deferred.isEmpty()) {
            if (nowNanos - owner.deferred.element().sinceNanos() > times.fence()) {
                owner.deferred.remove();
            } else if (state.serves(nowNanos)) {
                owner.deferred.remove().work().accept(nowNanos);
                sendPending(state, nowNanos);
            } else {
                break;
            }
        }
        announceCredit(owner, nowNanos);
        if (!owner.outdated && (state.isRecovering() || state.isCopying() || !owner.deferred.isEmpty())) {
            waiting.add(owner);
        } else if (!waiting.isEmpty()) {
            waiting.remove(owner);
        }
    }

    private void sendPending(OwnerState state, long nowNanos) {
        List<CopyMessage.Addressed> copies = state.copyMessages(nowNanos);
        for (int i = 0; i < copies.size(); i++) {
            network.accept(copies.get(i).node(), copies.get(i).message());
        }
        List<OwnerState.Reply> replies = state.pendingMessages();
        for (int i = 0; i < replies.size(); i++) {
            network.accept(replies.get(i).node(), replies.get(i).grant());
        }
    }

    private void forEach(Consumer<Owner> action) {
        for (Owner owner : owners) {
            if (owner != null) {
                action.accept(owner);
            }
        }
    }
}
