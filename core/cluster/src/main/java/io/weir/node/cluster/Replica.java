package io.weir.node.cluster;

import io.weir.protocol.cluster.ReplicaMessage.Outcome;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedData;

/** This node's access to distributed data: its own replicator, or on an edge node that of its {@link Home}. Thread-safe. */
public interface Replica {

    /** @param value empty if there is none, or if the outcome is not {@link Outcome#CONFIRMED} */
    record Found<D>(Outcome outcome, Optional<D> value) {}

    static Replica of(ActorSystem<?> system) {
        return Members.mayHaveHome(system)
                ? new PromotableReplica(system, EdgeReplica.get(system))
                : new CoreReplica(system);
    }

    /** @param initial the value before the first write */
    <D extends ReplicatedData> CompletionStage<Outcome> write(
            Key<D> key, D initial, Quorum quorum, Duration timeout, UnaryOperator<D> change);

    <D extends ReplicatedData> CompletionStage<Found<D>> read(Key<D> key, Quorum quorum, Duration timeout);

    /** Calls the listener with the current value, if any, and each later one; one call at a time. */
    <D extends ReplicatedData> void subscribe(Key<D> key, Consumer<D> listener);
}
