package io.weir.node.cluster;

import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.LogClient;
import io.weir.node.log.Rows;
import io.weir.node.support.ReplicationResult;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;

/** One set of the {@link ClusterLog}: a map from ids to short texts. Thread-safe, never blocks. */
public final class SharedEntries {
    private final ClusterLog log;
    private final String set;
    private final CompletableFuture<Void> subscribed;

    private volatile Function<Change, List<Rows>> companions = _ -> List.of();

    private SharedEntries(ClusterLog log, String set, CompletionStage<Void> subscribed) {
        this.log = log;
        this.set = set;
        this.subscribed = subscribed.toCompletableFuture();
    }

    /** @param set part of the stored format */
    public static SharedEntries start(ActorSystem<?> system, String set, LogClient.Listener listener) {
        ClusterLog log = ClusterLog.get(system);
        return new SharedEntries(log, set, log.subscribe(set, listener));
    }

    /**
     * The same for entries that keep requests out. Their lifts {@linkplain RevisionGate wait for their revision}.
     *
     * @param hasEnded whether an entry with this text restricts nothing any more
     */
    public static SharedEntries startRestrictions(
            ActorSystem<?> system, String set, LogClient.Listener listener, Predicate<String> hasEnded) {
        return start(system, set, ClusterLog.get(system).gate().guard(set, listener, hasEnded));
    }

    /** @param rows what this node writes in one command with the change of an entry. It must not block */
    public void writeAlong(Function<Change, List<Rows>> rows) {
        companions = rows;
    }

    private Command command(Map<String, String> texts) {
        Command command = Command.of(set, texts);
        return command.plus(command.changes().stream()
                .flatMap(change -> companions.apply(change).stream())
                .toList());
    }

    /** @param text not empty */
    public CompletionStage<ReplicationResult> put(String id, String text) {
        return putAll(Map.of(id, text));
    }

    public CompletionStage<ReplicationResult> remove(String id) {
        return putAll(Map.of(id, ""));
    }

    /** All or none. An empty text removes its entry. The result lists the members that have applied them. */
    public CompletionStage<ReplicationResult> putAll(Map<String, String> texts) {
        return log.writeAndReport(command(texts));
    }

    /** As {@link #putAll}, but completes with whether a majority has them on disk, and asks no member. */
    public CompletionStage<Boolean> store(Map<String, String> texts) {
        return log.write(command(texts), ClusterLog.TIMEOUT).handle((_, failure) -> failure == null);
    }

    /** Does not wait, and may be lost. */
    public void publish(String id, String text) {
        log.publish(command(Map.of(id, text)));
    }

    /** Removes obsolete entries without waiting. */
    public void forget(Collection<String> ids) {
        log.publish(command(ids.stream().distinct().collect(Collectors.toMap(id -> id, _ -> ""))));
    }

    /** See {@link ClusterLog#caughtUp}. */
    public boolean caughtUp() {
        return subscribed.isDone() && log.caughtUp();
    }

    /** Completes when this node has caught up for the first time. */
    public CompletionStage<Void> whenCaughtUp() {
        return log.whenCaughtUp().thenCompose(_ -> subscribed);
    }
}
