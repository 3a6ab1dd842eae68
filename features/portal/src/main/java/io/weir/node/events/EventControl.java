package io.weir.node.events;

import io.weir.config.model.Webhook;
import io.weir.node.admin.AdminException;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.protocol.admin.EventsReport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads and changes the feed and the queues for operators, on any node. Thread-safe, never blocks. */
final class EventControl implements EventReports {
    private static final Duration LATE = Duration.ofMinutes(1);
    private static final int MAX_LISTED = 100;

    private final ClusterLog log;
    private final EventFeed feed;
    private final Outbox outbox;
    private final Supplier<List<Webhook>> configured;
    private final InstantSource clock;

    EventControl(
            ClusterLog log, EventFeed feed, Outbox outbox, Supplier<List<Webhook>> configured, InstantSource clock) {
        this.log = log;
        this.feed = feed;
        this.outbox = outbox;
        this.configured = configured;
        this.clock = clock;
    }

    @Override
    public CompletionStage<EventsReport> page(long after, int limit) {
        return feed.page(after, limit);
    }

    @Override
    public CompletionStage<EventsReport> newest(long before, int limit) {
        return feed.newest(before, limit);
    }

    private Stream<Webhook> receivers() {
        return configured.get().stream().filter(receiver -> receiver.url().isPresent());
    }

    private Webhook receiver(String name) {
        return receivers()
                .filter(receiver -> receiver.name().equals(name))
                .findFirst()
                .orElseThrow(() -> AdminException.unknown(
                        "name", "receiver", name, receivers().map(Webhook::name), "a webhook with a url"));
    }

    @Override
    public CompletionStage<EventsReport.Webhooks> webhooks() {
        List<CompletableFuture<EventsReport.Webhook>> all = receivers()
                .map(receiver -> state(receiver).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> new EventsReport.Webhooks(
                        all.stream().map(CompletableFuture::join).toList()));
    }

    private CompletionStage<EventsReport.Webhook> state(Webhook receiver) {
        return waiting(receiver)
                .thenCombine(
                        value(Hold.TABLE, Hold.key(receiver)),
                        (waiting, hold) -> state(receiver.name(), waiting, Hold.of(hold), clock.millis()));
    }

    private static EventsReport.Webhook state(String name, List<Delivery> waiting, Hold hold, long now) {
        if (hold.isForGood()) {
            return new EventsReport.Webhook(
                    name,
                    waiting.size(),
                    "it responded with status 410, and gets no events until it is resumed",
                    time(hold.sinceMillis()),
                    "disabled",
                    "");
        }
        Optional<Delivery> first = waiting.stream()
                .filter(delivery ->
                        delivery.attempts() > 0 || delivery.dueMillis() == 0 && delivery.isOlderThan(LATE, now))
                .findFirst();
        boolean paused = hold.untilMillis() > now;
        return new EventsReport.Webhook(
                name,
                waiting.size(),
                first.map(delivery ->
                                delivery.attempts() > 0 ? delivery.problem() : "events come faster than it takes them")
                        .orElse(""),
                first.map(delivery -> delivery.event().path("timestamp").asString(""))
                        .orElse(""),
                paused ? "paused" : "active",
                paused ? time(hold.untilMillis()) : "");
    }

    /** Those that have failed come first, unlike in the table. */
    private CompletionStage<List<Delivery>> waiting(Webhook receiver) {
        String table = Delivery.table(receiver.name());
        return log.scan(table, Delivery.FIRST_RETRY, MAX_LISTED)
                .thenCombine(
                        log.scan(table, new byte[1], MAX_LISTED),
                        (failed, first) -> Stream.concat(
                                        failed.stream().map(Delivery::of),
                                        first.stream().map(Delivery::of).filter(delivery -> delivery.dueMillis() == 0))
                                .limit(MAX_LISTED)
                                .toList());
    }

    @Override
    public CompletionStage<EventsReport.Deliveries> deliveries(String name) {
        return waiting(receiver(name))
                .thenApply(waiting -> new EventsReport.Deliveries(
                        waiting.stream().map(EventControl::shown).toList()));
    }

    @Override
    public CompletionStage<EventsReport.Delivery> resend(String name, long cursor) {
        Webhook receiver = receiver(name);
        return value(EventFeed.TABLE, EventFeed.key(cursor))
                .thenApply(event -> sendable(receiver, cursor, event))
                .thenCompose(fresh -> waiting(receiver).thenCompose(waiting -> makeDue(receiver, fresh, waiting)));
    }

    private Delivery sendable(Webhook receiver, long cursor, byte[] event) {
        if (event.length == 0 || !EventFeed.isKept(new Row(EventFeed.key(cursor), event), clock.millis())) {
            throw AdminException.notFound(
                    "cursor",
                    "There is no such event in the last " + EventFeed.KEPT.toDays() + " days.",
                    "a cursor of GET /v1/consumer-events");
        }
        Delivery delivery = new Delivery(0, cursor, 0, "", Event.parse(event));
        String type = delivery.event().path("type").asString("");
        if (!receiver.takes(type)) {
            throw AdminException.badRequest(
                    "cursor",
                    receiver.name() + " does not take events of the type " + type + ".",
                    "an event of " + String.join(", ", receiver.events()));
        }
        return delivery;
    }

    /** Replaces the event's row if it is among the listed ones. Otherwise it may arrive twice, as any event may. */
    private CompletionStage<EventsReport.Delivery> makeDue(Webhook receiver, Delivery fresh, List<Delivery> waiting) {
        Delivery before = waiting.stream()
                .filter(other -> other.cursor() == fresh.cursor())
                .findFirst()
                .orElse(fresh);
        Delivery due = before.restored();
        List<Row> rows = before.equals(due) ? List.of(due.row()) : List.of(before.removal(), due.row());
        return write(Rows.of(Delivery.table(receiver.name()), Rows.Op.PUT, rows))
                .thenApply(_ -> shown(due));
    }

    @Override
    public CompletionStage<EventsReport.Webhook> resume(String name) {
        Webhook receiver = receiver(name);
        return write(new Hold(clock.millis(), 0).rows(receiver)).thenCompose(_ -> state(receiver));
    }

    /** Also wakes the node that delivers. */
    private CompletionStage<?> write(Rows rows) {
        return log.writeRows(outbox.with(Command.of(rows), List.of(), true), ClusterLog.TIMEOUT);
    }

    private CompletionStage<byte[]> value(String table, byte[] key) {
        return log.get(table, List.of(key))
                .thenApply(found -> found.rows().getFirst().value());
    }

    private static EventsReport.Delivery shown(Delivery delivery) {
        return new EventsReport.Delivery(
                delivery.event(),
                delivery.attempts(),
                delivery.problem(),
                delivery.isRetry() ? time(delivery.dueMillis()) : "");
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
