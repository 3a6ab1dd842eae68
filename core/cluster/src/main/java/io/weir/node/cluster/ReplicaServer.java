package io.weir.node.cluster;

import io.weir.protocol.cluster.ReplicaMessage;
import io.weir.protocol.cluster.ReplicaMessage.Encoded;
import io.weir.protocol.cluster.ReplicaMessage.Outcome;
import io.weir.protocol.cluster.ReplicaMessage.Result;
import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;

/** Reads and writes distributed data for edge nodes, and sends them the values that they follow. Confined to one actor. */
final class ReplicaServer {
    /** The name of the actor for {@link ReplicaMessage}, on core and edge nodes. */
    static final String WIRE = "weir-replica";

    private final ActorSystem<?> system;
    private final Replica replica;
    private final ActorRef<Runnable> actor;

    /** By key. */
    private final Map<String, Followed> followed = new HashMap<>();

    private static final class Followed {
        final Set<Address> edges = new HashSet<>();

        @Nullable
        Encoded value;
    }

    private ReplicaServer(ActorSystem<?> system) {
        this.system = system;
        replica = new CoreReplica(system);
        actor = SystemActors.tasks(system, "weir-replica-server", Props.empty());
    }

    static void start(ActorSystem<?> system) {
        ReplicaServer server = new ReplicaServer(system);
        if (!EdgeReplica.share(system, message -> server.actor.tell(() -> server.onMessage(message)))) {
            SystemActors.receive(system, WIRE, server.actor::tell, server::onMessage);
        }
    }

    private void onMessage(ReplicaMessage message) {
        // Outside of a cluster, the replicator would take this node for a majority.
        boolean serving = Members.of(system).isServing();
        switch (message) {
            case ReplicaMessage.Read read -> reply(read.replyTo(), serving ? read(read) : failed());
            case ReplicaMessage.Write write -> reply(write.replyTo(), serving ? write(write) : failed());
            case ReplicaMessage.Refresh refresh -> reply(refresh.replyTo(), refresh(refresh));
            case ReplicaMessage.Follow follow -> {
                Address edge = AddressFromURIString.parse(follow.edge());
                follow.keys().forEach(key -> follow(edge, decode(system, key.key()), key.digest()));
            }
            case ReplicaMessage.Changed _ -> {}
        }
    }

    private static CompletionStage<Result> failed() {
        return CompletableFuture.completedFuture(new Result(Outcome.FAILED, null));
    }

    private static void reply(ActorRef<Result> to, CompletionStage<Result> result) {
        result.thenAccept(to::tell);
    }

    private CompletionStage<Result> read(ReplicaMessage.Read read) {
        Key<ReplicatedData> key = decode(system, read.key());
        return replica.read(key, read.quorum(), Duration.ofMillis(read.timeoutMillis()))
                .thenApply(found -> new Result(
                        found.outcome(),
                        found.value().map(value -> encode(system, value)).orElse(null)));
    }

    /** Reads first, so that the subscribers have at least the value of the reply. */
    private CompletionStage<Result> refresh(ReplicaMessage.Refresh refresh) {
        return read(new ReplicaMessage.Read(refresh.key(), ReplicaMessage.Quorum.ONE, 0, refresh.replyTo()))
                .thenCompose(result -> Subscribers.get(system)
                        .catchUp(ReplicaServer.<Key<ReplicatedData>>decode(system, refresh.key()))
                        .thenApply(_ -> result));
    }

    private CompletionStage<Result> write(ReplicaMessage.Write write) {
        Key<ReplicatedData> key = decode(system, write.key());
        Edit edit = new Edit(decode(system, write.added()), write.removed());
        SelfUniqueAddress self = ReplicatedValue.self(system);
        return replica.write(
                        key,
                        edit.initial(),
                        write.quorum(),
                        Duration.ofMillis(write.timeoutMillis()),
                        value -> edit.applyTo(value, self))
                .thenApply(outcome -> new Result(outcome, null));
    }

    private void follow(Address edge, Key<ReplicatedData> key, long digest) {
        Followed state = followed.computeIfAbsent(key.id(), id -> {
            Followed created = new Followed();
            replica.subscribe(key, value -> actor.tell(() -> changed(id, created, encode(system, value))));
            return created;
        });
        state.edges.add(edge);
        if (state.value != null && digest(state.value) != digest) {
            send(edge, key.id(), state.value);
        }
    }

    private void changed(String key, Followed state, Encoded value) {
        state.value = value;
        state.edges.retainAll(EdgeRoster.edgesOf(system));
        state.edges.forEach(edge -> send(edge, key, value));
    }

    private void send(Address edge, String key, Encoded value) {
        SystemActors.on(system, edge, WIRE)
                .tell(new ReplicaMessage.Changed(system.address().toString(), key, value));
    }

    static long digest(Encoded value) {
        return ByteBuffer.wrap(Sha256.digest().digest(value.bytes())).getLong();
    }

    static Encoded encode(ActorSystem<?> system, Object value) {
        Serialization serialization = SerializationExtension.get(system);
        Serializer serializer = serialization.findSerializerFor(value);
        return new Encoded(
                serializer.identifier(),
                Serializers.manifestFor(serializer, value),
                serialization.serialize(value).get());
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // a key determines the type of its values
    static <T> T decode(ActorSystem<?> system, Encoded encoded) {
        return (T) SerializationExtension.get(system)
                .deserialize(encoded.bytes(), encoded.serializer(), encoded.manifest())
                .get();
    }
}
