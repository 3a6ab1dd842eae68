package io.weir.node.events;

import io.weir.config.model.Webhook;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.support.LogThrottle;
import io.weir.policy.api.StagingException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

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

    /** For all events, while the receiver is unavailable for new ones. */
    private Pause outage = Pause.NONE;

    /** For retries alone, while more are due than a batch takes and none is accepted. */
    private Pause retries = Pause.NONE;

    private Hold hold = Hold.NONE;
    private long sweptMillis;

    private record Pause(long millis, long untilMillis) {
        static final Pause NONE = new Pause(0, 0);

        Pause doubled(long now) {
            long next = Math.clamp(2 * millis, 250, MAX_PAUSE_MILLIS);
            return new Pause(next, now + next);
        }

        /** A clock that was set back ends it. */
        long end(long now) {
            return untilMillis <= now + millis ? untilMillis : 0;
        }
    }

    ReceiverQueue(String receiver, BlockingLog log, WebhookSender sender, InstantSource clock) {
        table = Delivery.table(receiver);
        this.log = log;
        this.sender = sender;
        this.clock = clock;
    }

    /** Sends some events. Returns when to go on; {@link Instant#MAX} if none is left. Blocks. */
    Instant deliver(Webhook receiver) {
        long now = clock.millis();
        if (givesUp(receiver, now)) {
            return Instant.ofEpochMilli(now);
        }
        Hold stored = Hold.of(log.get(Hold.TABLE, Hold.key(receiver)));
        if (!stored.equals(hold)) {
            hold = stored;
            outage = Pause.NONE;
            retries = Pause.NONE;
        }
        List<Row> head = log.scan(table, start, 1);
        if (head.isEmpty()) {
            return Instant.MAX;
        }
        Delivery first = Delivery.of(head.getFirst());
        if (first.dueMillis() == 0) {
            start = first.key();
        }
        long due = Math.max(
                Math.max(hold.untilMillis(), outage.end(now)),
                first.isRetry() ? Math.max(first.dueMillis(), retries.end(now)) : 0);
        if (due > now) {
            return Instant.ofEpochMilli(Math.min(due, now + EventFeed.KEPT.toMillis()));
        }
        List<Delivery> ready = new ArrayList<>(page(start).stream()
                .takeWhile(delivery -> delivery.dueMillis() <= now && delivery.isRetry() == first.isRetry())
                .toList());
        boolean isFull = ready.size() == BATCH;
        List<Attempt> attempts = sendBatch(receiver, ready, now + BATCH_MILLIS);
        if (first.isRetry()) {
            boolean futile = attempts.stream().noneMatch(attempt -> attempt.kind() == Attempt.Kind.ACCEPTED);
            retries = futile && (isFull || !ready.isEmpty()) ? retries.doubled(clock.millis()) : Pause.NONE;
        } else {
            outage = isUnavailable(attempts) ? outage.doubled(clock.millis()) : Pause.NONE;
        }
        return Instant.ofEpochMilli(now);
    }

    /** Removes from {@code ready} what it sends, and stores the results. */
    private List<Attempt> sendBatch(Webhook receiver, List<Delivery> ready, long deadlineMillis) {
        Function<JsonNode, CompletableFuture<Attempt>> send = senderOf(receiver);
        List<Row> changes = new ArrayList<>();
        List<Attempt> all = new ArrayList<>();
        List<Attempt> round;
        long heldUntil;
        do {
            List<Delivery> some = takeTogether(ready);
            List<CompletableFuture<Attempt>> sent =
                    some.stream().map(delivery -> send.apply(delivery.event())).toList();
            round = sent.stream().map(CompletableFuture::join).toList();
            for (int i = 0; i < some.size(); i++) {
                conclude(receiver, some.get(i), round.get(i), changes);
            }
            all.addAll(round);
            heldUntil =
                    round.stream().mapToLong(Attempt::holdsUntilMillis).max().orElse(0);
        } while (heldUntil == 0 && !isUnavailable(round) && !ready.isEmpty() && clock.millis() < deadlineMillis);
        Rows results = Rows.of(table, Rows.Op.PUT, changes);
        log.write(
                heldUntil == 0
                        ? Command.of(results)
                        : Command.of(results, new Hold(clock.millis(), heldUntil).rows(receiver)));
        if (heldUntil == Hold.FOR_GOOD) {
            LOG.warn(
                    "webhook {}: it responded with status 410, and gets no events until weir webhook resume",
                    receiver.name());
        }
        return all;
    }

    private static boolean isUnavailable(List<Attempt> attempts) {
        return attempts.stream().allMatch(attempt -> attempt.kind() == Attempt.Kind.UNAVAILABLE);
    }

    private List<Delivery> page(byte[] from) {
        return log.scan(table, from, BATCH).stream().map(Delivery::of).toList();
    }

    /** A receiver that is down gets fewer attempts than events, so those that have failed may never be first again. */
    private boolean givesUp(Webhook receiver, long now) {
        if (Math.abs(now - sweptMillis) < MAX_PAUSE_MILLIS) {
            return false;
        }
        List<Row> old = Stream.concat(
                        page(start).stream().filter(delivery -> delivery.dueMillis() == 0),
                        page(Delivery.FIRST_RETRY).stream())
                .filter(delivery -> delivery.isOlderThan(EventFeed.KEPT, now))
                .map(Delivery::removal)
                .toList();
        if (old.isEmpty()) {
            sweptMillis = now;
        } else {
            if (warnings.tryAcquire()) {
                LOG.warn("webhook {}: events are given up after {} days", receiver.name(), EventFeed.KEPT.toDays());
            }
            log.write(Command.of(Rows.of(table, Rows.Op.PUT, old)));
        }
        return !old.isEmpty();
    }

    private Function<JsonNode, CompletableFuture<Attempt>> senderOf(Webhook receiver) {
        try {
            return sender.to(receiver);
        } catch (StagingException e) {
            return _ -> CompletableFuture.completedFuture(Attempt.withoutResponse(String.valueOf(e.getMessage())));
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

    private void conclude(Webhook receiver, Delivery delivery, Attempt attempt, List<Row> changes) {
        if (attempt.kind() == Attempt.Kind.GONE) {
            return; // it keeps its place, for the case that the receiver is resumed
        }
        changes.add(delivery.removal());
        if (attempt.kind() != Attempt.Kind.ACCEPTED) {
            changes.add(delivery.failed(attempt, clock.millis()).row());
            if (warnings.tryAcquire()) {
                LOG.warn(
                        "webhook {}: {}; the event {} is sent again later",
                        receiver.name(),
                        attempt.problem(),
                        delivery.event().path("id").asString(""));
            }
        }
    }

    /** Deletes the events and holds of receivers that are no longer configured. Blocks. */
    static void forgetOthers(BlockingLog log, List<Webhook> receivers) {
        List<Webhook> served = receivers.stream()
                .filter(receiver -> receiver.url().isPresent())
                .toList();
        List<String> known =
                served.stream().map(receiver -> Delivery.table(receiver.name())).toList();
        log.forEach(Hold.TABLE, new byte[1], row -> {
            if (served.stream().noneMatch(receiver -> Arrays.equals(row.key(), Hold.key(receiver)))) {
                log.write(Command.of(Rows.of(Hold.TABLE, Rows.Op.PUT, List.of(new Row(row.key(), Row.NONE)))));
            }
        });
        log.writeAll(log.log().tableNames().toCompletableFuture().join().stream()
                .filter(table -> table.startsWith(Delivery.TABLES) && !known.contains(table))
                .map(table -> Command.of(Rows.of(table, Rows.Op.DROP, List.of())))
                .toList());
    }
}
