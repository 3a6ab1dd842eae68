package io.weir.node.backup;

import io.weir.node.admin.AcceptedNames;
import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.node.secrets.Sealer;
import io.weir.protocol.admin.RestoreReport;
import io.weir.protocol.admin.UsageReport.Crash;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads and restores the entries of the replicated log, by set and id, and its tables. Thread-safe. A restore blocks. */
public interface BackupService {
    /** All that was acknowledged before this call. The caller closes it. */
    CompletionStage<State> fix();

    /** The text of the cluster secret, unless the operator has provided it and so has a copy. */
    Optional<String> generatedSecret();

    RestoreReport.Rows restore(TablePage page, AcceptedNames accepted, boolean dryRun);

    /** A restore goes on, so no scheduled backup may begin for a while. */
    void pauseSchedules();

    /** @param approved the plan of a dry run, which must still hold */
    RestoreReport restore(
            Backup backup, AdminCaller caller, AcceptedNames accepted, boolean dryRun, Optional<String> approved);

    /** What belongs in a backup, at one index of the log. */
    interface State extends AutoCloseable {
        long index();

        Map<String, Map<String, String>> sets();

        List<String> tables();

        /** Blocks, and throws if it meets damage. */
        TablePage page(String table, byte[] from);

        /** Of a bundled file. Blocks, and throws if it is missing. */
        byte[] content(String sha256, int size);

        /** May be repeated. */
        @Override
        void close();
    }

    /** @param secret has encrypted the vault's records; unavailable unless the backup has it */
    record Backup(
            String created,
            long revision,
            Map<String, Map<String, String>> sets,
            List<String> tables,
            List<Crash> crashes,
            Sealer secret) {
        @Override
        public String toString() {
            return "the backup of " + created;
        }
    }
}
