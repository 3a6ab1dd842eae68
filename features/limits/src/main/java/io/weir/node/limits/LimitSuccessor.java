package io.weir.node.limits;

import io.weir.node.limits.decide.RegionOwner;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes waiting requests and late costs from the limits of a removed member to those with which the node joins again. Leases are not
 * passed on: they belong to the member. Thread-safe.
 */
final class LimitSuccessor {
    private final Queue<Consumer<ClusterLimits>> waiting = new ConcurrentLinkedQueue<>();
    private volatile @Nullable ClusterLimits limits;

    /** The buckets of the region, if the removed member has owned them. */
    final Queue<RegionOwner.Stopped> regionBuckets = new ConcurrentLinkedQueue<>();

    /** See {@link RegionOwner#neighbours}. */
    volatile Set<String> neighbours = Set.of();

    /** Call when the node is a member. */
    void set(ClusterLimits next) {
        limits = next;
        deliver();
    }

    void pass(Consumer<ClusterLimits> task) {
        waiting.add(task);
        deliver();
    }

    private void deliver() {
        for (ClusterLimits to = limits; to != null && !to.isObsolete(); to = limits) {
            Consumer<ClusterLimits> task = waiting.poll();
            if (task == null) {
                return;
            }
            task.accept(to);
        }
    }
}
