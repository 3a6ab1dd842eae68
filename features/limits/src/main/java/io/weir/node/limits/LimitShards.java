package io.weir.node.limits;

import io.weir.node.cluster.AgentMailbox;
import io.weir.node.cluster.Members;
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
 * placed in a few large groups. Thread-safe.
 */
final class LimitShards {
    private static final EntityTypeKey<LimitEntity.Command> TYPE =
            EntityTypeKey.create(LimitEntity.Command.class, "weir-limit");

    /** Part of the protocol: it is added to the partition in an envelope. */
    private static final int TO_GROUP = BucketKey.PARTITIONS;

    private final ActorSystem<?> system;
    private final Wire<LimitEnvelope> region;

    /** @param agent blocks until the agent exists; other nodes can start an entity before that */
    LimitShards(ActorSystem<?> system, Supplier<AgentMailbox> agent) {
        this.system = system;
        this.region = Placement.sharded(
                system,
                TYPE,
                member -> Entity.of(
                                TYPE,
                                entity -> LimitEntity.create(PartitionRange.parse(entity.getEntityId()), agent.get()))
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

    private static final class Extractor extends ShardingMessageExtractor<LimitEnvelope, LimitEntity.Command> {
        @Override
        public String entityId(LimitEnvelope envelope) {
            return PartitionRange.groupOf(envelope.partition() % TO_GROUP).id();
        }

        @Override
        public String shardId(String entityId) {
            return entityId;
        }

        @Override
        public LimitEntity.Command unwrapMessage(LimitEnvelope envelope) {
            return new LimitEntity.Routed(envelope.partition() % TO_GROUP, envelope.message());
        }
    }
}
