package io.weir.node.cluster;

import io.weir.protocol.cluster.ReplicaMessage.Outcome;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.typed.Cluster;

/** The replicator of an edge node's home, and its own from the moment at which it joins the core nodes. */
record PromotableReplica(ActorSystem<?> system, EdgeReplica edge) implements Replica {

    @Override
    public <D extends ReplicatedData> CompletionStage<Outcome> write(
            Key<D> key, D initial, Quorum quorum, Duration timeout, UnaryOperator<D> change) {
        return current().write(key, initial, quorum, timeout, change);
    }

    @Override
    public <D extends ReplicatedData> CompletionStage<Found<D>> read(Key<D> key, Quorum quorum, Duration timeout) {
        return current().read(key, quorum, timeout);
    }

    @Override
    public <D extends ReplicatedData> void subscribe(Key<D> key, Consumer<D> listener) {
        Subscription<D> subscription = new Subscription<>(listener);
        edge.subscribe(key, subscription::fromHome);
        CoreRole.onTake(system, () -> new CoreReplica(system).subscribe(key, subscription::fromOwn));
    }

    /** A shard can start here before this node sees that it is up. */
    private Replica current() {
        boolean joined = !Cluster.get(system).selfMember().status().equals(MemberStatus.removed());
        return joined || Members.of(system).isCore() ? new CoreReplica(system) : edge;
    }

    private static final class Subscription<D> {
        private final Consumer<D> listener;
        private boolean own;

        Subscription(Consumer<D> listener) {
            this.listener = listener;
        }

        synchronized void fromHome(D value) {
            if (!own) {
                listener.accept(value);
            }
        }

        synchronized void fromOwn(D value) {
            own = true;
            listener.accept(value);
        }
    }
}
