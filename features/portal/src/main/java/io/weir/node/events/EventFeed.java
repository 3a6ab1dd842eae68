package io.weir.node.events;

import io.weir.config.model.Webhook;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.protocol.admin.EventsReport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * Moves events from the {@link Outbox} into one sequence, and into the queue of each receiver. Each step is one conditional command,
 * so two nodes that take it at once do no harm.
 */
final class EventFeed {
    static final Duration KEPT = Duration.ofDays(7);

    /** Part of the stored format: each event by its cursor. */
    static final String TABLE = Outbox.PREFIX + "feed";

    /** The row with the last cursor and the last one that was deleted. It comes before all events. */
    private static final byte[] HEAD = {0};

    private static final int BATCH = 1_000;

    private final BlockingLog log;

    /** No event before this cursor is known to be kept. */
    private long firstKept;

    EventFeed(BlockingLog log) {
        this.log = log;
    }

    static byte[] key(long cursor) {
        return ByteBuffer.allocate(1 + Long.BYTES).put((byte) 1).putLong(cursor).array();
    }

    private static long cursor(Row row) {
        return ByteBuffer.wrap(row.key()).getLong(1);
    }

    static boolean isEvent(Row row) {
        return row.key().length == key(0).length;
    }

    static boolean isKept(Row row, long nowMillis) {
        return isEvent(row) && cursor(row) / 1000 >= nowMillis - KEPT.toMillis();
    }

    /** Returns whether there is more to move. Blocks. */
    boolean advance(List<Webhook> receivers, Instant now) {
        // First, so that the condition on it covers what is read next.
        Row head = new Row(HEAD, log.get(TABLE, HEAD));
        List<Row> taken = log.scan(Outbox.TABLE, new byte[1], BATCH);
        if (taken.isEmpty()) {
            return false;
        }
        long[] cursors = Row.columns(head.value(), 2);
        List<Row> feed = new ArrayList<>();
        // Cursors follow the clock, so that they also rise in a cluster that was formed anew.
        long oldest = now.minus(KEPT).toEpochMilli() * 1000;
        for (Row old : oldest > firstKept ? log.scan(TABLE, key(cursors[1]), 2 * taken.size()) : List.<Row>of()) {
            firstKept = cursor(old);
            if (firstKept >= oldest) {
                break;
            }
            feed.add(new Row(old.key(), Row.NONE));
            cursors[1] = firstKept;
        }
        Map<String, List<Row>> deliveries = new HashMap<>();
        for (Row row : taken) {
            long cursor = Math.max(cursors[0] + 1, now.toEpochMilli() * 1000);
            cursors[0] = cursor;
            ObjectNode event = Event.parse(row.value()).put("cursor", Long.toString(cursor));
            feed.add(new Row(key(cursor), Event.bytes(event)));
            receivers.stream()
                    .filter(receiver -> receiver.url().isPresent()
                            && receiver.takes(event.path("type").asString("")))
                    .forEach(receiver -> deliveries
                            .computeIfAbsent(receiver.name(), _ -> new ArrayList<>())
                            .add(new Delivery(0, cursor, 0, "", event).row()));
        }
        feed.add(new Row(HEAD, Row.counts(cursors)));
        List<Rows> parts = new ArrayList<>(List.of(
                Rows.of(TABLE, Rows.Op.EXPECT, List.of(head)),
                Rows.of(
                        Outbox.TABLE,
                        Rows.Op.PUT,
                        taken.stream().map(row -> new Row(row.key(), Row.NONE)).toList()),
                Rows.of(TABLE, Rows.Op.PUT, feed)));
        deliveries.forEach((receiver, rows) -> parts.add(Rows.of(Delivery.table(receiver), Rows.Op.PUT, rows)));
        return !log.write(new Command(List.of(), List.of(), parts)) || taken.size() == BATCH;
    }

    /** @param after 0 for the oldest that are kept */
    CompletionStage<EventsReport> page(long after, int limit) {
        return log.log()
                .scan(TABLE, key(after + 1), limit)
                .thenCompose(rows -> log.log()
                        .get(TABLE, List.of(HEAD))
                        .thenApply(head -> new EventsReport(
                                rows.stream()
                                        .<Object>map(row -> Event.parse(row.value()))
                                        .toList(),
                                Long.toString(rows.isEmpty() ? after : cursor(rows.getLast())),
                                after > 0
                                        && after
                                                < Row.columns(
                                                        head.rows().getFirst().value(), 2)[1])));
    }

    /** @param before 0 for the newest of all */
    CompletionStage<EventsReport> newest(long before, int limit) {
        return last(0, 0, before == 0 ? Long.MAX_VALUE : before, limit)
                .thenApply(rows -> new EventsReport(
                        rows.stream()
                                .<Object>map(row -> Event.parse(row.value()))
                                .toList(),
                        Long.toString(rows.isEmpty() ? before : cursor(rows.getLast())),
                        false));
    }

    /**
     * The last events from {@code low} to before {@code high}, the newest first. Tables are only read forwards, so this halves the range
     * until the part from {@code probe} on is short enough: at most 64 small reads for any number of events.
     */
    private CompletionStage<List<Row>> last(long low, long probe, long high, int count) {
        return log.log().scan(TABLE, key(probe), count + 1).thenCompose(read -> {
            List<Row> rows = new ArrayList<>(read);
            rows.removeIf(row -> cursor(row) >= high);
            if (rows.size() > count) {
                long from = cursor(rows.get(1));
                return last(from, (from + high) >>> 1, high, count);
            }
            Collections.reverse(rows);
            return rows.size() == count || probe == low
                    ? CompletableFuture.completedStage(rows)
                    : last(low, (low + probe) >>> 1, probe, count - rows.size())
                            .thenApply(older ->
                                    Stream.concat(rows.stream(), older.stream()).toList());
        });
    }
}
