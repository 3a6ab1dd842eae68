package io.weir.node.backup;

import io.weir.node.limits.decide.QuotaSheet;
import io.weir.node.limits.decide.QuotaSheet.Row;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The counts of one partition of the quotas. Only a node writes its own sheet, so a restore is one further sheet with the difference
 * between the backup and the others. Pure.
 */
final class QuotaCounts {
    static final String SHEET = "restored";

    private QuotaCounts() {}

    /** @param lowered the number of counts that are set back, by {@code requests} in all */
    record Correction(String sheet, long lowered, long requests, long raised) {}

    /** One sheet with what all nodes have spent, without their reserves; empty if that is nothing. */
    static String sum(Map<String, String> sheets, Set<Long> running, long nowMillis) {
        return encode(rows(sheets, running, nowMillis));
    }

    static Correction correct(Map<String, String> live, Map<String, String> backup, Set<Long> running, long nowMillis) {
        Map<Long, Row> wanted = rows(backup, Set.of(), nowMillis);
        long lowered = 0;
        long requests = 0;
        Map<Long, Row> now = rows(live, running, nowMillis);
        long raised = wanted.entrySet().stream()
                .filter(row -> !now.containsKey(row.getKey())
                        || now.get(row.getKey()).used() < row.getValue().used())
                .count();
        for (Map.Entry<Long, Row> row : now.entrySet()) {
            Row saved = wanted.get(row.getKey());
            long excess = row.getValue().used() - (saved == null ? 0 : saved.used());
            if (excess > 0) {
                lowered++;
                requests += excess;
            }
        }
        Map<String, String> others = new HashMap<>(live);
        others.remove(SHEET);
        rows(others, running, nowMillis).forEach((id, row) -> add(wanted, id, -row.used(), row.endMillis()));
        return new Correction(encode(wanted), lowered, requests, raised);
    }

    private static Map<Long, Row> rows(Map<String, String> sheets, Set<Long> running, long nowMillis) {
        Map<Long, Row> sum = new HashMap<>();
        for (String text : sheets.values()) {
            QuotaSheet sheet = QuotaSheet.decode(text);
            sheet.rows().forEach((id, row) -> {
                if (!row.isExpired(nowMillis)) {
                    add(sum, id, sheet.spent(id, running), row.endMillis());
                }
            });
        }
        return sum;
    }

    private static void add(Map<Long, Row> rows, long id, long count, long endMillis) {
        rows.compute(id, (same, known) -> {
            long total = count + (known == null ? 0 : known.used());
            return total == 0 ? null : new Row(total, total, endMillis);
        });
    }

    private static String encode(Map<Long, Row> rows) {
        return rows.isEmpty() ? "" : new QuotaSheet(0, rows).encode();
    }
}
