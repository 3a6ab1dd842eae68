package io.weir.node.events;

import io.weir.config.model.Webhook;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.log.Table;
import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * Adds events to the command that causes them, so that both are stored or neither. {@link EventFeed} takes them from there. Only the
 * types that a receiver takes are stored. Thread-safe.
 */
public final class Outbox {
    /** Part of the stored format. {@link SavedEvents} names the tables with this start that are in a backup. */
    static final String PREFIX = Change.UNFOLLOWED + "event-";

    static final String TABLE = PREFIX + "outbox";

    /** Its one entry changes with each command that gives the feed work. */
    static final String SIGNAL = "events";

    private static final List<String> CHANGES = Webhook.TYPES.stream()
            .filter(type -> type.matches("(consumer|key)\\..*"))
            .toList();

    private final Supplier<List<Webhook>> receivers;
    private final LongSupplier position;
    private final InstantSource clock;
    private final AtomicLong made = new AtomicLong();
    private final UUID run = UUID.randomUUID();

    /** @param position of this node in the log. It orders the events of nodes whose clocks differ */
    Outbox(Supplier<List<Webhook>> receivers, LongSupplier position, InstantSource clock) {
        this.receivers = receivers;
        this.position = position;
        this.clock = clock;
    }

    boolean takes(String type) {
        List<Webhook> all = receivers.get();
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).takes(type)) {
                return true;
            }
        }
        return false;
    }

    boolean takesChanges() {
        return CHANGES.stream().anyMatch(this::takes);
    }

    /** @param wakes the feed has work even without an event */
    Command with(Command command, List<Event> events, boolean wakes) {
        List<Row> rows = events.stream()
                .filter(event -> takes(event.type()))
                .map(this::row)
                .toList();
        if (rows.isEmpty() && !wakes) {
            return command;
        }
        return new Command(
                command.conditions(),
                Stream.concat(command.changes().stream(), Stream.of(Change.put(SIGNAL, "signal", nextId().toString())))
                        .toList(),
                Stream.concat(command.rows().stream(), Stream.of(Rows.of(TABLE, Rows.Op.PUT, rows)))
                        .toList());
    }

    /** Without the lock and the reads of a secure generator, because event loops make events too. */
    private UUID nextId() {
        return new UUID(run.getMostSignificantBits(), run.getLeastSignificantBits() + made.incrementAndGet());
    }

    private Row row(Event event) {
        UUID id = nextId();
        Instant now = clock.instant();
        ObjectNode json = Event.object()
                .put("id", "evt_" + id.toString().replace("-", ""))
                .put("type", event.type())
                .put("timestamp", now.truncatedTo(ChronoUnit.MILLIS).toString())
                .set("data", event.data());
        ByteBuffer key = ByteBuffer.allocate(4 * Long.BYTES)
                .putLong(position.getAsLong())
                .putLong(now.toEpochMilli())
                .putLong(made.incrementAndGet())
                .putLong(id.getMostSignificantBits());
        return new Row(key.array(), Event.bytes(json));
    }

    /** A command that holds only the first time. Its mark is kept for a day or two after {@code until}. */
    Command once(String mark, Instant until, Event event) {
        long day = Math.min(until.getEpochSecond() / 86_400, 2_900_000);
        String table = Table.expiring("event-marks", (day + 2) * 86_400);
        byte[] key = Arrays.copyOf(Sha256.digest().digest(mark.getBytes(StandardCharsets.UTF_8)), 16);
        return with(
                Command.of(
                        Rows.of(table, Rows.Op.EXPECT, List.of(new Row(key, Row.NONE))),
                        Rows.of(table, Rows.Op.PUT, List.of(new Row(key, new byte[] {1})))),
                List.of(event),
                false);
    }
}
