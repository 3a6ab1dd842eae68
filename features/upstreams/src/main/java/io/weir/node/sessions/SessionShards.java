package io.weir.node.sessions;

import io.weir.node.cluster.PartitionExtractor;
import io.weir.node.cluster.Placement;
import io.weir.node.cluster.Wire;
import io.weir.node.control.session.PartitionEnvelope;
import io.weir.node.sessions.former.FormerSessions;
import io.weir.node.sessions.former.SessionPartition.SessionPartitionCommand;
import io.weir.protocol.cluster.SessionMessage;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * Lets Pekko's sharding place the owners of the groups on the core nodes. An entity only tells its node that it is there. They have the type
 * of the partitions of release 0.7.0, so that both share one coordinator, and the numbers after those.
 */
final class SessionShards {
    private static final EntityTypeKey<SessionPartitionCommand> TYPE =
            EntityTypeKey.create(SessionPartitionCommand.class, "weir-session");

    private final Wire<PartitionEnvelope> owners;

    /** @param onPlace gets a group, and whether its owner has started or stopped on this node */
    SessionShards(
            ActorSystem<?> system,
            IntFunction<Behavior<SessionPartitionCommand>> formerPartition,
            BiConsumer<Integer, Boolean> onPlace) {
        owners = Placement.sharded(
                system,
                TYPE,
                _ -> Entity.of(TYPE, context -> {
                            int number = Integer.parseInt(context.getEntityId());
                            return number < FormerSessions.PARTITIONS
                                    ? formerPartition.apply(number)
                                    : owner(
                                            (number - FormerSessions.PARTITIONS)
                                                    / PartitionExtractor.PARTITIONS_PER_SHARD,
                                            onPlace);
                        })
                        .withStopMessage(SessionPartitionCommand.Own.STOP)
                        .withMessageExtractor(new PartitionExtractor<>(
                                PartitionEnvelope::partition,
                                envelope -> new SessionPartitionCommand.Wire(envelope.message()))));
    }

    private static Behavior<SessionPartitionCommand> owner(int group, BiConsumer<Integer, Boolean> onPlace) {
        return Behaviors.setup(_ -> {
            onPlace.accept(group, true);
            return Behaviors.receive(SessionPartitionCommand.class)
                    .onMessageEquals(SessionPartitionCommand.Own.STOP, Behaviors::stopped)
                    .onAnyMessage(_ -> Behaviors.same())
                    .onSignal(PostStop.class, _ -> {
                        onPlace.accept(group, false);
                        return Behaviors.same();
                    })
                    .build();
        });
    }

    ActorRef<PartitionEnvelope> ref() {
        return owners.ref();
    }

    /** Any message starts an entity. Each group has a shard of its own. */
    void wake(int group) {
        ref().tell(new PartitionEnvelope(
                FormerSessions.PARTITIONS + group * PartitionExtractor.PARTITIONS_PER_SHARD,
                new SessionMessage.Remembered(0)));
    }
}
