package io.weir.node.backup;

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
import io.weir.node.usage.DailyUsage;
import io.weir.protocol.admin.RestoreReport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Restores the tables of the log, one page at a time. Thread-safe, never blocks. */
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
    CompletionStage<RestoreReport.Rows> restore(TablePage page, Supplier<WithdrawnRows> withdrawn, boolean dryRun) {
        if (Table.expiry(page.table()) < log.clock().instant().getEpochSecond()) {
            return CompletableFuture.completedFuture(RestoreReport.Rows.NONE);
        }
        if (DailyUsage.isTable(page.table())) {
            Rows highest = DailyUsage.highest(page.table(), Row.unpack(page.packed()));
            return (dryRun ? CompletableFuture.completedFuture(null) : write(Command.of(highest)))
                    .thenApply(done -> RestoreReport.Rows.NONE);
        }
        if (PolicyTables.isTable(page.table())
                || BackupRules.of(page.table(), BackupRules.Handling.ADDED).isPresent()
                || page.table().equals(AuditRows.TABLE)) {
            return (dryRun ? CompletableFuture.completedFuture(null) : add(page.table(), Row.unpack(page.packed())))
                    .thenApply(done -> RestoreReport.Rows.NONE);
        }
        return replace(page, page.from(), withdrawn, dryRun, RestoreReport.Rows.NONE);
    }

    private CompletionStage<?> add(String table, List<Row> rows) {
        List<byte[]> compared = PolicyTables.compared(table, rows);
        CompletionStage<List<Row>> present = compared.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : log.get(table, compared).thenApply(LogClient.Selection::rows);
        return present.thenComposeAsync(
                live -> CompletableFuture.allOf(additions(table, rows, live).stream()
                        .map(command -> propose(command).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)),
                blocking);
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

    private CompletionStage<RestoreReport.Rows> replace(
            TablePage page, byte[] from, Supplier<WithdrawnRows> withdrawn, boolean dryRun, RestoreReport.Rows before) {
        return log.scan(page.table(), from, TablePage.size(page.table()))
                .thenComposeAsync(
                        live -> replace(page, TablePage.of(page.table(), from, live), withdrawn, dryRun, before),
                        blocking);
    }

    /** The table may have many more rows in the range than the backup. */
    private CompletionStage<RestoreReport.Rows> replace(
            TablePage page,
            TablePage live,
            Supplier<WithdrawnRows> withdrawn,
            boolean dryRun,
            RestoreReport.Rows before) {
        boolean more = live.until().length > 0 && page.isBeforeEnd(live.until());
        byte[] end = more ? live.until() : page.until();
        TablePage.Difference difference = page.within(live.from(), end)
                .compare(Row.unpack(live.within(live.from(), end).packed()), withdrawn.get());
        RestoreReport.Rows sum = before.plus(difference.effects());
        CompletionStage<?> written = dryRun || difference.puts().isEmpty()
                ? CompletableFuture.completedFuture(null)
                : write(new Command(
                                List.of(),
                                QuotaRows.isTable(page.table()) ? List.of(QuotaRows.reset()) : List.of(),
                                List.of(Rows.of(page.table(), Rows.Op.PUT, difference.puts())))
                        .plus(alongWith(page.table(), difference.puts())));
        return written.thenCompose(
                done -> more ? replace(page, end, withdrawn, dryRun, sum) : CompletableFuture.completedFuture(sum));
    }

    private List<Rows> alongWith(String table, List<Row> replaced) {
        return BackupRules.ALL.stream()
                .flatMap(rules -> rules
                        .alongWith(table, replaced, config.get(), log.clock().instant())
                        .stream())
                .toList();
    }

    /** Waits for all nodes, so that none falls behind. */
    private CompletionStage<?> write(Command command) {
        return propose(command)
                .thenCompose(written -> log.report(written.orElseThrow().position()));
    }

    private CompletionStage<Optional<LogClient.Written>> propose(Command command) {
        return log.writeRows(command, ClusterBackup.WRITE_TIMEOUT).exceptionally(failure -> {
            throw AdminException.notStored(ClusterBackup.REPEAT);
        });
    }
}
