package io.weir.node.limits;

import io.weir.node.internals.pekko.PrivateValues;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.ShardCoordinator.LeastShardAllocationStrategy;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ShardAllocationStrategy;
import org.apache.pekko.cluster.sharding.ShardCoordinator.StartableAllocationStrategy;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Map;
import scala.collection.immutable.Set;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/** Pekko's default allocation, except that nothing moves in the first round after a node has joined. */
final class LimitAllocation implements StartableAllocationStrategy {
    private final ActorSystem<?> system;

    private final ShardAllocationStrategy least = new LeastShardAllocationStrategy(1, 3);

    /** The number of regions in the last round. */
    private int regionsBefore;

    LimitAllocation(ActorSystem<?> system) {
        this.system = system;
    }

    @Override
    public void start() {
        PrivateValues.start(least, system.classicSystem());
    }

    @Override
    public Future<ActorRef> allocateShard(ActorRef requester, String shard, Map<ActorRef, IndexedSeq<String>> regions) {
        return least.allocateShard(requester, shard, regions);
    }

    @Override
    public Future<Set<String>> rebalance(Map<ActorRef, IndexedSeq<String>> regions, Set<String> moving) {
        boolean hasGrown = regions.size() > regionsBefore;
        regionsBefore = regions.size();
        if (hasGrown) { // the new node is still starting, and requests would wait for a slow move
            return Future.successful(Set.from(CollectionConverters.asScala(List.<String>of())));
        }
        return least.rebalance(regions, moving);
    }
}
