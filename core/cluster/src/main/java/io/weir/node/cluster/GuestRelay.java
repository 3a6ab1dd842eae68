package io.weir.node.cluster;

import io.weir.protocol.cluster.PassedMessage;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;

/**
 * Sends messages to actors of other members. Between a {@linkplain Members#isGuest guest} and the core nodes, they go through its home.
 * Thread-safe, never blocks.
 */
public final class GuestRelay implements Extension {
    private static final String WIRE = "weir-relay";

    private static final ExtensionId<GuestRelay> ID = new ExtensionId<>() {
        @Override
        public GuestRelay createExtension(ActorSystem<?> system) {
            return new GuestRelay();
        }
    };

    /** The local actors that stand for remote ones, by the paths of those. */
    private final Map<String, ActorRef<Object>> proxies = new ConcurrentHashMap<>();

    private final AtomicLong numbers = new AtomicLong();

    private GuestRelay() {}

    /** Lets this core node pass messages on. */
    static void serve(ActorSystem<?> member) {
        SystemActors.receive(
                member,
                WIRE,
                Runnable::run,
                (PassedMessage passed) -> serialization(member)
                        .deserialize(passed.bytes(), passed.serializer(), passed.manifest())
                        .foreach(message -> {
                            passed.to().tell(message);
                            return message;
                        }));
    }

    /** As {@link ActorRef#tell}. */
    public static <M> void tell(ActorSystem<?> system, ActorRef<M> actor, M message) {
        ActorSystem<?> member = MemberSystem.of(system);
        Members.of(member)
                .relayTo(actor.path().address())
                .ifPresentOrElse(
                        home -> SystemActors.on(member, home.address(), WIRE)
                                .tell(wrap(member, actor.unsafeUpcast(), message)),
                        () -> actor.tell(message));
    }

    private static PassedMessage wrap(ActorSystem<?> member, ActorRef<Object> actor, Object message) {
        Serialization all = serialization(member);
        Serializer serializer = all.findSerializerFor(message);
        return new PassedMessage(
                actor,
                serializer.identifier(),
                Serializers.manifestFor(serializer, message),
                all.serialize(message).get());
    }

    private static Serialization serialization(ActorSystem<?> member) {
        return SerializationExtension.get(member.classicSystem());
    }

    /** As {@link SystemActors#on}. Keep the result only until the members change. */
    static <M> ActorRef<M> on(ActorSystem<?> member, Address node, String name) {
        if (Members.of(member).relayTo(node).isEmpty()) {
            return SystemActors.on(member, node, name);
        }
        GuestRelay own = member.registerExtension(ID);
        return own.proxies
                .computeIfAbsent(
                        SystemActors.path(node, name),
                        _ -> member.systemActorOf(
                                Behaviors.receiveMessage(message -> {
                                    tell(member, SystemActors.on(member, node, name), message);
                                    return Behaviors.same();
                                }),
                                WIRE + "-" + own.numbers.incrementAndGet(),
                                Props.empty()))
                .narrow();
    }
}
