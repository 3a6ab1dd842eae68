package io.weir.node.membership;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.internals.pekko.PrivateActors;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ddata.Replicator;

/**
 * Adds rounds of gossip and of notifications for some seconds after each change of the membership. Pekko has fixed rates for both,
 * which {@code pekko.conf} sets for an idle cluster. Each round causes events on other nodes, which prolong their bursts. So the
 * rounds are further apart in a larger cluster, or they would take the CPU that its heartbeats need. Thread-safe.
 */
public final class GossipBursts implements Extension {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** The first steps after a change each have a round of membership gossip. Later, every {@link #SLOW}th has one. */
    private static final int FAST_STEPS = 6;

    private static final int SLOW = 5;
    private static final int STEPS = 60;

    private final ActorSystem<?> system;
    private final Cluster cluster;
    private final List<ActorSelection> replicators;
    private final AtomicInteger sinceChange = new AtomicInteger();
    private int step;

    /** Named in {@code pekko.conf}. */
    public static final class Id extends ExtensionId<GossipBursts> {
        private static final Id INSTANCE = new Id();

        /** Pekko calls it, and skips an extension that lacks it. */
        public static Id getInstance() {
            return INSTANCE;
        }

        @Override
        public GossipBursts createExtension(ActorSystem<?> system) {
            return new GossipBursts(system);
        }
    }

    private GossipBursts(ActorSystem<?> system) {
        this.system = system;
        cluster = Cluster.get(system);
        replicators = PrivateActors.replicators(system);
        OnDemandTask burst = Periodic.onDemand(system, "gossip-burst", INTERVAL, this::step);
        Members.onEvent(system, "weir-gossip-bursts", ClusterDomainEvent.class, _ -> {
            sinceChange.set(0);
            burst.wake();
        });
    }

    /** The steps from one round to the next. */
    private static int stride(int cores) {
        return Math.max(1, cores - 2);
    }

    private boolean step() {
        int since = sinceChange.incrementAndGet();
        if (cluster.isTerminated()) {
            return false;
        }
        int stride = stride(Members.of(system).cores().size());
        if (++step % stride != 0) {
            return since < STEPS;
        }
        boolean slow = step / stride % SLOW == 0;
        if (slow || since <= FAST_STEPS * stride) {
            PrivateActors.gossipMembers(cluster);
        }
        if (slow) {
            replicators.forEach(PrivateActors::gossipData);
        }
        replicators.forEach(one -> one.tell(Replicator.flushChanges(), ActorRef.noSender()));
        return since < STEPS;
    }
}
