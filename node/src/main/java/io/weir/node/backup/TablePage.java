package io.weir.node.backup;

import io.weir.config.parse.ConsumerJson;
import io.weir.node.audit.AuditRows;
import io.weir.node.consumers.PortalRows;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.consumers.WithdrawnRows;
import io.weir.node.feature.BackupRules;
import io.weir.node.log.Change;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.policystate.ExpiringValues;
import io.weir.node.policystate.PolicyTables;
import io.weir.node.quotas.QuotaRows;
import io.weir.node.usage.DailyUsage;
import io.weir.protocol.admin.RestoreReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rows of one table from a key up to another. The pages of a backup cover all keys, so a restore also finds the rows to remove. The
 * field names are stored in backup files.
 *
 * @param until the first key of the next page; empty for the last one
 * @param packed by {@link Row#pack}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record TablePage(String table, byte[] from, byte[] until, byte[] packed) {
    public TablePage {
        Objects.requireNonNull(table);
        Objects.requireNonNull(from);
        Objects.requireNonNull(until);
        Objects.requireNonNull(packed);
    }

    /** Values of policies have several KiB, and rows of consumers are larger than those of counts. */
    static int size(String table) {
        if (table.equals(ExpiringValues.TABLE)) {
            return 200;
        }
        return BackupRules.of(table, BackupRules.Handling.ADDED)
                .map(BackupRules::pageRows)
                .orElse(table.startsWith(Change.UNFOLLOWED) ? 10_000 : 2_000);
    }

    static TablePage of(String table, byte[] from, List<Row> rows) {
        byte[] until = rows.size() < size(table) ? Row.NONE : rows.getLast().nextKey();
        return new TablePage(table, from, until, Row.pack(PolicyTables.saved(table, rows)));
    }

    boolean intact() {
        Optional<BackupRules> added = BackupRules.of(table, BackupRules.Handling.ADDED);
        try {
            return (table.equals(StoredConsumers.TABLE)
                            || QuotaRows.isTable(table)
                            || DailyUsage.isTable(table)
                            || BackupRules.of(table, BackupRules.Handling.REPLACED)
                                    .isPresent()
                            || table.equals(AuditRows.TABLE)
                            || added.isPresent()
                            || PolicyTables.isTable(table))
                    && Rows.isName(table)
                    && Row.unpack(packed).stream()
                            .allMatch(row -> row.key().length > 0
                                    && row.key().length <= Row.MAX_KEY_BYTES
                                    && Arrays.compareUnsigned(from, row.key()) <= 0
                                    && isBeforeEnd(row.key())
                                    && added.map(rules -> rules.isIntact(table, row))
                                            .orElse(true)
                                    && PolicyTables.isIntact(table, row));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    boolean isBeforeEnd(byte[] key) {
        return until.length == 0 || Arrays.compareUnsigned(key, until) < 0;
    }

    /** @param puts make the live rows those of the page */
    record Difference(List<Row> puts, RestoreReport.Rows effects) {}

    /** @param live the rows that the table has now in the range of this page */
    Difference compare(List<Row> live, WithdrawnRows withdrawn) {
        NavigableMap<byte[], byte[]> now = new TreeMap<>(Arrays::compareUnsigned);
        live.forEach(row -> now.put(row.key(), row.value()));
        NavigableMap<byte[], byte[]> wanted = new TreeMap<>(Arrays::compareUnsigned);
        live.forEach(row -> wanted.put(row.key(), Row.NONE));
        Row.unpack(packed).forEach(row -> wanted.put(row.key(), row.value()));
        List<Row> puts = new ArrayList<>();
        RestoreReport.Rows effects = RestoreReport.Rows.NONE;
        for (Map.Entry<byte[], byte[]> row : wanted.entrySet()) {
            byte[] before = now.getOrDefault(row.getKey(), Row.NONE);
            if (Arrays.equals(before, row.getValue())) {
                continue;
            }
            byte[] after = table.equals(StoredConsumers.TABLE)
                    ? withdrawn.restored(row.getKey(), before, row.getValue())
                    : row.getValue();
            if (!Arrays.equals(after, row.getValue()) && StoredConsumers.isConsumer(row.getKey())) {
                List<String> name = List.of(ConsumerJson.read(after).name());
                effects = effects.plus(new RestoreReport.Rows(0, 0, 0, 0, 0, 0, 0, List.of(), 1, name));
            }
            if (!Arrays.equals(before, after)) {
                puts.add(new Row(row.getKey(), after));
                effects = effects.plus(effect(row.getKey(), before, after));
            }
        }
        return new Difference(puts, effects);
    }

    private RestoreReport.Rows effect(byte[] key, byte[] before, byte[] after) {
        if (QuotaRows.isTable(table)) {
            long excess = Row.count(before) - Row.count(after);
            return new RestoreReport.Rows(
                    0, 0, 0, excess > 0 ? 1 : 0, Math.max(0, excess), excess < 0 ? 1 : 0, 0, List.of(), 0, List.of());
        }
        if (!table.equals(StoredConsumers.TABLE)) {
            return RestoreReport.Rows.NONE;
        }
        if (!StoredConsumers.isConsumer(key)) {
            // An earlier team can have members, owners and invitations that were removed since.
            return PortalRows.ownerOfTeam(key)
                    .filter(_ -> before.length > 0)
                    .map(name ->
                            new RestoreReport.Rows(0, 0, 0, 0, 0, 0, 1, List.of(name + " (its team)"), 0, List.of()))
                    .orElse(RestoreReport.Rows.NONE);
        }
        int added = before.length == 0 ? 1 : 0;
        int deleted = after.length == 0 ? 1 : 0;
        List<String> regaining =
                StoredConsumers.gainingAccess(before, after).stream().toList();
        return new RestoreReport.Rows(
                added, 1 - added - deleted, deleted, 0, 0, 0, regaining.size(), regaining, 0, List.of());
    }

    /** The part of this page from one key up to another. */
    TablePage within(byte[] first, byte[] end) {
        TablePage range = new TablePage(table, first, end, Row.NONE);
        List<Row> rows = Row.unpack(packed).stream()
                .filter(row -> Arrays.compareUnsigned(first, row.key()) <= 0 && range.isBeforeEnd(row.key()))
                .toList();
        return new TablePage(table, first, end, Row.pack(rows));
    }
}
