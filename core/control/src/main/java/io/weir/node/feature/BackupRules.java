package io.weir.node.feature;

import io.weir.config.model.GatewayConfig;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** How backups treat the tables and sets that a module keeps in the log. Pure, since a backup is verified without a cluster. */
public interface BackupRules {
    enum Handling {
        /** A restore makes the table that of the backup. */
        REPLACED,
        /** A restore only adds rows, by {@link #restore}. */
        ADDED,
        LEFT_OUT
    }

    /** Those of all modules. */
    List<BackupRules> ALL = NodeModule.all().stream()
            .flatMap(module -> module.backupRules().stream())
            .toList();

    /** Those of the module that has the table, if they handle it in this way. */
    static Optional<BackupRules> of(String table, Handling handling) {
        return ALL.stream()
                .filter(rules -> rules.handling(table).equals(Optional.of(handling)))
                .findFirst();
    }

    /** Empty for the tables of other modules. */
    Optional<Handling> handling(String table);

    /** For a table that is {@link Handling#ADDED}. */
    boolean isIntact(String table, Row row);

    /** For a table that is {@link Handling#ADDED}. Empty if there is nothing to add. */
    Optional<Command> restore(String table, List<Row> saved, long nowMillis);

    /** The rows in one page of a table that is {@link Handling#ADDED}. The default suits rows of several KiB. */
    default int pageRows() {
        return 200;
    }

    /** Whether a backup leaves this set out. */
    boolean isTransient(String set);

    /** What is written in one command with the rows that a restore replaces in any table. */
    default List<Rows> alongWith(String table, List<Row> replaced, GatewayConfig config, Instant now) {
        return List.of();
    }
}
