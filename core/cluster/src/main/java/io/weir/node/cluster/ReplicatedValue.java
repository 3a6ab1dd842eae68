package io.weir.node.cluster;

import io.weir.protocol.cluster.ReplicaMessage.Outcome;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.jspecify.annotations.Nullable;

/**
 * Reads, updates and subscribes to one distributed data key. Edge nodes can change an {@code LWWMap} with strings as keys, and an
 * {@code LWWRegister}. Thread-safe, never blocks.
 */
public final class ReplicatedValue<D extends ReplicatedData> {
    /** Timeout for replies from all nodes, and then from a majority. */
    private static final Duration QUORUM_TIMEOUT = Duration.ofMillis(1500);

    private final ActorSystem<?> system;
    private volatile @Nullable Replica replica;
    private final Key<D> key;
    private final D initial;

    /** @param initial the value before the first write */
    public ReplicatedValue(ActorSystem<?> system, Key<D> key, D initial) {
        this.system = system;
        this.key = key;
        this.initial = initial;
        MemberSystem.forEach(system, member -> replica = Replica.of(member));
    }

    /** Fails while this node is removed: the replica of the next member system would take itself for a majority. */
    private <T> CompletionStage<T> withReplica(Function<Replica, CompletionStage<T>> call) {
        Replica present = replica;
        return present == null || Members.of(system).isRemoved()
                ? CompletableFuture.failedFuture(new NotReplicatedException(key.id(), "this node is no member"))
                : call.apply(present);
    }

    /** Calls {@code listener} with the local value, if any, and each later one; one call at a time. It keeps the last one while this node is removed. */
    public void subscribe(Consumer<D> listener) {
        MemberSystem.forEach(system, member -> Replica.of(member).subscribe(key, listener));
    }

    /**
     * Changes the value and waits until the subscribers on all nodes have it. Completes exceptionally with {@link NotReplicatedException} when not even a
     * majority confirms.
     */
    public CompletionStage<WriteQuorum> update(UnaryOperator<D> change) {
        return updateCores(change).thenCompose(cores -> {
            CompletionStage<WriteQuorum> all = CompletableFuture.completedFuture(cores);
            Members members = Members.of(system);
            for (Member member : members.expected()) {
                if (!Members.isCore(member) || members.active().contains(member)) {
                    all = all.thenCombine(
                            EdgeReplica.refresh(MemberSystem.of(system), member, key, QUORUM_TIMEOUT),
                            (others, found) -> found.outcome() == Outcome.CONFIRMED ? others : WriteQuorum.MAJORITY);
                }
            }
            return all;
        });
    }

    /** Like {@link #update}, but waits only until the core nodes have stored it. */
    public CompletionStage<WriteQuorum> updateCores(UnaryOperator<D> change) {
        return write(Quorum.ALL, change)
                .thenCompose(all -> all == Outcome.CONFIRMED
                        ? CompletableFuture.completedFuture(WriteQuorum.EVERY_NODE)
                        : confirmMajority(all).thenApply(_ -> WriteQuorum.MAJORITY));
    }

    private CompletionStage<Void> confirmMajority(Outcome written) {
        return written == Outcome.FAILED && !Members.of(system).isCore()
                ? CompletableFuture.failedFuture(new NotReplicatedException(key.id(), written))
                : updateMajority(value -> value);
    }

    /** Like {@link #update}, but waits for a majority only. */
    public CompletionStage<Void> updateMajority(UnaryOperator<D> change) {
        return write(Quorum.MAJORITY, change).thenAccept(this::requireConfirmed);
    }

    /** This node, as the data types need it for a change. Do not keep it: the next member is another node for them. */
    public SelfUniqueAddress self() {
        return self(system);
    }

    public static SelfUniqueAddress self(ActorSystem<?> system) {
        return new SelfUniqueAddress(Members.of(system).self().uniqueAddress());
    }

    private CompletionStage<Outcome> write(Quorum quorum, UnaryOperator<D> change) {
        return withReplica(present -> present.write(key, initial, quorum, QUORUM_TIMEOUT, change));
    }

    /** Reads from a majority and updates the local replica. Fails if no majority replies. */
    public CompletionStage<Optional<D>> readMajority() {
        return withReplica(present -> present.read(key, Quorum.MAJORITY, QUORUM_TIMEOUT))
                .thenApply(this::confirmed);
    }

    /** Reads the local replica. An edge node reads that of its home, and fails if it has neither a home nor a copy. */
    public CompletionStage<Optional<D>> local() {
        return withReplica(present -> present.read(key, Quorum.ONE, QUORUM_TIMEOUT))
                .thenApply(this::confirmed);
    }

    private Optional<D> confirmed(Replica.Found<D> found) {
        requireConfirmed(found.outcome());
        return found.value();
    }

    private void requireConfirmed(Outcome outcome) {
        if (outcome != Outcome.CONFIRMED) {
            throw new NotReplicatedException(key.id(), outcome);
        }
    }

    /** A majority did not confirm a write in time. It may still be replicated later. */
    public static final class NotReplicatedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** @param response the reply received instead of a confirmation */
        public NotReplicatedException(String key, Object response) {
            super("no majority of the nodes confirmed " + key + " in time (" + response + ")");
        }
    }

    /** Which nodes confirmed a write (on disk, if durable). The rest receive it by gossip in about a second. */
    public enum WriteQuorum {
        EVERY_NODE,
        MAJORITY
    }
}
