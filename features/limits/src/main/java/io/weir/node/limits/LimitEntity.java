package io.weir.node.limits;

import io.weir.node.cluster.AgentMailbox;
import io.weir.node.cluster.Members;
import io.weir.node.limits.OwnerRecords.Incarnation;
import io.weir.node.limits.decide.GroupLog;
import io.weir.protocol.cluster.LimitMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The sharded entity that places partitions of the limits on a node. It takes the next incarnation number, reads what the previous
 * owner has handed over, and lets the {@link LimitAgent} run the owners until sharding stops it. A group has owners only
 * for the partitions that have been used.
 */
final class LimitEntity {
    private static final int MAX_WAITING = 1_000;

    sealed interface Command {}

    /** A message from a node. */
    record Routed(int partition, LimitMessage message) implements Command {}

    /** The next step of starting or stopping. */
    private record Step(Function<LimitEntity, Behavior<Command>> action) implements Command {}

    /** Sent by sharding. */
    static final Command STOP = new Step(LimitEntity::stop);

    private final PartitionRange range;
    private final AgentMailbox agent;
    private final String member;
    private final ActorContext<Command> context;
    private final OwnerRecords records;
    private final String id = Long.toHexString(ThreadLocalRandom.current().nextLong());
    private final List<Routed> waiting = new ArrayList<>();
    /** The previous owner had stopped by this time, if it stopped in order. */
    private final long begunNanos = System.nanoTime();
    /** 0 while the agent does not run the owners. */
    private long incarnation;

    /** Those that the agent runs, and those whose first use is being written. */
    private final Set<Integer> owned = new TreeSet<>();

    private List<Integer> opening = List.of();
    private boolean started;

    private LimitEntity(PartitionRange range, AgentMailbox agent, ActorContext<Command> context) {
        this.range = range;
        this.agent = agent;
        this.context = context;
        this.member = Members.id(Members.of(context.getSystem()).self());
        this.records = new OwnerRecords(context.getSystem());
    }

    static Behavior<Command> create(PartitionRange range, AgentMailbox agent) {
        return Behaviors.setup(context -> {
            LimitEntity entity = new LimitEntity(range, agent, context);

            return Behaviors.receive(Command.class)
                    .onMessage(Routed.class, routed -> {
                        entity.receive(routed);
                        return Behaviors.same();
                    })
                    .onMessage(Step.class, step -> step.action().apply(entity))
                    .onSignal(PostStop.class, _ -> entity.end())
                    .build();
        });
    }

    /** @param partition the one that the first message is for */
    private void start(int partition) {
        started = true;
        List<Integer> first = List.of(partition);
        List<String> entries = new ArrayList<>(GroupLog.used(first, id));
        entries.add(GroupLog.placed(id));
        // The read need not wait for the write: it finds all that earlier owners have acted on.
        then(
                records.append(range, entries).thenCombine(records.read(range), (_, log) -> log.before(id)),
                log -> then(last(log), last -> {
                    own(last.partitions().contains(partition) ? List.of() : first, last.number() + 1);
                    succeed(last);
                }));
    }

    private CompletionStage<Incarnation> last(GroupLog log) {
        CompletionStage<Incarnation> last = records.inherit(range, log.incarnation(), log.usedPartitions());
        // An owner that stopped early may have left entries on a minority, which the next one must find as well.
        return log.entries().isEmpty()
                ? last
                : records.append(range, log.entries()).thenCompose(_ -> last);
    }

    private void succeed(Incarnation last) {
        incarnation = last.number() + 1;
        owned.addAll(last.partitions());
        tell(new LimitAgentCommand.Succeed(last, begunNanos));
        deliverWaiting();
    }

    /** Starts the first owners of partitions. */
    private void own(List<Integer> unused, long number) {
        owned.addAll(unused);
        tell(new LimitAgentCommand.Begin(unused, number));
    }

    /** One write covers all partitions that were wanted while the previous one was under way. */
    private void openWanted() {
        if (incarnation == 0 || !opening.isEmpty() || waiting.isEmpty()) {
            return;
        }
        Set<Integer> wanted = waiting.stream().map(Routed::partition).collect(Collectors.toSet());
        opening = GroupLog.toUse(owned, wanted, range.partitions());
        then(records.append(range, GroupLog.used(opening, id)), _ -> {
            if (incarnation > 0) {
                own(opening, incarnation);
                opening = List.of();
                deliverWaiting();
            }
        });
    }

    private void deliverWaiting() {
        List<Routed> messages = List.copyOf(waiting);
        waiting.clear();
        messages.forEach(this::deliver);
        openWanted();
    }

    private void receive(Routed routed) {
        deliver(routed);
        if (!started) {
            start(routed.partition());
        }
        openWanted();
    }

    private void deliver(Routed routed) {
        if (incarnation > 0 && owned.contains(routed.partition())) {
            if (!(routed.message() instanceof LimitMessage.Rouse)) { // which only starts the owner
                tell(new LimitAgentCommand.Routed(routed.message()));
            }
        } else if (waiting.size() < MAX_WAITING) {
            waiting.add(routed);
        }
    }

    private Behavior<Command> stop() {
        if (incarnation == 0) {
            return Behaviors.stopped();
        }
        context.pipeToSelf(
                release().thenCompose(last -> records.handOver(range, last)),
                (_, _) -> new Step(_ -> Behaviors.stopped()));
        return Behaviors.same();
    }

    private Behavior<Command> end() {
        records.close();
        if (incarnation > 0) {
            release();
        }
        return Behaviors.same();
    }

    private CompletionStage<Incarnation> release() {
        long number = incarnation;
        incarnation = 0;
        CompletableFuture<Incarnation> released = new CompletableFuture<>();
        var executor = context.getExecutionContext();
        List<Integer> all = Stream.concat(owned.stream(), opening.stream()).toList();
        tell(new LimitAgentCommand.Release(
                List.copyOf(owned),
                opening,
                number,
                carries -> executor.execute(() -> released.complete(new Incarnation(number, all, carries)))));
        return released;
    }

    private void tell(LimitAgentCommand command) {
        agent.tell(new LimitAgentCommand.Placed(member, command));
    }

    /** Continues in this actor. After a failure it stops, and the next message starts it again. */
    private <T> void then(CompletionStage<T> stage, Consumer<T> next) {
        context.pipeToSelf(
                stage,
                (value, failure) -> new Step(_ -> {
                    if (failure != null) {
                        throw new IllegalStateException("the limits of " + range + " could not be placed", failure);
                    }
                    next.accept(value);
                    return Behaviors.same();
                }));
    }
}
