package io.weir.node.limits;

import io.weir.node.limits.decide.HandoverState;
import io.weir.protocol.cluster.LimitCarry;
import io.weir.protocol.cluster.LimitMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.GCounter;
import org.apache.pekko.cluster.ddata.GCounterKey;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.LWWRegisterKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.jspecify.annotations.Nullable;

/**
 * The sharded entity that places a partition of the limits on a node. It writes the next incarnation number to a majority,
 * reads what the previous owner has handed over, and lets the {@link LimitAgent} run the owner until sharding stops it.
 */
final class LimitPartition {

    private static final int MAX_WAITING = 1_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration FIRST_RETRY = Duration.ofMillis(100);
    private static final Duration LAST_RETRY = Duration.ofMillis(1_600);

    sealed interface Command {}

    /** A message from a node. */
    record Routed(LimitMessage message) implements Command {}

    /** The next step of starting or stopping. */
    private record Step(Function<LimitPartition, Behavior<Command>> action) implements Command {}

    /** Sent by sharding. */
    static final Command STOP = new Step(LimitPartition::stop);

    /** The newest incarnation wins, regardless of wall clocks. */
    private static final class ByIncarnation implements LWWRegister.Clock<LimitCarry> {
        @Override
        public long apply(long currentTimestamp, LimitCarry value) {
            return value.incarnation();
        }
    }

    private final int partition;
    private final ActorRef<Object> agent;
    private final ActorContext<Command> context;
    private final DistributedData data;
    private final Key<GCounter> counterKey;
    private final Key<LWWRegister<LimitCarry>> carryKey;
    private final List<LimitMessage> waiting = new ArrayList<>();
    /** The previous owner had stopped by this time, if it stopped in order. */
    private final long begunNanos = System.nanoTime();

    private Duration retry = FIRST_RETRY;
    /** 0 while the agent does not run the owner. */
    private long incarnation;

    private LimitPartition(int partition, ActorRef<Object> agent, ActorContext<Command> context) {
        this.partition = partition;
        this.agent = agent;
        this.context = context;
        this.data = DistributedData.get(context.getSystem());
        this.counterKey = GCounterKey.create("weir-limit-incarnation-" + partition);
        this.carryKey = LWWRegisterKey.create("weir-limit-carry-" + partition);
    }

    static Behavior<Command> create(int partition, ActorRef<Object> agent) {
        return Behaviors.setup(context -> {
            LimitPartition entity = new LimitPartition(partition, agent, context);
            entity.count(true);
            return Behaviors.receive(Command.class)
                    .onMessage(Routed.class, routed -> entity.forward(routed.message()))
                    .onMessage(Step.class, step -> step.action().apply(entity))
                    .onSignal(PostStop.class, stopped -> entity.release())
                    .build();
        });
    }

    /** An update that timed out was applied locally. Skipping a number would discard the predecessor's buckets. */
    private Behavior<Command> count(boolean increment) {
        SelfUniqueAddress self = data.selfUniqueAddress();
        return ask(
                (ActorRef<Replicator.UpdateResponse<GCounter>> replyTo) -> new Replicator.Update<>(
                        counterKey,
                        GCounter.create(),
                        new Replicator.WriteMajority(TIMEOUT),
                        replyTo,
                        counter -> increment ? counter.increment(self, 1) : counter),
                reply -> reply instanceof Replicator.UpdateSuccess<GCounter> ? readCount() : countAgain());
    }

    private Behavior<Command> readCount() {
        return ask(
                (ActorRef<Replicator.GetResponse<GCounter>> replyTo) ->
                        new Replicator.Get<>(counterKey, new Replicator.ReadMajority(TIMEOUT), replyTo),
                reply -> reply instanceof Replicator.GetSuccess<GCounter> found
                        ? inherit(found.get(counterKey).getValue().longValueExact())
                        : countAgain());
    }

    private Behavior<Command> countAgain() {
        context.scheduleOnce(retry, context.getSelf(), new Step(entity -> count(false)));
        retry = retry.compareTo(LAST_RETRY) < 0 ? retry.multipliedBy(2) : retry;
        return Behaviors.same();
    }

    /** State that cannot be read counts as absent, as after a crash. */
    private Behavior<Command> inherit(long number) {
        if (number == 1) {
            return begin(number, Optional.empty());
        }
        return ask(
                (ActorRef<Replicator.GetResponse<LWWRegister<LimitCarry>>> replyTo) ->
                        new Replicator.Get<>(carryKey, new Replicator.ReadMajority(TIMEOUT), replyTo),
                reply -> begin(
                        number,
                        reply instanceof Replicator.GetSuccess<LWWRegister<LimitCarry>> found
                                ? Optional.of(
                                        LimitWire.carry(found.get(carryKey).getValue()))
                                : Optional.empty()));
    }

    private Behavior<Command> begin(long number, Optional<HandoverState> carry) {
        incarnation = number;
        agent.tell(new LimitAgentCommand.Acquire(partition, number, carry, begunNanos));
        waiting.forEach(this::forward);
        waiting.clear();
        return Behaviors.same();
    }

    private Behavior<Command> forward(LimitMessage message) {
        if (message instanceof LimitMessage.Rouse) {
            return Behaviors.same(); // it has started this entity
        }
        if (incarnation > 0) {
            agent.tell(new LimitAgentCommand.Routed(message));
        } else if (waiting.size() < MAX_WAITING) {
            waiting.add(message);
        }
        return Behaviors.same();
    }

    private Behavior<Command> stop() {
        if (incarnation == 0) {
            return Behaviors.stopped();
        }
        ActorRef<Command> self = context.getSelf();
        agent.tell(new LimitAgentCommand.Release(
                partition, incarnation, carry -> self.tell(new Step(entity -> handOver(carry)))));
        incarnation = 0;
        return Behaviors.same();
    }

    private Behavior<Command> handOver(Optional<HandoverState> state) {
        if (state.isEmpty() || !state.get().fitsInMessage()) {
            return Behaviors.stopped();
        }
        LimitCarry carry = LimitWire.carry(state.get());
        SelfUniqueAddress self = data.selfUniqueAddress();
        return ask(
                (ActorRef<Replicator.UpdateResponse<LWWRegister<LimitCarry>>> replyTo) -> new Replicator.Update<>(
                        carryKey,
                        LWWRegister.create(self, carry, new ByIncarnation()),
                        new Replicator.WriteMajority(TIMEOUT),
                        replyTo,
                        register -> register.withValue(self, carry, new ByIncarnation())),
                reply -> Behaviors.stopped());
    }

    private Behavior<Command> release() {
        if (incarnation > 0) {
            agent.tell(new LimitAgentCommand.Release(partition, incarnation, carry -> {}));
        }
        return Behaviors.same();
    }

    /** @param next runs in this actor, with null if the replicator has not replied */
    private <R> Behavior<Command> ask(
            org.apache.pekko.japi.function.Function<ActorRef<R>, Replicator.Command> request,
            Function<@Nullable R, Behavior<Command>> next) {
        context.pipeToSelf(
                AskPattern.ask(
                        data.replicator(),
                        request,
                        TIMEOUT.multipliedBy(5),
                        context.getSystem().scheduler()),
                (reply, failure) -> new Step(entity -> next.apply(reply)));
        return Behaviors.same();
    }
}
