package io.weir.node.billing;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.BackupRules;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.usage.PlanCounts;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/** The bills in a backup. A restore keeps the months that were closed since, and the higher of two counts. */
final class SavedBills implements BackupRules {
    /** Whether the table belongs to one month, and expires. */
    static boolean isMonthly(String table) {
        return PlanCounts.isTable(table) || table.startsWith(Change.UNFOLLOWED + PlanChanges.CONTACTS + '@');
    }

    @Override
    public Optional<Handling> handling(String table) {
        if (table.equals(Ledger.TABLE) || isMonthly(table)) {
            return Optional.of(Handling.ADDED);
        }
        return table.equals(PlanChanges.CONFIGURED) ? Optional.of(Handling.LEFT_OUT) : Optional.empty();
    }

    @Override
    public int pageRows() {
        return 1_000;
    }

    @Override
    public boolean isTransient(String set) {
        return set.equals(ClusterBills.SIGNAL);
    }

    @Override
    public boolean isIntact(String table, Row row) {
        if (PlanCounts.isTable(table)) {
            return Ledger.text(row).indexOf('\0') > 0;
        }
        Optional<Class<?>> type = table.equals(Ledger.TABLE) ? Ledger.typeOf(row) : Optional.of(Customer.class);
        try {
            return type.map(known -> Ledger.parse(row, known)).isPresent();
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    @Override
    public Optional<Command> restore(String table, List<Row> saved, long nowMillis) {
        boolean opensMonths = table.equals(Ledger.TABLE) && saved.stream().anyMatch(Ledger::hasPrices);
        Rows rows = PlanCounts.isTable(table) ? PlanCounts.highest(table, saved) : Rows.of(table, Rows.Op.PUT, saved);
        return Optional.of(
                new Command(List.of(), opensMonths ? List.of(ClusterBills.reminder()) : List.of(), List.of(rows)));
    }

    @Override
    public List<Rows> alongWith(String table, List<Row> replaced, GatewayConfig config, Instant now) {
        PlanCounts.Additions marks = new PlanCounts.Additions();
        if (table.equals(StoredConsumers.TABLE) && Plan.areBilled(config.plans())) {
            replaced.stream()
                    .filter(row -> StoredConsumers.isConsumer(row.key()))
                    .flatMap(row -> StoredConsumers.read(row.value()).stream())
                    .map(Customer::of)
                    .filter(customer -> !customer.plan().isEmpty())
                    .forEach(customer ->
                            marks.enter(LocalDate.ofInstant(now, ZoneOffset.UTC), customer.key(), Charges.RESTORED));
        }
        return marks.rows();
    }
}
