package io.weir.node.events;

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
public final class SavedEvents {
    private SavedEvents() {}

    public static boolean isTable(String table) {
        return table.equals(Outbox.TABLE) || table.equals(EventFeed.TABLE) || table.startsWith(Delivery.TABLES);
    }

    /** True for rows of other tables. */
    public static boolean isIntact(String table, Row row) {
        try {
            return !isTable(table)
                    || table.equals(EventFeed.TABLE) && !EventFeed.isEvent(row)
                    || (table.startsWith(Delivery.TABLES) ? Delivery.of(row).event() : Event.parse(row.value()))
                            .has("id");
        } catch (BufferUnderflowException | UncheckedIOException | ClassCastException e) {
            return false;
        }
    }

    /** Empty if all have expired. */
    public static Optional<Command> restore(String table, List<Row> saved, long nowMillis) {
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
