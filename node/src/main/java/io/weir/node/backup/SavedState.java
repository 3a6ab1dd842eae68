package io.weir.node.backup;

import io.weir.node.audit.AuditRows;
import io.weir.node.bundle.ContentRows;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.BackupRules;
import io.weir.node.log.Change;
import io.weir.node.log.FixedState;
import io.weir.node.log.Row;
import io.weir.node.policystate.BoundedRecords;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a backup has of the log at one index. */
record SavedState(FixedState fixed, Map<String, Map<String, String>> sets, List<String> tables)
        implements BackupService.State {
    /** Takes over the state, and closes it after a failure. Blocks. */
    static SavedState of(FixedState fixed) {
        try {
            return new SavedState(fixed, sets(fixed), tables(fixed));
        } catch (RuntimeException e) {
            fixed.close();
            throw e;
        }
    }

    private static Map<String, Map<String, String>> sets(FixedState fixed) {
        Map<String, Map<String, String>> sets = new TreeMap<>();
        for (Change entry : fixed.entries()) {
            if (!entry.text().isEmpty() && RestorePlan.isSaved(entry.set(), entry.id())) {
                sets.computeIfAbsent(entry.set(), _ -> new TreeMap<>()).put(entry.id(), entry.text());
            }
        }
        return AuditRows.addTo(sets, fixed.table(AuditRows.TABLE));
    }

    /** The table of consumers is always among them, so that a restore deletes those that came later. */
    private static List<String> tables(FixedState fixed) {
        return Stream.concat(Stream.of(StoredConsumers.TABLE), fixed.tableNames().stream())
                .filter(name -> !name.equals(AuditRows.TABLE)
                        && !name.equals(ContentRows.TABLE)
                        && BackupRules.of(name, BackupRules.Handling.LEFT_OUT).isEmpty())
                .distinct()
                .toList();
    }

    @Override
    public long index() {
        return fixed.index();
    }

    @Override
    public TablePage page(String table, byte[] from) {
        if (table.equals(BoundedRecords.TABLE)) {
            BoundedRecords.Page page = BoundedRecords.export(fixed.table(table), from);
            return new TablePage(table, from, page.next(), Row.pack(page.rows()));
        }
        return TablePage.of(table, from, fixed.table(table).scan(from, TablePage.size(table)));
    }

    @Override
    public byte[] content(String sha256, int size) {
        return ContentRows.read(fixed.table(ContentRows.TABLE), sha256, size)
                .orElseThrow(
                        () -> new IllegalStateException("the content " + sha256 + " of a bundled file is missing"));
    }

    @Override
    public void close() {
        fixed.close();
    }
}
