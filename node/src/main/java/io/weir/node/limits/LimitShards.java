package io.weir.node.limits;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.PartitionExtractor;
import io.weir.node.cluster.Placement;
import io.weir.node.internals.pekko.PrivateValues;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.GroupLog;
import io.weir.protocol.cluster.LimitEnvelope;
import io.weir.protocol.cluster.LimitMessage;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.sharding.typed.ShardingMessageExtractor;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.pattern.Patterns;

/**
 * Reaches partitions through sharding. Sharding places one shard at a time, each with a write to a majority, so partitions are
 * placed in a few large groups.
 *
 * <p>Nodes of release 0.2.0 place each partition on its own. Once such a node is a member, all groups are split for as long as
 * the cluster runs. {@link LimitAllocation} places no single partition before that is done. Thread-safe.
 */
final class LimitShards {
    private static final EntityTypeKey<LimitEntity.Command> TYPE =
            EntityTypeKey.create(LimitEntity.Command.class, "weir-limit");

    /** Added to the partition in an envelope for its group. */
    private static final int TO_GROUP = BucketKey.PARTITIONS;

    private static final Duration SPLIT_CHECK = Duration.ofMillis(300);

    private final ActorSystem<?> system;
    private final ActorRef<LimitEnvelope> region;
    private final AtomicBoolean splitting = new AtomicBoolean();
    private final CompletableFuture<Done> allSplit = new CompletableFuture<>();

    /** @param agent blocks until the agent and this object exist; other nodes can start an entity before that */
    LimitShards(ActorSystem<?> system, Supplier<ActorRef<Object>> agent) {
        this.system = system;
        this.region = Placement.sharded(
                system,
                Entity.of(
                                TYPE,
                                entity -> LimitEntity.create(
                                        PartitionRange.parse(entity.getEntityId()), agent.get(), this))
                        .withStopMessage(LimitEntity.STOP)
                        .withAllocationStrategy(new LimitAllocation(system, this::requireSplit))
                        .withMessageExtractor(new Extractor()));
        Members.onChange(system, () -> {
            Members members = Members.of(system);
            if (members.isCore() && !members.allAreQuiet()) {
                requireSplit();
            }
        });
    }

    /** Drops the message while this node knows no members, since it cannot tell how they place partitions. */
    void tell(int partition, LimitMessage message) {
        Members members = Members.of(system);
        if (members.count() > 0) {
            region.tell(envelope(members, partition, message));
        }
    }

    <T> CompletionStage<T> ask(int partition, Function<ActorRef<T>, LimitMessage> message, Duration timeout) {
        Members members = Members.of(system);
        return members.count() == 0
                ? CompletableFuture.failedStage(new IllegalStateException("this node is not a member of a cluster"))
                : AskPattern.ask(
                        region,
                        (ActorRef<T> replyTo) -> envelope(members, partition, message.apply(replyTo)),
                        timeout,
                        system.scheduler());
    }

    /** For a partition whose group is split. */
    void tellSingle(int partition, LimitMessage message) {
        region.tell(new LimitEnvelope(partition, message));
    }

    private LimitEnvelope envelope(Members members, int partition, LimitMessage message) {
        return new LimitEnvelope(
                allSplit.isDone() || !members.allAreQuiet() ? partition : TO_GROUP + partition, message);
    }

    /** Returns whether all groups are split, and brings that about otherwise. */
    private boolean requireSplit() {
        if (!splitting.getAndSet(true)) {
            OwnerRecords records = new OwnerRecords(system);
            OwnerRecords.all(PartitionRange.groups().stream().map(group -> split(group, records)))
                    .thenRun(() -> allSplit.complete(Done.getInstance()));
        }
        return allSplit.isDone();
    }

    /** Completes when no split is under way. Nodes of release 0.2.0 could not finish it. */
    CompletionStage<Done> whenSettled() {
        return splitting.get() ? allSplit : CompletableFuture.completedStage(Done.getInstance());
    }

    private CompletionStage<Done> split(PartitionRange group, OwnerRecords records) {
        if (isCoordinatedByOlderRelease()) {
            return records.append(group, List.of(GroupLog.CLOSED, GroupLog.SPLIT))
                    .thenApply(written -> Done.getInstance());
        }
        return records.read(group).thenCompose(log -> {
            if (log.isSplit()) {
                return CompletableFuture.completedStage(Done.getInstance());
            }
            region.tell(new LimitEnvelope(TO_GROUP + group.first(), new LimitMessage.Split()));
            return Patterns.after(SPLIT_CHECK, system, () -> split(group, records));
        });
    }

    /** The oldest core node coordinates sharding. A group only gets an owner on a node that is older than all of release 0.2.0. */
    private boolean isCoordinatedByOlderRelease() {
        return Members.of(system).cores().stream()
                .min(Comparator.comparingInt(PrivateValues::upNumber))
                .filter(oldest -> !oldest.hasRole(Members.QUIET_ROLE))
                .isPresent();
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
