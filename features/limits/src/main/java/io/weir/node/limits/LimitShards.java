package io.weir.node.limits;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.PartitionExtractor;
import io.weir.node.cluster.Placement;
import io.weir.node.cluster.Wire;
import io.weir.node.limits.decide.BucketKey;
import io.weir.protocol.cluster.LimitEnvelope;
import io.weir.protocol.cluster.LimitMessage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.ShardingMessageExtractor;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * Reaches partitions through sharding. Sharding places one shard at a time, each with a write to a majority, so partitions are
 * placed in a few large groups.
 *
 * <p>If a node of release 0.2.0 has been a member, release 0.3.0 has split all groups for as long as the cluster runs. A split group
 * passes each message on to an entity for its partition. Thread-safe.
 */
final class LimitShards {
    private static final EntityTypeKey<LimitEntity.Command> TYPE =
            EntityTypeKey.create(LimitEntity.Command.class, "weir-limit");

    /** Added to the partition in an envelope for its group. */
    private static final int TO_GROUP = BucketKey.PARTITIONS;

    private final ActorSystem<?> system;
    private final Wire<LimitEnvelope> region;

    /** @param agent blocks until the agent and this object exist; other nodes can start an entity before that */
    LimitShards(ActorSystem<?> system, Supplier<AgentMailbox> agent) {
        this.system = system;
        this.region = Placement.sharded(
                system,
                TYPE,
                member -> Entity.of(
                                TYPE,
                                entity -> LimitEntity.create(
                                        PartitionRange.parse(entity.getEntityId()), agent.get(), this))
                        .withStopMessage(LimitEntity.STOP)
                        .withAllocationStrategy(new LimitAllocation(member))
                        .withMessageExtractor(new Extractor()));
    }

    /** Drops the message while this node is not a member. */
    void tell(int partition, LimitMessage message) {
        if (Members.of(system).count() > 0) {
            region.ref().tell(new LimitEnvelope(TO_GROUP + partition, message));
        }
    }

    <T> CompletionStage<T> ask(int partition, Function<ActorRef<T>, LimitMessage> message, Duration timeout) {
        return Members.of(system).count() == 0
                ? CompletableFuture.failedStage(new IllegalStateException("this node is not a member of a cluster"))
                : Wire.ask(
                        system,
                        region.ref(),
                        (ActorRef<T> replyTo) -> new LimitEnvelope(TO_GROUP + partition, message.apply(replyTo)),
                        timeout);
    }

    /** For a partition whose group is split. */
    void tellSingle(int partition, LimitMessage message) {
        region.ref().tell(new LimitEnvelope(partition, message));
    }

    private static final class Extractor extends ShardingMessageExtractor<LimitEnvelope, LimitEntity.Command> {
        @Override
        public String entityId(LimitEnvelope envelope) {
            int number = envelope.partition();
            return (number < TO_GROUP ? PartitionRange.single(number) : PartitionRange.groupOf(number - TO_GROUP)).id();
        }

        @Override
        public String shardId(String entityId) {
            return PartitionRange.isGroup(entityId)
                    ? entityId
                    : Integer.toString(Integer.parseInt(entityId) / PartitionExtractor.PARTITIONS_PER_SHARD);
        }

        @Override
        public LimitEntity.Command unwrapMessage(LimitEnvelope envelope) {
            return new LimitEntity.Routed(envelope.partition() % TO_GROUP, envelope.message());
        }
    }
}
