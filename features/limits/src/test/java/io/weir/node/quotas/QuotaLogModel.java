package io.weir.node.quotas;

import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.quotas.decide.QuotaGrants;
import io.weir.node.quotas.decide.QuotaLedger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** What the replicated log does with the commands of quotas. */
final class QuotaLogModel {
    private static final int PAGES = 3;

    final Map<String, String> grants = new HashMap<>();

    /** For each key, its count from each index on. */
    final Map<Long, NavigableMap<Long, Long>> counts = new HashMap<>();

    /** The keys that each index has changed. */
    private final NavigableMap<Long, List<Long>> changed = new TreeMap<>();

    long index;
    long claims;
    long writes;

    long recallIndex;

    long counted() {
        return counts.values().stream()
                .mapToLong(history -> history.lastEntry().getValue())
                .sum();
    }

    long count(long id, long at) {
        Map.Entry<Long, Long> known =
                counts.getOrDefault(id, Collections.emptyNavigableMap()).floorEntry(at);
        return known == null ? 0 : known.getValue();
    }

    /** Sets a count, as a reset or a restore does. */
    void put(long id, long count) {
        counts.computeIfAbsent(id, _ -> new TreeMap<>()).put(++index, count);
        changed.put(index, List.of(id));
        grants.put(QuotaGrants.RESETS, "reset " + index);
    }

    /** The reply of the feed with this id, in a copy that has reached that index. The table has three pages. */
    QuotaLedger.Page poll(QuotaLedger.Poll poll, long feed, long at) {
        QuotaLedger.Cursor cursor = poll.cursor();
        boolean restarted = cursor.feed() != feed || cursor.changes() > at;
        Map<Long, Long> found = new HashMap<>();
        if (!restarted) {
            changed.subMap(cursor.changes(), false, at, true).values().stream()
                    .flatMap(List::stream)
                    .filter(id -> count(id, cursor.changes()) >> poll.shift() != count(id, at) >> poll.shift())
                    .forEach(id -> found.put(id, count(id, at)));
        }
        byte[] page = restarted ? new byte[1] : cursor.nextKey();
        if (page != null) {
            counts.keySet().stream()
                    .filter(id -> Math.floorMod(id, PAGES) == page[0] && count(id, at) >> poll.shift() > 0)
                    .forEach(id -> found.put(id, count(id, at)));
        }
        byte[] next = page == null || page[0] == PAGES - 1 ? null : new byte[] {(byte) (page[0] + 1)};
        return new QuotaLedger.Page(at, restarted, found, new QuotaLedger.Cursor(feed, at, next));
    }

    /** Runs the command as it is encoded. Returns the call with its result. */
    Runnable apply(QuotaLedger ledger, Command command) {
        index++;
        writes++;
        if (!command.conditions().stream()
                .allMatch(wanted -> grants.getOrDefault(wanted.id(), "").equals(wanted.text()))) {
            return ledger::onRejected;
        }
        command.changes().stream()
                .filter(change -> change.set().equals(QuotaRows.GRANTS))
                .forEach(change ->
                        grants.compute(change.id(), (_, _) -> change.text().isEmpty() ? null : change.text()));
        if (command.changes().stream().anyMatch(change -> !change.set().equals(QuotaRows.GRANTS))) {
            recallIndex = index;
        }
        List<Long> ids = new ArrayList<>();
        Set<Integer> refused = new HashSet<>();
        command.rows().stream()
                .flatMap(rows -> Row.unpack(rows.packed()).stream())
                .forEach(row -> {
                    long id = ByteBuffer.wrap(row.key()).getLong();
                    long[] claim = Row.columns(row.value(), 2);
                    claims += claim[1] == Long.MAX_VALUE ? 0 : 1;
                    if (count(id, index) + claim[0] <= claim[1]) {
                        counts.computeIfAbsent(id, _ -> new TreeMap<>()).put(index, count(id, index) + claim[0]);
                    } else {
                        refused.add(ids.size());
                    }
                    ids.add(id);
                });
        changed.put(index, ids);
        long at = index;
        return () -> ledger.onWritten(
                at, refused, ids.stream().map(id -> count(id, at)).toList());
    }
}
