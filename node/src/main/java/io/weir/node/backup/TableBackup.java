package io.weir.node.backup;

import static io.weir.node.support.Waits.await;
import static io.weir.node.support.Waits.runOn;

import io.weir.config.model.GatewayConfig;
import io.weir.node.admin.AdminException;
import io.weir.node.audit.AuditRows;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.consumers.WithdrawnRows;
import io.weir.node.feature.BackupRules;
import io.weir.node.log.Command;
import io.weir.node.log.LogClient;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.log.Table;
import io.weir.node.policystate.PolicyTables;
import io.weir.node.quotas.QuotaRows;
import io.weir.node.support.Waits;
import io.weir.node.usage.DailyUsage;
import io.weir.protocol.admin.RestoreReport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Restores the tables of the log, one page at a time. Thread-safe. Blocks. */
final class TableBackup {
    private final ClusterLog log;
    private final Supplier<GatewayConfig> config;
    private final Executor blocking;

    TableBackup(ClusterLog log, Supplier<GatewayConfig> config, Executor blocking) {
        this.config = config;
        this.log = log;
        this.blocking = blocking;
    }

    /** Writes only differences. Usage keeps the higher counts, and events and the state of policies lose nothing. */
    RestoreReport.Rows restore(TablePage page, Supplier<WithdrawnRows> withdrawn, boolean dryRun) {
        if (Table.expiry(page.table()) < log.clock().instant().getEpochSecond()) {
            return RestoreReport.Rows.NONE;
        }
        if (DailyUsage.isTable(page.table())) {
            Rows highest = DailyUsage.highest(page.table(), Row.unpack(page.packed()));
            if (!dryRun) {
                write(Command.of(highest));
            }
            return RestoreReport.Rows.NONE;
        }
        if (PolicyTables.isTable(page.table())
                || BackupRules.of(page.table(), BackupRules.Handling.ADDED).isPresent()
                || page.table().equals(AuditRows.TABLE)) {
            if (!dryRun) {
                add(page.table(), Row.unpack(page.packed()));
            }
            return RestoreReport.Rows.NONE;
        }
        return replace(page, withdrawn, dryRun);
    }

    private void add(String table, List<Row> rows) {
        List<byte[]> compared = PolicyTables.compared(table, rows);
        List<Row> live =
                compared.isEmpty() ? List.of() : await(log.get(table, compared)).rows();
        runOn(blocking, () -> additions(table, rows, live)).stream()
                .map(this::propose)
                .toList()
                .forEach(Waits::await);
    }

    private List<Command> additions(String table, List<Row> rows, List<Row> live) {
        Optional<BackupRules> ofModule = BackupRules.of(table, BackupRules.Handling.ADDED);
        if (ofModule.isPresent()) {
            return ofModule.get().restore(table, rows, log.clock().millis()).stream()
                    .toList();
        }
        return table.equals(AuditRows.TABLE)
                ? AuditRows.restore(rows)
                : PolicyTables.restore(table, rows, live, log.clock().millis());
    }

    /** The table may have many more rows in the range than the backup. */
    private RestoreReport.Rows replace(TablePage page, Supplier<WithdrawnRows> withdrawn, boolean dryRun) {
        RestoreReport.Rows sum = RestoreReport.Rows.NONE;
        for (byte[] from = page.from(); ; ) {
            TablePage live =
                    TablePage.of(page.table(), from, await(log.scan(page.table(), from, TablePage.size(page.table()))));
            boolean more = live.until().length > 0 && page.isBeforeEnd(live.until());
            byte[] end = more ? live.until() : page.until();
            TablePage.Difference difference = runOn(
                    blocking,
                    () -> page.within(live.from(), end)
                            .compare(Row.unpack(live.within(live.from(), end).packed()), withdrawn.get()));
            sum = sum.plus(difference.effects());
            if (!dryRun && !difference.puts().isEmpty()) {
                write(new Command(
                                List.of(),
                                QuotaRows.isTable(page.table()) ? List.of(QuotaRows.reset()) : List.of(),
                                List.of(Rows.of(page.table(), Rows.Op.PUT, difference.puts())))
                        .plus(alongWith(page.table(), difference.puts())));
            }
            if (!more) {
                return sum;
            }
            from = end;
        }
    }

    private List<Rows> alongWith(String table, List<Row> replaced) {
        return BackupRules.ALL.stream()
                .flatMap(rules -> rules
                        .alongWith(table, replaced, config.get(), log.clock().instant())
                        .stream())
                .toList();
    }

    /** Waits for all nodes, so that none falls behind. */
    private void write(Command command) {
        await(log.report(await(propose(command)).orElseThrow().position()));
    }

    private CompletionStage<Optional<LogClient.Written>> propose(Command command) {
        return log.writeRows(command, ClusterBackup.WRITE_TIMEOUT).exceptionally(_ -> {
            throw AdminException.notStored(ClusterBackup.REPEAT);
        });
    }
}
