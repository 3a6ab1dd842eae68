package io.weir.node.limits;

import io.weir.node.cluster.Members;
import io.weir.node.internals.pekko.PrivateValues;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.ShardCoordinator.LeastShardAllocationStrategy;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ShardAllocationStrategy;
import org.apache.pekko.cluster.sharding.ShardCoordinator.StartableAllocationStrategy;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Map;
import scala.collection.immutable.Set;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Pekko's default allocation, with two rules for clusters with nodes of release 0.2.0: these get no group, and no partition is placed on its
 * own while a group may still have it.
 */
final class LimitAllocation implements StartableAllocationStrategy {
    private final ActorSystem<?> system;
    private final BooleanSupplier requireSplit;
    private final ShardAllocationStrategy least = new LeastShardAllocationStrategy(1, 3);

    /** The number of regions in the last round. */
    private int regionsBefore;

    /** @param requireSplit returns whether all groups are split, and brings that about otherwise */
    LimitAllocation(ActorSystem<?> system, BooleanSupplier requireSplit) {
        this.system = system;
        this.requireSplit = requireSplit;
    }

    @Override
    public void start() {
        PrivateValues.start(least, system.classicSystem());
    }

    @Override
    public Future<ActorRef> allocateShard(ActorRef requester, String shard, Map<ActorRef, IndexedSeq<String>> regions) {
        boolean isGroup = PartitionRange.isGroup(shard);
        Map<ActorRef, IndexedSeq<String>> able = isGroup ? withoutOlderRelease(regions) : regions;
        // Without a reply, the region repeats its request.
        return able.nonEmpty() && (isGroup || requireSplit.getAsBoolean())
                ? least.allocateShard(requester, shard, able)
                : Promise.<ActorRef>apply().future();
    }

    /** A group would only move between the newer nodes, again and again. */
    @Override
    public Future<Set<String>> rebalance(Map<ActorRef, IndexedSeq<String>> regions, Set<String> moving) {
        boolean hasGrown = regions.size() > regionsBefore;
        regionsBefore = regions.size();
        if (hasGrown) { // the new node is still starting, and requests would wait for a slow move
            return Future.successful(Set.from(CollectionConverters.asScala(List.<String>of())));
        }
        Future<Set<String>> chosen = least.rebalance(regions, moving);
        return Members.of(system).allAreQuiet()
                ? chosen
                : chosen.map(
                        shards -> Set.from(CollectionConverters.asScala(CollectionConverters.asJava(shards).stream()
                                .filter(shard -> !PartitionRange.isGroup(shard))
                                .toList())),
                        system.executionContext());
    }

    private Map<ActorRef, IndexedSeq<String>> withoutOlderRelease(Map<ActorRef, IndexedSeq<String>> regions) {
        Members members = Members.of(system);
        return Map.from(CollectionConverters.asScala(CollectionConverters.asJava(regions.toList()).stream()
                .filter(region -> members.others().stream()
                        .noneMatch(member -> !member.hasRole(Members.QUIET_ROLE)
                                && member.address().equals(region._1().path().address())))
                .toList()));
    }
}
