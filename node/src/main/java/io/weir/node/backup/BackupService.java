package io.weir.node.backup;

import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.protocol.admin.RestoreReport;
import io.weir.protocol.admin.UsageReport.Crash;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads and restores the entries of the replicated log, by set and id, and its tables. Thread-safe, never blocks. */
public interface BackupService {
    CompletionStage<List<String>> tableNames();

    CompletionStage<TablePage> read(String table, byte[] from);

    CompletionStage<RestoreReport.Rows> restore(TablePage page, boolean dryRun);

    /** The entries that belong in a backup. */
    CompletionStage<Map<String, Map<String, String>>> read();

    /** @param approved the plan of a dry run, which must still hold */
    CompletionStage<RestoreReport> restore(
            Backup backup, AdminCaller caller, boolean dryRun, Optional<String> approved);

    record Backup(
            String created,
            long revision,
            Map<String, Map<String, String>> sets,
            List<String> tables,
            List<Crash> crashes) {
        @Override
        public String toString() {
            return "the backup of " + created;
        }
    }
}
