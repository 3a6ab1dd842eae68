package io.weir.node.cluster;

import static io.weir.node.cluster.ReplicaServer.decode;
import static io.weir.node.cluster.ReplicaServer.encode;

import io.weir.node.support.OnDemandTask;
import io.weir.protocol.cluster.ReplicaMessage;
import io.weir.protocol.cluster.ReplicaMessage.Encoded;
import io.weir.protocol.cluster.ReplicaMessage.Outcome;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import io.weir.protocol.cluster.ReplicaMessage.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.jspecify.annotations.Nullable;

/** Distributed data on an edge node, which has no replicator: its {@link Home} reads and writes for it. */
public final class EdgeReplica implements Replica, Extension {
    /** Added to the timeout of a quorum, for the way to the home and back. */
    private static final Duration HOP = Duration.ofSeconds(1);

    /** How often the copies are compared with those of the home, in case a message was lost. */
    private static final Duration REPAIR = Duration.ofSeconds(30);

    private static final Result FAILED = new Result(Outcome.FAILED, null);
    private static final int KEYS_PER_MESSAGE = 200;

    private static final ExtensionId<EdgeReplica> ID = new ExtensionId<>() {
        @Override
        public EdgeReplica createExtension(ActorSystem<?> system) {
            return new EdgeReplica(system);
        }
    };

    private final ActorSystem<?> system;
    private final Home home;
    private final ActorRef<Runnable> actor;

    /** By key. Changed by the actor only. */
    private final Map<String, Copy> copies = new ConcurrentHashMap<>();

    private volatile @Nullable Consumer<ReplicaMessage> server;

    private static final class Copy {
        final Encoded key;
        final List<Consumer<Encoded>> listeners = new ArrayList<>();
        volatile @Nullable Encoded value;
        long digest;

        Copy(Encoded key) {
            this.key = key;
        }
    }

    private EdgeReplica(ActorSystem<?> system) {
        this.system = system;
        home = Home.get(system);
        actor = SystemActors.tasks(system, "weir-replica-client", Props.empty());
        SystemActors.receive(system, ReplicaServer.WIRE, actor::tell, this::onMessage);
        Runnable followAll = () -> actor.tell(() -> follow(List.copyOf(copies.values())));
        OnDemandTask repair = Periodic.onDemand(system, "edge-values", REPAIR, () -> {
            followAll.run();
            return home.address().isPresent();
        });
        home.onChange(() -> home.address().ifPresent(_ -> {
            followAll.run();
            repair.wake();
        }));
    }

    /** On a node that has been an edge node, both sides have the same address. Returns false on any other. */
    static boolean share(ActorSystem<?> system, Consumer<ReplicaMessage> server) {
        if (!system.hasExtension(ID)) {
            return false;
        }
        get(system).server = server;
        return true;
    }

    static EdgeReplica get(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    @Override
    public <D extends ReplicatedData> CompletionStage<Outcome> write(
            Key<D> key, D initial, Quorum quorum, Duration timeout, UnaryOperator<D> change) {
        Encoded encoded = encode(system, key);
        return fetch(encoded, Quorum.ONE, timeout)
                .thenCompose(current -> {
                    if (current.outcome() != Outcome.CONFIRMED) {
                        return CompletableFuture.completedFuture(FAILED);
                    }
                    D before = current.value() == null ? initial : decode(system, current.value());
                    Edit edit = Edit.between(before, change.apply(before), ReplicatedValue.self(system));
                    Encoded added = encode(system, edit.added());
                    return ask(
                            replyTo -> new ReplicaMessage.Write(
                                    encoded, added, edit.removed(), quorum, timeout.toMillis(), replyTo),
                            timeout);
                })
                .thenApply(Result::outcome);
    }

    /** Without a home, a read from one node returns the last value that this node has received. */
    @Override
    public <D extends ReplicatedData> CompletionStage<Found<D>> read(Key<D> key, Quorum quorum, Duration timeout) {
        return fetch(encode(system, key), quorum, timeout).thenApply(result -> {
            Copy copy = copies.get(key.id());
            boolean usesCopy = quorum == Quorum.ONE && result.outcome() != Outcome.CONFIRMED && copy != null;
            Encoded value = copy != null && usesCopy ? copy.value : result.value();
            return new Found<>(
                    usesCopy ? Outcome.CONFIRMED : result.outcome(),
                    Optional.ofNullable(value).map(found -> ReplicaServer.<D>decode(system, found)));
        });
    }

    private CompletionStage<Result> fetch(Encoded key, Quorum quorum, Duration timeout) {
        return ask(replyTo -> new ReplicaMessage.Read(key, quorum, timeout.toMillis(), replyTo), timeout);
    }

    private CompletionStage<Result> ask(Function<ActorRef<Result>, ReplicaMessage> request, Duration timeout) {
        return home.address()
                .map(core -> ask(system, core, request, timeout.plus(HOP)))
                .orElseGet(() -> CompletableFuture.completedFuture(FAILED));
    }

    private static CompletionStage<Result> ask(
            ActorSystem<?> system, Address node, Function<ActorRef<Result>, ReplicaMessage> request, Duration timeout) {
        return SystemActors.ask(system, SystemActors.on(system, node, ReplicaServer.WIRE), request, timeout)
                .exceptionally(_ -> FAILED);
    }

    /** From any node: has a member apply its value, which an edge node first reads from its home. Never completes exceptionally. */
    public static <D extends ReplicatedData> CompletionStage<Found<D>> refresh(
            ActorSystem<?> system, Member member, Key<D> key, Duration timeout) {
        return ask(
                        system,
                        member.address(),
                        replyTo -> new ReplicaMessage.Refresh(encode(system, key), replyTo),
                        timeout)
                .thenApply(result -> new Found<>(
                        result.outcome(),
                        Optional.ofNullable(result.value()).map(found -> ReplicaServer.<D>decode(system, found))));
    }

    @Override
    public <D extends ReplicatedData> void subscribe(Key<D> key, Consumer<D> listener) {
        actor.tell(() -> {
            Copy copy = copies.computeIfAbsent(key.id(), _ -> new Copy(encode(system, key)));
            copy.listeners.add(value -> listener.accept(decode(system, value)));
            Encoded known = copy.value;
            if (known != null) {
                listener.accept(decode(system, known));
            }
            follow(List.of(copy));
        });
    }

    private void follow(List<Copy> wanted) {
        List<ReplicaMessage.Followed> keys = wanted.stream()
                .map(copy -> new ReplicaMessage.Followed(copy.key, copy.digest))
                .toList();
        home.address().ifPresent(core -> {
            for (int from = 0; from < keys.size(); from += KEYS_PER_MESSAGE) {
                SystemActors.on(system, core, ReplicaServer.WIRE)
                        .tell(new ReplicaMessage.Follow(
                                system.address().toString(),
                                keys.subList(from, Math.min(keys.size(), from + KEYS_PER_MESSAGE))));
            }
        });
    }

    private void onMessage(ReplicaMessage message) {
        Consumer<ReplicaMessage> own = server;
        if (own != null && Members.of(system).isCore() && !(message instanceof ReplicaMessage.Changed)) {
            own.accept(message);
        } else if (message instanceof ReplicaMessage.Changed changed && home.is(changed.core())) {
            hold(changed.key(), changed.value());
        } else if (message instanceof ReplicaMessage.Refresh refresh) {
            refresh(refresh);
        }
    }

    private void refresh(ReplicaMessage.Refresh refresh) {
        String key = ReplicaServer.<Key<?>>decode(system, refresh.key()).id();
        long before = digestOf(key);
        fetch(refresh.key(), Quorum.ONE, HOP)
                .thenAccept(result -> actor.tell(() -> {
                    if (digestOf(key) != before) {
                        refresh(refresh); // the value that was sent meanwhile may be newer or older
                        return;
                    }
                    if (result.value() != null) {
                        hold(key, result.value());
                    }
                    refresh.replyTo().tell(result);
                }));
    }

    private long digestOf(String key) {
        Copy copy = copies.get(key);
        return copy == null ? 0 : copy.digest;
    }

    private void hold(String key, Encoded value) {
        Copy copy = copies.get(key);
        long digest = ReplicaServer.digest(value);
        if (copy != null && copy.digest != digest) {
            copy.value = value;
            copy.digest = digest;
            copy.listeners.forEach(listener -> listener.accept(value));
        }
    }
}
