package io.weir.node.backup;

import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.protocol.admin.RestoreReport;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads and restores the entries of the replicated log, by set and id. Thread-safe, never blocks. */
public interface BackupService {
    /** Whether a member runs release 0.3.0, so that there is no log yet. */
    boolean hasPredecessor();

    /** The entries that belong in a backup. */
    CompletionStage<Map<String, Map<String, String>>> read();

    /** @param approved the plan of a dry run, which must still hold */
    CompletionStage<RestoreReport> restore(
            Backup backup, AdminCaller caller, boolean dryRun, Optional<String> approved);

    record Backup(String created, long revision, Map<String, Map<String, String>> sets) {
        @Override
        public String toString() {
            return "the backup of " + created;
        }
    }
}
