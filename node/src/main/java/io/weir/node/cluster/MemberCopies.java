package io.weir.node.cluster;

import io.weir.node.support.ReplicationResult;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.pattern.Patterns;

/**
 * Determines which members have a distributed data change, which a partly confirmed write does not report. Queries
 * their replicators directly, so it works with every release.
 */
public final class MemberCopies {
    private static final Duration BOUND = Duration.ofSeconds(1);

    private MemberCopies() {}

    /**
     * The nodes that have the change, and those that did not confirm within a second.
     *
     * @param stored whether this node has written the change
     */
    public static <D extends ReplicatedData> CompletionStage<ReplicationResult> having(
            ActorSystem<?> system, Key<D> key, boolean stored, Predicate<D> change) {
        String replicator = DistributedData.get(Adapter.toClassic(system))
                .replicator()
                .path()
                .toStringWithoutAddress();
        return SharedEntries.spread(system, stored, member -> read(system, member, replicator, key)
                .handle((reply, failure) ->
                        reply instanceof Replicator.GetSuccess<?> found && change.test(found.get(key)))
                .toCompletableFuture());
    }

    private static CompletionStage<Object> read(
            ActorSystem<?> system, Member member, String replicator, Key<? extends ReplicatedData> key) {
        ActorSelection there = Adapter.toClassic(system).actorSelection(member.address() + replicator);
        return Patterns.ask(there, new Replicator.Get<>(key, Replicator.readLocal()), BOUND);
    }
}
