package io.weir.node.events;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.config.model.Webhook;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.support.LogThrottle;
import io.weir.policy.api.StagingException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delivers the events of one receiver. It has its own thread while it works, so a slow receiver delays no other. */
final class ReceiverQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ReceiverQueue.class);
    private static final int BATCH = 500;
    private static final int AT_ONCE = 16;

    /** What was sent is stored after this time at the latest. A crash repeats that much. */
    private static final long BATCH_MILLIS = 2_000;

    private static final long MAX_PAUSE_MILLIS = 60_000;

    private final String table;
    private final BlockingLog log;
    private final WebhookSender sender;
    private final InstantSource clock;
    private final LogThrottle warnings = new LogThrottle();

    /** No row is before this key: new events get ever higher ones, and failed ones come after all of those. */
    private byte[] start = {0};

    /** While nothing gets through, the receiver as a whole is left alone for a time. */
    private long pauseMillis;

    private long pausedUntil;

    ReceiverQueue(String receiver, BlockingLog log, WebhookSender sender, InstantSource clock) {
        table = Delivery.table(receiver);
        this.log = log;
        this.sender = sender;
        this.clock = clock;
    }

    /** Sends some events. Returns when to go on; {@link Instant#MAX} if none is left. Blocks. */
    Instant deliver(Webhook receiver) {
        long now = clock.millis();
        if (pausedUntil > now && pausedUntil <= now + MAX_PAUSE_MILLIS) {
            return Instant.ofEpochMilli(pausedUntil);
        }
        List<Delivery> next = page(start);
        if (next.isEmpty()) {
            return Instant.MAX;
        }
        if (next.get(0).dueMillis() == 0) {
            start = next.get(0).key();
        }
        if (givesUp(receiver, next, now)) {
            return Instant.ofEpochMilli(now);
        }
        if (next.get(0).dueMillis() > now) {
            return Instant.ofEpochMilli(next.get(0).dueMillis());
        }
        List<Delivery> ready = new ArrayList<>(
                next.stream().takeWhile(delivery -> delivery.dueMillis() <= now).toList());
        Function<JsonNode, CompletableFuture<String>> send = senderOf(receiver);
        List<Row> changes = new ArrayList<>();
        do {
            List<Delivery> some = takeTogether(ready);
            List<CompletableFuture<String>> results =
                    some.stream().map(delivery -> send.apply(delivery.event())).toList();
            for (int i = 0; i < some.size(); i++) {
                conclude(receiver, some.get(i), results.get(i).join(), changes);
            }
            boolean accepts = results.stream().anyMatch(result -> result.join().isEmpty());
            pauseMillis = accepts ? 0 : Math.min(MAX_PAUSE_MILLIS, Math.max(250, 2 * pauseMillis));
        } while (pauseMillis == 0 && !ready.isEmpty() && clock.millis() - now < BATCH_MILLIS);
        pausedUntil = clock.millis() + pauseMillis;
        log.write(Command.of(Rows.of(table, Rows.Op.PUT, changes)));
        return Instant.ofEpochMilli(pausedUntil);
    }

    private List<Delivery> page(byte[] from) {
        return log.scan(table, from, BATCH).stream().map(Delivery::of).toList();
    }

    /** A receiver that is down gets fewer attempts than events, so those that have failed may never be first again. */
    private boolean givesUp(Webhook receiver, List<Delivery> next, long now) {
        List<Row> old = Stream.concat(
                        next.stream(), pauseMillis == 0 ? Stream.empty() : page(Delivery.FIRST_RETRY).stream())
                .filter(delivery -> delivery.isOlderThan(EventFeed.KEPT, now))
                .map(Delivery::removal)
                .toList();
        if (!old.isEmpty()) {
            if (warnings.tryAcquire()) {
                LOG.warn("webhook {}: events are given up after {} days", receiver.name(), EventFeed.KEPT.toDays());
            }
            log.write(Command.of(Rows.of(table, Rows.Op.PUT, old)));
        }
        return !old.isEmpty();
    }

    private Function<JsonNode, CompletableFuture<String>> senderOf(Webhook receiver) {
        try {
            return sender.to(receiver);
        } catch (StagingException e) {
            return event -> CompletableFuture.completedFuture(String.valueOf(e.getMessage()));
        }
    }

    /** Removes the first events of different consumers, so that those of one arrive in their order. */
    private static List<Delivery> takeTogether(List<Delivery> ready) {
        Map<JsonNode, Delivery> taken = new LinkedHashMap<>();
        for (Iterator<Delivery> all = ready.iterator(); all.hasNext() && taken.size() < AT_ONCE; ) {
            Delivery delivery = all.next();
            if (taken.putIfAbsent(delivery.event().at("/data/consumer/name"), delivery) == null) {
                all.remove();
            }
        }
        return List.copyOf(taken.values());
    }

    private void conclude(Webhook receiver, Delivery delivery, String problem, List<Row> changes) {
        changes.add(delivery.removal());
        if (!problem.isEmpty()) {
            changes.add(delivery.failed(problem, clock.millis()).row());
            if (warnings.tryAcquire()) {
                LOG.warn(
                        "webhook {}: {}; the event {} is sent again later",
                        receiver.name(),
                        problem,
                        delivery.event().path("id").asText());
            }
        }
    }

    /** Deletes the events of receivers that are no longer configured. Blocks. */
    static void forgetOthers(BlockingLog log, List<Webhook> receivers) {
        List<String> known = receivers.stream()
                .filter(receiver -> receiver.url().isPresent())
                .map(receiver -> Delivery.table(receiver.name()))
                .toList();
        log.writeAll(log.log().tableNames().toCompletableFuture().join().stream()
                .filter(table -> table.startsWith(Delivery.TABLES) && !known.contains(table))
                .map(table -> Command.of(Rows.of(table, Rows.Op.DROP, List.of())))
                .toList());
    }
}
