package io.weir.node.cluster;

import io.weir.node.support.NodeClock;
import io.weir.protocol.cluster.ReplicaMessage.Outcome;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;

/** The replicator of a core node. */
record CoreReplica(ActorSystem<?> system) implements Replica {
    /** The replicator has its own timeout; this one covers an actor system that is shutting down. */
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public <D extends ReplicatedData> CompletionStage<Outcome> write(
            Key<D> key, D initial, Quorum quorum, Duration timeout, UnaryOperator<D> change) {
        return untilMissed(
                writeOnce(key, initial, quorum, timeout, change),
                () -> writeOnce(key, initial, quorum, timeout, UnaryOperator.identity()),
                outcome -> outcome == Outcome.TIMED_OUT,
                NodeScope.clock(system).nanos() + timeout.toNanos());
    }

    /** The replicator watches its timeouts itself. A call goes on if the node's clock does not count its deadline as missed yet. */
    private <T> CompletionStage<T> untilMissed(
            CompletionStage<T> call, Supplier<CompletionStage<T>> again, Predicate<T> timedOut, long dueNanos) {
        NodeClock clock = NodeScope.clock(system);
        return call.thenCompose(result -> timedOut.test(result)
                        && !clock.isMissed(Math.max(0, clock.nanos() - dueNanos))
                        && !Members.of(system).isIsolated()
                ? untilMissed(again.get(), again, timedOut, dueNanos)
                : CompletableFuture.completedFuture(result));
    }

    private <D extends ReplicatedData> CompletionStage<Outcome> writeOnce(
            Key<D> key, D initial, Quorum quorum, Duration timeout, UnaryOperator<D> change) {
        if (lacksMajority(quorum)) {
            return CompletableFuture.completedFuture(Outcome.FAILED);
        }
        Replicator.WriteConsistency consistency = switch (quorum) {
            case ONE -> Replicator.writeLocal();
            case MAJORITY -> new Replicator.WriteMajority(timeout);
            case ALL -> new Replicator.WriteAll(timeout);
        };
        CompletionStage<Replicator.UpdateResponse<D>> response = SystemActors.ask(
                system,
                replicator(),
                replyTo -> new Replicator.Update<>(key, initial, consistency, replyTo, change),
                ASK_TIMEOUT);
        return response.thenApply(it -> it instanceof Replicator.UpdateSuccess<D>
                ? Outcome.CONFIRMED
                : it instanceof Replicator.UpdateTimeout<D> ? Outcome.TIMED_OUT : Outcome.FAILED);
    }

    @Override
    public <D extends ReplicatedData> CompletionStage<Found<D>> read(Key<D> key, Quorum quorum, Duration timeout) {
        return untilMissed(
                readOnce(key, quorum, timeout),
                () -> readOnce(key, quorum, timeout),
                found -> found.outcome() == Outcome.TIMED_OUT,
                NodeScope.clock(system).nanos() + timeout.toNanos());
    }

    private <D extends ReplicatedData> CompletionStage<Found<D>> readOnce(Key<D> key, Quorum quorum, Duration timeout) {
        if (lacksMajority(quorum)) {
            return CompletableFuture.completedFuture(new Found<>(Outcome.TIMED_OUT, Optional.empty()));
        }
        Replicator.ReadConsistency consistency = switch (quorum) {
            case ONE -> Replicator.readLocal();
            case MAJORITY -> new Replicator.ReadMajority(timeout);
            case ALL -> new Replicator.ReadAll(timeout);
        };
        CompletionStage<Replicator.GetResponse<D>> response = SystemActors.ask(
                system, replicator(), replyTo -> new Replicator.Get<>(key, consistency, replyTo), ASK_TIMEOUT);
        return response.thenApply(it -> it instanceof Replicator.GetSuccess<D> found
                ? new Found<>(Outcome.CONFIRMED, Optional.of(found.get(key)))
                : new Found<>(
                        it instanceof Replicator.NotFound<D> ? Outcome.CONFIRMED : Outcome.TIMED_OUT,
                        Optional.empty()));
    }

    @Override
    public <D extends ReplicatedData> void subscribe(Key<D> key, Consumer<D> listener) {
        Subscribers.get(system).add(key, listener);
    }

    /** The replicator counts members, and most of those may be a minority of the voters. */
    private boolean lacksMajority(Quorum quorum) {
        return quorum == Quorum.MAJORITY && Members.of(system).isIsolated();
    }

    private ActorRef<Replicator.Command> replicator() {
        return DistributedData.get(system).replicator();
    }
}
