package io.weir.node.events;

import io.weir.node.feature.BackupRules;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The events in a backup: those of the list, and those that wait for it or for a receiver. A restore only adds them. */
final class SavedEvents implements BackupRules {
    @Override
    public Optional<Handling> handling(String table) {
        if (table.equals(Outbox.TABLE) || table.equals(EventFeed.TABLE) || table.startsWith(Delivery.TABLES)) {
            return Optional.of(Handling.ADDED);
        }
        if (table.startsWith(Outbox.PREFIX)) {
            return Optional.of(Handling.LEFT_OUT);
        }
        return table.equals(ConsumerWatch.EXPIRIES) ? Optional.of(Handling.REPLACED) : Optional.empty();
    }

    @Override
    public boolean isTransient(String set) {
        return set.equals(Outbox.SIGNAL);
    }

    @Override
    public boolean isIntact(String table, Row row) {
        try {
            return table.equals(EventFeed.TABLE) && !EventFeed.isEvent(row)
                    || (table.startsWith(Delivery.TABLES) ? Delivery.of(row).event() : Event.parse(row.value()))
                            .has("id");
        } catch (BufferUnderflowException | UncheckedIOException | ClassCastException _) {
            return false;
        }
    }

    /** Leaves out those that have expired. */
    @Override
    public Optional<Command> restore(String table, List<Row> saved, long nowMillis) {
        List<Row> rows = saved;
        if (table.equals(EventFeed.TABLE)) {
            rows = saved.stream()
                    .filter(row -> EventFeed.isKept(row, nowMillis))
                    .toList();
        } else if (table.startsWith(Delivery.TABLES)) {
            rows = saved.stream()
                    .map(Delivery::of)
                    .filter(delivery -> !delivery.isOlderThan(EventFeed.KEPT, nowMillis))
                    .map(delivery -> delivery.restored().row())
                    .toList();
        }
        return rows.isEmpty()
                ? Optional.empty()
                : Optional.of(new Command(
                        List.of(),
                        List.of(Change.put(
                                Outbox.SIGNAL, "signal", UUID.randomUUID().toString())),
                        List.of(Rows.of(table, Rows.Op.PUT, rows))));
    }
}
