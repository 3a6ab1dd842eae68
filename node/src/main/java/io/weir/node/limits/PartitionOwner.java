package io.weir.node.limits;

import io.weir.node.limits.LimitNodeContext.OwnedPartitions;
import io.weir.node.limits.LimitPartitionCommand.Own;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.HandoverState;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.OwnerState;
import io.weir.node.support.PeriodicWork;
import io.weir.protocol.cluster.LimitCarry;
import io.weir.protocol.cluster.LimitDeskMessage;
import io.weir.protocol.cluster.LimitMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.StashBuffer;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;

/** The owner of one partition: moves messages in and out of its {@link OwnerState}, and hands it over when it stops. */
final class PartitionOwner {
    private static final Duration RECOVERY_TICK = Duration.ofMillis(50);
    private static final Duration SWEEP = Duration.ofSeconds(1);
    private static final Duration HAND_OVER_BOUND = Duration.ofSeconds(2);

    /** The newest incarnation wins, regardless of wall clocks. */
    private static final LWWRegister.Clock<LimitCarry> BY_INCARNATION = new ByIncarnation();

    private final LimitNodeContext node;
    private final OwnedPartitions.Owned owned;
    private final OwnerState ownerState;
    private final long sinceNanos;
    private final ActorContext<LimitPartitionCommand> context;
    private final StashBuffer<LimitPartitionCommand> waiting;
    private final ReplicatorMessageAdapter<LimitPartitionCommand, LWWRegister<LimitCarry>> carries;

    private static final class ByIncarnation implements LWWRegister.Clock<LimitCarry> {
        @Override
        public long apply(long currentTimestamp, LimitCarry value) {
            return value.incarnation();
        }
    }

    PartitionOwner(
            LimitNodeContext node,
            OwnedPartitions.Owned owned,
            OwnerState ownerState,
            long sinceNanos,
            ActorContext<LimitPartitionCommand> context,
            StashBuffer<LimitPartitionCommand> waiting,
            ReplicatorMessageAdapter<LimitPartitionCommand, LWWRegister<LimitCarry>> carries) {
        this.node = node;
        this.owned = owned;
        this.ownerState = ownerState;
        this.sinceNanos = sinceNanos;
        this.context = context;
        this.waiting = waiting;
        this.carries = carries;
    }

    Behavior<LimitPartitionCommand> start(TimerScheduler<LimitPartitionCommand> timers) {
        timers.startTimerWithFixedDelay(Own.SWEEP, PeriodicWork.register("limit-buckets", SWEEP));
        if (ownerState.isRecovering()) {
            timers.startTimerWithFixedDelay(Own.TICK, RECOVERY_TICK);
        }
        node.pingSoon().run();
        sendPending(now());
        return waiting.unstashAll(running(timers));
    }

    private Behavior<LimitPartitionCommand> running(TimerScheduler<LimitPartitionCommand> timers) {
        return Behaviors.receive(LimitPartitionCommand.class)
                .onMessage(LimitPartitionCommand.Wire.class, this::onMessage)
                .onMessage(LimitPartitionCommand.PongReceived.class, replied -> onPong(replied, timers))
                .onMessage(LimitPartitionCommand.CopyReply.class, this::onCopyReply)
                .onMessageEquals(Own.TICK, () -> recovered(timers))
                .onMessageEquals(Own.SWEEP, this::sweep)
                .onMessageEquals(Own.STOP, () -> handOver(timers))
                .onAnyMessage(late -> Behaviors.same())
                .onSignal(PostStop.class, stopped -> {
                    node.owned().remove(owned);
                    return Behaviors.same();
                })
                .build();
    }

    /** Applies the latest ping results and returns the time to use for this step. */
    private long now() {
        long now = System.nanoTime();
        if (owned.outdated) {
            ownerState.freeze();
        }
        node.heartbeats().feed(ownerState, sinceNanos, now);
        ownerState.advance(now);
        return now;
    }

    private Behavior<LimitPartitionCommand> onMessage(LimitPartitionCommand.Wire wire) {
        long now = now();
        if (wire.message() instanceof LimitMessage.Asks asks) {
            if (ownerState.isRecovering()) {
                stash(wire);
            } else {
                reply(asks, now);
            }
        } else if (wire.message() instanceof LimitMessage.Inspect inspect) {
            inspect(inspect, now);
        } else if (wire.message() instanceof LimitMessage.Rouse) {
            // A node is not yet aware of this owner.
            node.pingSoon().run();
        }
        return Behaviors.same();
    }

    private void stash(LimitPartitionCommand.Wire wire) {
        if (!waiting.isFull()) {
            waiting.stash(wire);
        }
    }

    private void reply(LimitMessage.Asks asks, long now) {
        List<LimitSpec> limits = LimitWire.limits(asks.terms());
        for (LimitMessage.Back back : asks.returns()) {
            BucketKey key = BucketKey.of(limits.get(back.terms()), back.key());
            ownerState.returned(new LeaseMessage.Return(key, asks.node(), back.lease(), back.tokens()), now);
        }
        List<LimitDeskMessage.Grant> grants = new ArrayList<>();
        for (LimitMessage.Ask ask : asks.asks()) {
            BucketKey key = BucketKey.of(limits.get(ask.terms()), ask.key());
            ownerState
                    .ask(
                            new LeaseMessage.Ask(
                                    key,
                                    asks.node(),
                                    ask.wanted(),
                                    ask.waiting(),
                                    ask.lease(),
                                    ask.left(),
                                    ask.askSent(),
                                    ask.charge()),
                            now)
                    .ifPresent(grant -> grants.add(wire(ask.terms(), grant)));
        }
        if (!grants.isEmpty()) {
            asks.desk().tell(new LimitDeskMessage.Grants(ownerState.incarnation(), asks.terms(), grants));
        }
        sendPending(now);
    }

    private Behavior<LimitPartitionCommand> onCopyReply(LimitPartitionCommand.CopyReply received) {
        long now = now();
        ownerState.onCopyReply(received.member(), received.reply(), now);
        sendPending(now);
        return Behaviors.same();
    }

    private void sendPending(long now) {
        ownerState.copyMessages(now).forEach(one -> node.send(one.node(), one.message()));
        for (OwnerState.Reply reply : ownerState.pendingMessages()) {
            ActorRef<LimitDeskMessage> limitAgent = node.agents().get(reply.node());
            if (limitAgent != null) {
                LeaseMessage.Grant grant = reply.grant();
                limitAgent.tell(new LimitDeskMessage.Grants(
                        ownerState.incarnation(),
                        List.of(LimitWire.terms(grant.key().limit())),
                        List.of(wire(0, grant))));
            }
        }
    }

    private static LimitDeskMessage.Grant wire(int terms, LeaseMessage.Grant grant) {
        return new LimitDeskMessage.Grant(
                terms,
                grant.key().bytes(),
                grant.leaseId(),
                grant.tokens(),
                grant.lifeNanos(),
                grant.pauseNanos(),
                grant.askSent(),
                grant.rest());
    }

    private void inspect(LimitMessage.Inspect inspect, long now) {
        BucketKey key = BucketKey.of(LimitWire.limit(inspect.terms()), inspect.key());
        if (inspect.reset() && !ownerState.reset(key, now)) {
            return; // the caller times out
        }
        sendPending(now);
        OwnerState.View view = ownerState.view(key, now);
        List<LimitMessage.BucketLease> leases = view.leases().stream()
                .map(lease -> new LimitMessage.BucketLease(
                        lease.node(), lease.tokens(), TimeUnit.NANOSECONDS.toMillis(lease.endsInNanos())))
                .toList();
        inspect.replyTo().tell(new LimitMessage.Bucket(view.tokens(), view.leased(), node.self(), leases));
    }

    private Behavior<LimitPartitionCommand> onPong(
            LimitPartitionCommand.PongReceived replied, TimerScheduler<LimitPartitionCommand> timers) {
        ownerState.onPong(replied.pong(), System.nanoTime());
        return recovered(timers);
    }

    private Behavior<LimitPartitionCommand> recovered(TimerScheduler<LimitPartitionCommand> timers) {
        sendPending(now());
        if (ownerState.isRecovering() || !owned.reporting) {
            return Behaviors.same();
        }
        owned.reporting = false;
        timers.cancel(Own.TICK);
        return waiting.unstashAll(running(timers));
    }

    private Behavior<LimitPartitionCommand> sweep() {
        long now = now();
        ownerState.forgetIdle(now);
        sendPending(now);
        return Behaviors.same();
    }

    private Behavior<LimitPartitionCommand> handOver(TimerScheduler<LimitPartitionCommand> timers) {
        long now = now();
        node.owned().remove(owned);
        node.pingSoon().run();
        Optional<HandoverState> carry = ownerState.carry(now).filter(HandoverState::fitsInMessage);
        if (carry.isEmpty() || owned.outdated) {
            return Behaviors.stopped();
        }
        write(LimitWire.carry(carry.get()));
        timers.startSingleTimer(Own.RETRY, HAND_OVER_BOUND);
        return Behaviors.receive(LimitPartitionCommand.class)
                .onMessage(LimitPartitionCommand.HandedOver.class, done -> Behaviors.stopped())
                .onMessageEquals(Own.RETRY, Behaviors::stopped)
                .onAnyMessage(late -> Behaviors.same())
                .build();
    }

    private void write(LimitCarry carry) {
        SelfUniqueAddress self = DistributedData.get(context.getSystem()).selfUniqueAddress();
        carries.askUpdate(
                (ActorRef<Replicator.UpdateResponse<LWWRegister<LimitCarry>>> replyTo) -> new Replicator.Update<>(
                        LimitPartition.carryKey(owned.partition),
                        LWWRegister.create(self, carry, BY_INCARNATION),
                        new Replicator.WriteMajority(HAND_OVER_BOUND),
                        replyTo,
                        register -> register.withValue(self, carry, BY_INCARNATION)),
                LimitPartitionCommand.HandedOver::new);
    }
}
