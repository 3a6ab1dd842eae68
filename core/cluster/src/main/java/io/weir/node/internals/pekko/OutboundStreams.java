package io.weir.node.internals.pekko;

import io.weir.node.internals.Library;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.Association;
import org.apache.pekko.remote.artery.Association.OutboundStreamMatValues;
import org.apache.pekko.remote.artery.Association.OutboundStreamStopIdleSignal$;
import org.apache.pekko.remote.artery.AssociationState;
import org.apache.pekko.stream.SharedKillSwitch;
import scala.collection.immutable.Map;
import scala.jdk.javaapi.CollectionConverters;

/** Artery's connections to another node. It has no timeout for them, and no socket options. Thread-safe. */
public final class OutboundStreams {
    private OutboundStreams() {}

    /**
     * Closes them as Artery closes idle ones, if they lead to that uid. The next message opens new ones. Unsent messages are lost,
     * except system messages.
     */
    public static void abort(ActorSystem<?> system, Address address, long uid) {
        abort(system, address, known -> known == uid);
    }

    /** Closes them whichever process has replied there last. Before the first reply, the timeout of Artery's handshake applies. */
    public static void abort(ActorSystem<?> system, Address address) {
        abort(system, address, _ -> true);
    }

    private static void abort(ActorSystem<?> system, Address address, LongPredicate uid) {
        var provider = (RemoteActorRefProvider) ((ExtendedActorSystem) system.classicSystem()).provider();
        ArteryTransport transport = (ArteryTransport) provider.transport();
        if (!transport.remoteAddresses().contains(address)) {
            return;
        }
        Association association = transport.association(address);
        AssociationState state = association.associationState();
        // Also those to a removed member: Artery keeps them while the log searches for that voter.
        if (state.uniqueRemoteAddress().exists(peer -> uid.test(peer.uid()))) {
            abortMessageStreams(association);
            SharedKillSwitch control = state.controlIdleKillSwitch();
            if (control != null) {
                control.abort(OutboundStreamStopIdleSignal$.MODULE$);
            }
        }
    }

    private static void abortMessageStreams(Association association) {
        try {
            Map<?, ?> streams = (Map<?, ?>) ((AtomicReference<?>) streams().get(association)).get();
            for (var entry : CollectionConverters.asJava(streams).entrySet()) {
                SharedKillSwitch stream = ((OutboundStreamMatValues) entry.getValue()).streamKillSwitch();
                if (stream != null && !entry.getKey().equals(Association.ControlQueueIndex())) {
                    setStopReason().invoke(association, entry.getKey(), OutboundStreamStopIdleSignal$.MODULE$);
                    stream.abort(OutboundStreamStopIdleSignal$.MODULE$);
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("a connection could not be closed", e);
        }
    }

    static Field streams() throws NoSuchFieldException {
        return Library.field(Association.class, AtomicReference.class, "streamMatValues");
    }

    static Method setStopReason() throws NoSuchMethodException {
        return Library.method(Association.class, void.class, "setStopReason", int.class, Association.StopSignal.class);
    }
}
