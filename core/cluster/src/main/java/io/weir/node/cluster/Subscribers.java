package io.weir.node.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.Replicator;

/**
 * The subscribers of replicated values on a core node. The replicator notifies them periodically; {@link #catchUp} does not wait
 * for that. Each gets all values from the replicator itself, and so in their order. Thread-safe.
 */
final class Subscribers implements Extension {
    private static final ExtensionId<Subscribers> ID = new ExtensionId<>() {
        @Override
        public Subscribers createExtension(ActorSystem<?> system) {
            return new Subscribers(system);
        }
    };

    private final ActorSystem<?> system;
    private final ActorRef replicator;
    private final Map<String, List<ActorRef>> byKey = new ConcurrentHashMap<>();

    private Subscribers(ActorSystem<?> system) {
        this.system = system;
        this.replicator = DistributedData.get(system).replicator();
    }

    static Subscribers get(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    <D extends ReplicatedData> void add(Key<D> key, Consumer<D> listener) {
        Behavior<Object> behavior = Behaviors.receiveMessage(message -> {
            if (message instanceof Replicator.Changed<?> changed) {
                listener.accept(changed.get(key));
            } else if (message instanceof Replicator.GetResponse<?> response) {
                if (response instanceof Replicator.GetSuccess<?> found) {
                    listener.accept(found.get(key));
                }
                ((Runnable) response.getRequest().orElseThrow()).run();
            }
            return Behaviors.same();
        });
        String name = "weir-follow-" + Integer.toHexString(key.id().hashCode()) + "-" + UUID.randomUUID();
        ActorRef subscriber = Adapter.toClassic(system.systemActorOf(behavior, name, Props.empty()));
        byKey.computeIfAbsent(key.id(), _ -> new CopyOnWriteArrayList<>()).add(subscriber);
        replicator.tell(new Replicator.Subscribe<>(key, subscriber), subscriber);
    }

    /** Completes when each subscriber of the key has applied what this node has now. */
    <D extends ReplicatedData> CompletionStage<Void> catchUp(Key<D> key) {
        return CompletableFuture.allOf(byKey.getOrDefault(key.id(), List.of()).stream()
                .map(subscriber -> {
                    CompletableFuture<Void> applied = new CompletableFuture<>();
                    Runnable done = () -> applied.complete(null);
                    replicator.tell(
                            new Replicator.Get<>(key, Replicator.readLocal(), Optional.<Object>of(done)), subscriber);
                    return applied;
                })
                .toArray(CompletableFuture<?>[]::new));
    }
}
