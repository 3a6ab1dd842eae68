package io.weir.node.cluster;

import com.typesafe.config.ConfigFactory;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.ClusterSingletonSettings;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.jspecify.annotations.Nullable;

/**
 * Starts sharded entities and singletons on the core nodes. An edge node sends its messages for them to its {@link Home}, which
 * passes them on; replies are direct. Messages are dropped while an edge node has no home.
 */
public final class Placement {
    private Placement() {}

    /** @return the shard region, or its proxy on an edge node */
    public static <M, E> ActorRef<E> sharded(ActorSystem<?> system, Entity<M, E> entity) {
        return onCores(system, entity.typeKey().name(), () -> {
            // Majorities need a replicator on every core node, not only on those that host an entity.
            DistributedData.get(system);
            return ClusterSharding.get(system).init(entity);
        });
    }

    /** @return the proxy */
    public static <M> ActorRef<M> singleton(ActorSystem<?> system, SingletonActor<M> singleton) {
        return onCores(system, singleton.name(), () -> {
            boolean alone = Members.of(system).others().isEmpty();
            return ClusterSingleton.get(system)
                    .init(alone ? singleton.withSettings(searchingOften(system)) : singleton);
        });
    }

    /** A node that is alone finds its singletons without the network, and waits for them to become ready. */
    private static ClusterSingletonSettings searchingOften(ActorSystem<?> system) {
        return ClusterSingletonSettings.fromConfig(
                ConfigFactory.parseString("singleton-proxy.singleton-identification-interval = 20ms")
                        .withFallback(system.settings().config().getConfig("pekko.cluster")));
    }

    private static <M> ActorRef<M> onCores(ActorSystem<?> system, String name, Supplier<ActorRef<M>> start) {
        String relay = name + "-relay";
        AtomicReference<@Nullable ActorRef<M>> local = new AtomicReference<>();
        CoreRole.onTake(system, () -> {
            ActorRef<M> target = start.get();
            system.systemActorOf(SystemActors.forwarding(target, (M message) -> message), relay, Props.empty());
            local.set(target);
        });
        Home home = Home.get(system);
        ActorRef<M> started = local.get();
        if (started != null && Members.of(system).isCore()) {
            return started;
        }
        Behavior<M> proxy = Behaviors.receiveMessage(message -> {
            home.address()
                    .map(core -> SystemActors.<M>on(system, core, relay))
                    .or(() -> Optional.ofNullable(local.get()))
                    .ifPresent(target -> target.tell(message));
            return Behaviors.same();
        });
        return system.systemActorOf(proxy, name + "-proxy", Props.empty());
    }
}
