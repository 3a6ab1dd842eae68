package io.weir.node.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Carries the messages of a feature between nodes. Each {@link MemberSystem} gets an actor of the same name for them. While the node
 * {@linkplain Members#isRemoved is removed}, messages are dropped in both directions.
 *
 * <p>Actors of the process system have no remote address. So a message that needs a reply takes {@link #ref}, or is sent with {@link
 * #ask}. References end with the member: keep them only until the members change. Thread-safe, never blocks.
 */
public final class Wire<M> {
    private final ActorSystem<?> system;
    private final String name;
    private volatile @Nullable ActorRef<M> own;

    Wire(ActorSystem<?> system, String name) {
        this.system = system;
        this.name = name;
    }

    /**
     * Call before the node joins.
     *
     * @param name part of the protocol between releases; {@code parent/child} is allowed
     * @param receiver gets one message at a time, and must not block
     */
    public static <M> Wire<M> open(ActorSystem<?> system, String name, Consumer<M> receiver) {
        return host(system, name, Props.empty(), forwarding(system, receiver));
    }

    /** The same for messages that must not queue behind other work. */
    public static <M> Wire<M> openUrgent(ActorSystem<?> system, String name, Consumer<M> receiver) {
        return host(system, name, SystemActors.membershipDispatcher(system), forwarding(system, receiver));
    }

    /** The same with an actor of the feature, which starts anew in each member system. It may give its own references to other nodes. */
    public static <M> Wire<M> host(ActorSystem<?> system, String name, Behavior<M> behavior) {
        return host(system, name, Props.empty(), behavior);
    }

    private static <M> Wire<M> host(ActorSystem<?> system, String name, Props props, Behavior<M> behavior) {
        Wire<M> wire = new Wire<>(system, name);
        String[] path = name.split("/", 2);
        Behavior<M> top = path.length == 1
                ? behavior
                : Behaviors.setup(parent -> SystemActors.forwarding(parent.spawn(behavior, path[1]), same -> same));
        MemberSystem.forEach(system, member -> wire.set(member.systemActorOf(top, path[0], props)));
        return wire;
    }

    static <M> Behavior<M> forwarding(ActorSystem<?> system, Consumer<M> receiver) {
        return Behaviors.receiveMessage(message -> {
            if (!Members.of(system).isRemoved()) {
                receiver.accept(message);
            }
            return Behaviors.same();
        });
    }

    void set(@Nullable ActorRef<M> actor) {
        own = actor;
    }

    /** This node's actor. */
    public ActorRef<M> ref() {
        ActorRef<M> actor = own;
        return actor == null || Members.of(system).isRemoved() ? nowhere() : actor;
    }

    /** The actor of the node at that address. */
    public ActorRef<M> on(Address node) {
        return Members.of(system).isRemoved() ? nowhere() : GuestRelay.on(MemberSystem.of(system), node, name);
    }

    private ActorRef<M> nowhere() {
        return MemberSystem.of(system).deadLetters();
    }

    /** Sends a request to an actor of a wire. Fails if the reply misses its deadline, and at once while this node is removed. */
    public static <M, R> CompletionStage<R> ask(
            ActorSystem<?> system, ActorRef<M> actor, Function<ActorRef<R>, M> request, Duration timeout) {
        return Members.of(system).isRemoved()
                ? CompletableFuture.failedFuture(new IOException("this node is no member of the cluster"))
                : SystemActors.ask(system, actor, request, timeout);
    }
}
