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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delivers the events of one receiver. It has its own thread while it works, so a slow receiver delays no other. */
final class ReceiverQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ReceiverQueue.class);
    private static final int BATCH = 64;
    private static final int AT_ONCE = 8;
    private static final long MAX_PAUSE_MILLIS = 60_000;

    private final BlockingLog log;
    private final WebhookSender sender;
    private final InstantSource clock;
    private final LogThrottle warnings = new LogThrottle();

    /** While nothing gets through, the receiver as a whole is left alone for a time. */
    private long pauseMillis;

    private long pausedUntil;

    ReceiverQueue(BlockingLog log, WebhookSender sender, InstantSource clock) {
        this.log = log;
        this.sender = sender;
        this.clock = clock;
    }

    /** Sends some events. Returns when to go on; {@link Instant#MAX} if none is left. Blocks. */
    Instant deliver(Webhook receiver) {
        byte[] prefix = Delivery.prefix(receiver.name());
        List<Delivery> next = page(prefix, prefix);
        long now = clock.millis();
        if (next.isEmpty()) {
            return Instant.MAX;
        }
        // A receiver that is down gets fewer attempts than events. Those that have failed come after the new ones.
        List<Delivery> old = Stream.concat(next.stream(), page(prefix, Delivery.firstRetry(receiver.name())).stream())
                .filter(delivery -> delivery.isExpired(now))
                .toList();
        if (!old.isEmpty()) {
            if (warnings.tryAcquire()) {
                LOG.warn("webhook {}: events are given up after {} days", receiver.name(), EventFeed.KEPT.toDays());
            }
            log.write(Command.of(Rows.of(
                    Delivery.TABLE,
                    Rows.Op.PUT,
                    old.stream()
                            .map(delivery -> delivery.removal(receiver.name()))
                            .toList())));
            return Instant.ofEpochMilli(now);
        }
        long due = Math.max(next.get(0).dueMillis(), Math.min(pausedUntil, now + MAX_PAUSE_MILLIS));
        if (due > now) {
            return Instant.ofEpochMilli(due);
        }
        Function<JsonNode, CompletableFuture<String>> send = senderOf(receiver);
        List<Delivery> ready =
                next.stream().takeWhile(delivery -> delivery.dueMillis() <= now).toList();
        List<Row> changes = new ArrayList<>();
        boolean accepts = true;
        for (int from = 0; from < ready.size() && accepts; ) {
            List<Delivery> some = together(ready.subList(from, ready.size()));
            List<CompletableFuture<String>> results =
                    some.stream().map(delivery -> send.apply(delivery.event())).toList();
            for (int i = 0; i < some.size(); i++) {
                conclude(receiver.name(), some.get(i), results.get(i).join(), changes);
            }
            accepts = results.stream().anyMatch(result -> result.join().isEmpty());
            pauseMillis = accepts ? 0 : Math.min(MAX_PAUSE_MILLIS, Math.max(250, 2 * pauseMillis));
            from += some.size();
        }
        pausedUntil = clock.millis() + pauseMillis;
        log.write(Command.of(Rows.of(Delivery.TABLE, Rows.Op.PUT, changes)));
        return Instant.ofEpochMilli(pausedUntil);
    }

    private List<Delivery> page(byte[] prefix, byte[] from) {
        return log.scan(Delivery.TABLE, from, BATCH).stream()
                .takeWhile(row -> row.startsWith(prefix))
                .map(Delivery::of)
                .toList();
    }

    private Function<JsonNode, CompletableFuture<String>> senderOf(Webhook receiver) {
        try {
            return sender.to(receiver);
        } catch (StagingException e) {
            return event -> CompletableFuture.completedFuture(String.valueOf(e.getMessage()));
        }
    }

    /** The first ones, up to the second of one consumer, which is to arrive after the first. */
    private static List<Delivery> together(List<Delivery> all) {
        Set<JsonNode> consumers = new HashSet<>();
        return all.stream()
                .limit(AT_ONCE)
                .takeWhile(delivery -> consumers.add(delivery.event().at("/data/consumer/name")))
                .toList();
    }

    private void conclude(String receiver, Delivery delivery, String problem, List<Row> changes) {
        changes.add(delivery.removal(receiver));
        if (!problem.isEmpty()) {
            changes.add(delivery.failed(problem, clock.millis()).row(receiver));
            if (warnings.tryAcquire()) {
                LOG.warn(
                        "webhook {}: {}; the event {} is sent again later",
                        receiver,
                        problem,
                        delivery.event().path("id").asText());
            }
        }
    }

    /** Deletes some events of receivers that are no longer configured. Returns whether there were any. Blocks. */
    static boolean forgetOthers(BlockingLog log, List<Webhook> receivers) {
        List<byte[]> known = receivers.stream()
                .filter(receiver -> receiver.url().isPresent())
                .map(receiver -> Delivery.prefix(receiver.name()))
                .toList();
        Predicate<Row> isKnown = row -> known.stream().anyMatch(row::startsWith);
        for (List<Row> first = log.scan(Delivery.TABLE, new byte[1], 1);
                !first.isEmpty();
                first = log.scan(Delivery.TABLE, Delivery.nextReceiver(first.get(0)), 1)) {
            if (!isKnown.test(first.get(0))) {
                List<Row> removals = log.scan(Delivery.TABLE, first.get(0).key(), 10 * BATCH).stream()
                        .filter(isKnown.negate())
                        .map(row -> new Row(row.key(), Row.NONE))
                        .toList();
                return log.write(Command.of(Rows.of(Delivery.TABLE, Rows.Op.PUT, removals)));
            }
        }
        return false;
    }
}
