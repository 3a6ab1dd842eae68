package io.weir.node.cluster;

import com.typesafe.config.ConfigFactory;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.ClusterSingletonSettings;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.jspecify.annotations.Nullable;

/**
 * Starts sharded entities and singletons on the core nodes. An edge node sends its messages for them to its {@link Home}, which
 * passes them on; replies are direct. Messages are dropped while an edge node has no home.
 */
public final class Placement {
    private static final String RELAY = "-relay";

    private Placement() {}

    /**
     * @param entity gets each member system, in which its entities will run
     * @return its {@link Wire#ref} is the shard region, or a proxy on an edge node
     */
    public static <M, E> Wire<E> sharded(
            ActorSystem<?> system, EntityTypeKey<M> type, Function<ActorSystem<?>, Entity<M, E>> entity) {
        Wire<E> wire = new Wire<>(system, type.name() + RELAY);
        MemberSystem.forEach(system, member -> {
            wire.set(onCores(member, type.name(), () -> {
                // Majorities need a replicator on every core node, not only on those that host an entity.
                DistributedData.get(member);
                return ClusterSharding.get(member).init(entity.apply(member));
            }));
            // A region that stops keeps the messages that it cannot deliver, and waits for them.
            CoordinatedShutdown.get(member.classicSystem())
                    .addTask(CoordinatedShutdown.PhaseBeforeClusterShutdown(), type.name() + "-rest", () -> {
                        wire.set(null);
                        return CompletableFuture.completedFuture(Done.getInstance());
                    });
        });
        return wire;
    }

    /** Runs the actor on one core node. It starts anew when it moves, and when that node joins again. */
    public static <M> void singleton(ActorSystem<?> system, SingletonActor<M> singleton) {
        MemberSystem.forEach(
                system,
                member -> onCores(member, singleton.name(), () -> {
                    boolean alone = Members.of(member).isUp()
                            && Members.of(member).others().isEmpty();
                    return ClusterSingleton.get(member)
                            .init(alone ? singleton.withSettings(searchingOften(member)) : singleton);
                }));
    }

    /** A node that is alone finds its singletons without the network, and waits for them to become ready. */
    private static ClusterSingletonSettings searchingOften(ActorSystem<?> system) {
        return ClusterSingletonSettings.fromConfig(
                ConfigFactory.parseString("singleton-proxy.singleton-identification-interval = 20ms")
                        .withFallback(system.settings().config().getConfig("pekko.cluster")));
    }

    private static <M> ActorRef<M> onCores(ActorSystem<?> system, String name, Supplier<ActorRef<M>> start) {
        String relay = name + RELAY;
        AtomicReference<@Nullable ActorRef<M>> local = new AtomicReference<>();
        CoreRole.onTake(system, () -> {
            ActorRef<M> target = start.get();
            system.systemActorOf(SystemActors.forwarding(target, (M message) -> message), relay, Props.empty());
            local.set(target);
        });
        Home home = Home.get(system);
        ActorRef<M> started = local.get();
        if (started != null && !Members.mayHaveHome(system)) {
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
