package io.weir.node.membership;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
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
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.ddata.Replicator$Internal$GossipTick$;

/**
 * Adds rounds of gossip for some seconds after each change of the membership. Pekko gossips at one fixed rate, which
 * {@code pekko.conf} sets for an idle cluster. Thread-safe.
 */
public final class GossipBursts implements Extension {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** The first steps after a change each have a round of membership gossip. Later, every {@link #SLOW}th has one. */
    private static final int FAST_STEPS = 6;

    private static final int SLOW = 5;
    private static final int STEPS = 60;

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
        cluster = Cluster.get(system);
        replicators = system.settings().config().getStringList("pekko.cluster.weir.replicators").stream()
                .map(system.classicSystem()::actorSelection)
                .toList();
        OnDemandTask burst = Periodic.onDemand(system, "gossip-burst", INTERVAL, this::step);
        Members.onEvent(system, "weir-gossip-bursts", ClusterDomainEvent.class, event -> {
            sinceChange.set(0);
            burst.wake();
        });
    }

    private boolean step() {
        int since = sinceChange.incrementAndGet();
        boolean slow = ++step % SLOW == 0;
        if (cluster.isTerminated()) {
            return false;
        }
        if (slow || since <= FAST_STEPS) {
            cluster.clusterCore().tell(InternalClusterAction.LeaderActionsTick$.MODULE$, ActorRef.noSender());
            cluster.clusterCore().tell(InternalClusterAction.GossipTick$.MODULE$, ActorRef.noSender());
        }
        if (slow) {
            replicators.forEach(one -> one.tell(Replicator$Internal$GossipTick$.MODULE$, ActorRef.noSender()));
        }
        return since < STEPS;
    }
}
