package io.weir.node.upgrade;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.NodeScope;
import io.weir.node.configuration.LoggedRevision;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Position;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Adds what a node has in its old stores to a log that was founded without it: revocations, counts, and a later revision. */
final class Latecomer {
    private Latecomer() {}

    /** Can be repeated. */
    static CompletionStage<?> merge(ActorSystem<?> system, LoggedRevision stored) {
        ClusterLog log = ClusterLog.get(system);
        String self = system.address().hostPort();
        return OldKeys.ids(system)
                .thenCompose(ids -> OldKeys.read(system, ids, Quorum.ONE))
                .thenCompose(entries -> {
                    Map<String, List<Change>> bySet = entries.stream()
                            .filter(entry -> entry.set().equals("revocations")
                                    || entry.set().startsWith(OldKeys.QUOTAS))
                            .collect(Collectors.groupingBy(Change::set));
                    CompletionStage<?> all = mergeRevision(log, stored);
                    for (Map.Entry<String, List<Change>> set : bySet.entrySet()) {
                        all = all.thenCompose(_ -> logged(log, set.getKey())).thenCompose(logged -> {
                            Command missing = missing(set.getValue(), logged, self);
                            return missing.changes().isEmpty()
                                    ? CompletableFuture.completedFuture(null)
                                    : write(log, missing);
                        });
                    }
                    return all.thenCompose(_ -> OldQuotas.carryOver(
                                    log, NodeScope.clock(system).millis())
                            .thenRun(() -> {}));
                });
    }

    /** Sheets move from their set to the counted ones, and not back. */
    private static CompletionStage<Map<String, String>> logged(ClusterLog log, String set) {
        return log.read(set, ClusterLog.TIMEOUT)
                .thenCompose(texts -> !set.startsWith(OldKeys.QUOTAS)
                        ? CompletableFuture.completedFuture(texts)
                        : log.read(OldQuotas.counted(set), ClusterLog.TIMEOUT).thenApply(counted -> {
                            Map<String, String> all = new HashMap<>(counted);
                            all.putAll(texts);
                            return all;
                        }));
    }

    private static CompletionStage<Position> write(ClusterLog log, Command command) {
        return log.write(command, ClusterLog.TIMEOUT).thenApply(Optional::orElseThrow);
    }

    /** Not if the cluster has made a change since. */
    private static CompletionStage<?> mergeRevision(ClusterLog log, LoggedRevision stored) {
        return log.read(LoggedRevision.SET, ClusterLog.TIMEOUT).thenCompose(texts -> {
            LoggedRevision logged = LoggedRevision.NONE.after(texts);
            boolean later = stored.mark().number() > logged.mark().number()
                    && stored.mark().atMillis() > logged.mark().atMillis();
            return later ? write(log, logged.replaceBy(stored)) : CompletableFuture.completedFuture(null);
        });
    }

    /** The entries of one set that the log lacks. Of this node's own counts, the excess becomes a further sheet. Pure. */
    static Command missing(List<Change> entries, Map<String, String> logged, String self) {
        List<Change> conditions = new ArrayList<>();
        List<Change> changes = new ArrayList<>();
        for (Change entry : entries) {
            boolean own = entry.set().startsWith(OldKeys.QUOTAS) && entry.id().equals(self);
            Change wanted =
                    own ? Change.put(entry.set(), "late " + self, excess(entry.text(), logged.get(self))) : entry;
            if (!wanted.text().isEmpty() && !logged.containsKey(wanted.id())) {
                conditions.add(Change.put(wanted.set(), wanted.id(), ""));
                if (wanted.set().startsWith(OldKeys.QUOTAS)) {
                    conditions.add(Change.put(OldQuotas.counted(wanted.set()), wanted.id(), ""));
                }
                changes.add(wanted);
            }
        }
        return new Command(conditions, changes);
    }

    private static String excess(String own, @Nullable String logged) {
        QuotaSheet known = logged == null ? new QuotaSheet(0, Map.of()) : QuotaSheet.decode(logged);
        Map<Long, QuotaSheet.Row> rows = new HashMap<>();
        QuotaSheet.decode(own).rows().forEach((id, row) -> {
            long more = row.claimed() - known.claimed(id);
            if (more > 0) {
                rows.put(id, new QuotaSheet.Row(more, more, row.endMillis()));
            }
        });
        return rows.isEmpty() ? "" : new QuotaSheet(0, rows).encode();
    }
}
