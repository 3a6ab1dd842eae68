package io.weir.node.limits;

import io.weir.node.cluster.NodeScope;
import io.weir.node.limits.decide.RegionOwner;
import io.weir.node.support.Mailbox;
import java.util.List;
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

    /** Runs the agents that stand in. */
    final Mailbox mailbox;

    private final Queue<Runnable> standIns = new ConcurrentLinkedQueue<>();

    LimitSuccessor(NodeScope scope) {
        mailbox = scope.mailbox("weir-limits");
    }

    void addStandIn(Runnable end) {
        standIns.add(end);
    }

    boolean hasStandIns() {
        return !standIns.isEmpty();
    }

    /** Runs the task when they have ended. */
    void endStandIns(Runnable then) {
        List<Runnable> ends = List.copyOf(standIns);
        standIns.removeAll(ends);
        if (!ends.isEmpty()) {
            ends.forEach(mailbox::execute);
            mailbox.execute(then);
        }
    }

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
