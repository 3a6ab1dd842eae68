package io.weir.node.upgrade;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.quotas.QuotaRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Adds the sheets in which release 0.3.0 has counted quotas to the tables. Thread-safe, never blocks. */
public final class OldQuotas {
    /** Sheets that are in the tables stay under this prefix until they expire, so that a {@link Latecomer} does not add them again. */
    private static final String COUNTED = Change.UNFOLLOWED + "counted-";

    private OldQuotas() {}

    static String counted(String set) {
        return COUNTED + set.substring(OldKeys.QUOTAS.length());
    }

    /** Can be repeated, and another node may do the same at the same time. */
    public static CompletionStage<?> carryOver(ClusterLog log, long nowMillis) {
        return log.unfollowedSets().thenCompose(sets -> {
            List<String> due =
                    sets.stream().filter(set -> set.startsWith(OldKeys.QUOTAS)).toList();
            if (due.isEmpty()) {
                sets.stream().filter(set -> set.startsWith(COUNTED)).forEach(set -> expire(log, set, nowMillis));
                return CompletableFuture.completedFuture(null);
            }
            return CompletableFuture.allOf(due.stream()
                            .map(set -> log.read(set, ClusterLog.TIMEOUT)
                                    .thenCompose(
                                            texts -> log.writeRows(move(set, texts, nowMillis), ClusterLog.TIMEOUT))
                                    .toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .thenCompose(_ -> carryOver(log, nowMillis).thenRun(() -> {}));
        });
    }

    private static void expire(ClusterLog log, String set, long nowMillis) {
        log.read(set, ClusterLog.TIMEOUT)
                .thenAccept(texts -> log.publish(Command.of(texts.entrySet().stream()
                        .filter(sheet -> QuotaSheet.decode(sheet.getValue()).isExpired(nowMillis))
                        .map(sheet -> Change.put(set, sheet.getKey(), ""))
                        .toList())));
    }

    /** Adds the sheets of one partition to the tables, once. Pure. */
    static Command move(String set, Map<String, String> texts, long nowMillis) {
        List<Change> changes = new ArrayList<>();
        Map<Long, Map<Long, Long>> byEnd = new TreeMap<>();
        texts.forEach((node, text) -> {
            changes.add(Change.put(set, node, ""));
            changes.add(Change.put(counted(set), node, text));
            QuotaSheet.decode(text).rows().forEach((id, row) -> {
                if (!row.isExpired(nowMillis)) {
                    byEnd.computeIfAbsent(row.endMillis(), _ -> new TreeMap<>()).merge(id, row.claimed(), Long::sum);
                }
            });
        });
        List<Rows> counts = new ArrayList<>();
        byEnd.forEach((end, sums) -> counts.add(Rows.add(
                QuotaRows.table(end),
                sums.entrySet().stream()
                        .filter(sum -> sum.getValue() > 0)
                        .map(sum -> new Row(QuotaRows.key(sum.getKey()), Row.counts(sum.getValue())))
                        .toList(),
                1,
                1)));
        return new Command(Command.of(set, texts).changes(), changes, counts);
    }
}
