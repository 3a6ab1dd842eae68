package io.weir.node.cluster;

import io.weir.node.support.ReplicationResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;

/** Reads, updates and subscribes to one distributed data key. Thread-safe, never blocks. */
public final class ReplicatedValue<D extends ReplicatedData> {
    /** Timeout for replies from all nodes, and then from a majority. */
    private static final Duration QUORUM_TIMEOUT = Duration.ofMillis(1500);

    /** The replicator has its own timeout; this one covers an actor system that is shutting down. */
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(10);

    private final ActorSystem<?> system;
    private final Key<D> key;
    private final D initial;

    /** @param initial the value before the first write */
    public ReplicatedValue(ActorSystem<?> system, Key<D> key, D initial) {
        this.system = system;
        this.key = key;
        this.initial = initial;
    }

    /** Calls {@code listener} with the local value, if any, and each later one; one call at a time. */
    public void subscribe(Consumer<D> listener) {
        Behavior<Replicator.SubscribeResponse<D>> behavior = Behaviors.receiveMessage(response -> {
            if (response instanceof Replicator.Changed<D> changed) {
                listener.accept(changed.get(key));
            }
            return Behaviors.same();
        });
        String name = "weir-follow-" + Integer.toHexString(key.id().hashCode()) + "-" + System.nanoTime();
        ActorRef<Replicator.SubscribeResponse<D>> follower = system.systemActorOf(behavior, name, Props.empty());
        replicator().tell(new Replicator.Subscribe<>(key, follower));
    }

    /**
     * Changes the value here and waits for the others. Completes exceptionally with {@link NotReplicatedException} when not even a
     * majority confirms.
     */
    public CompletionStage<WriteQuorum> update(UnaryOperator<D> change) {
        return write(new Replicator.WriteAll(QUORUM_TIMEOUT), change).thenCompose(all -> {
            if (all instanceof Replicator.UpdateSuccess<D>) {
                return CompletableFuture.completedFuture(WriteQuorum.EVERY_NODE);
            }
            return write(new Replicator.WriteMajority(QUORUM_TIMEOUT), value -> value)
                    .thenApply(most -> {
                        if (most instanceof Replicator.UpdateSuccess<D>) {
                            return WriteQuorum.MAJORITY;
                        }
                        throw new NotReplicatedException(key.id(), most);
                    });
        });
    }

    /** Like {@link #update}, but waits for a majority only. */
    public CompletionStage<Void> updateMajority(UnaryOperator<D> change) {
        return write(new Replicator.WriteMajority(QUORUM_TIMEOUT), change).thenAccept(response -> {
            if (!(response instanceof Replicator.UpdateSuccess<D>)) {
                throw new NotReplicatedException(key.id(), response);
            }
        });
    }

    /** Changes the value, and reports the nodes whose copy is {@code applied} and those that are missing. */
    public CompletionStage<ReplicationResult> updateAndReport(UnaryOperator<D> change, Predicate<D> applied) {
        return write(new Replicator.WriteAll(QUORUM_TIMEOUT), change)
                .thenCompose(response -> MemberCopies.having(
                        system,
                        key,
                        response instanceof Replicator.UpdateSuccess<?>
                                || response instanceof Replicator.UpdateTimeout<?>,
                        applied));
    }

    /** This node, as the data types need it for a change. */
    public SelfUniqueAddress self() {
        return DistributedData.get(system).selfUniqueAddress();
    }

    private CompletionStage<Replicator.UpdateResponse<D>> write(
            Replicator.WriteConsistency consistency, UnaryOperator<D> change) {
        return AskPattern.ask(
                replicator(),
                (ActorRef<Replicator.UpdateResponse<D>> replyTo) ->
                        new Replicator.Update<>(key, initial, consistency, replyTo, change),
                ASK_TIMEOUT,
                system.scheduler());
    }

    /** Reads from a majority, falling back to the local replica. */
    public CompletionStage<Optional<D>> read() {
        return get(new Replicator.ReadMajority(QUORUM_TIMEOUT))
                .thenCompose(most -> isConclusive(most) ? CompletableFuture.completedFuture(value(most)) : local());
    }

    /** Reads from a majority and updates the local replica. Fails if no majority replies. */
    public CompletionStage<Optional<D>> readMajority() {
        return get(new Replicator.ReadMajority(QUORUM_TIMEOUT)).thenApply(most -> {
            if (!isConclusive(most)) {
                throw new NotReplicatedException(key.id(), most);
            }
            return value(most);
        });
    }

    private static boolean isConclusive(Replicator.GetResponse<?> response) {
        return response instanceof Replicator.GetSuccess<?> || response instanceof Replicator.NotFound<?>;
    }

    /** Reads the local replica. */
    public CompletionStage<Optional<D>> local() {
        return get(Replicator.readLocal()).thenApply(this::value);
    }

    private CompletionStage<Replicator.GetResponse<D>> get(Replicator.ReadConsistency consistency) {
        return AskPattern.ask(
                replicator(),
                (ActorRef<Replicator.GetResponse<D>> replyTo) -> new Replicator.Get<>(key, consistency, replyTo),
                ASK_TIMEOUT,
                system.scheduler());
    }

    private Optional<D> value(Replicator.GetResponse<D> response) {
        return response instanceof Replicator.GetSuccess<D> found ? Optional.of(found.get(key)) : Optional.empty();
    }

    private ActorRef<Replicator.Command> replicator() {
        return DistributedData.get(system).replicator();
    }

    /** A majority did not confirm a write in time. It may still be replicated later. */
    public static final class NotReplicatedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** @param response the reply received instead of a confirmation */
        public NotReplicatedException(String key, Object response) {
            super("no majority of the nodes confirmed " + key + " in time ("
                    + response.getClass().getSimpleName() + ")");
        }
    }

    /** Which nodes confirmed a write (on disk, if durable). The rest receive it by gossip in about a second. */
    public enum WriteQuorum {
        EVERY_NODE,
        MAJORITY;

        /** The weaker of the two. */
        public WriteQuorum and(WriteQuorum other) {
            return this == EVERY_NODE ? other : this;
        }
    }
}
