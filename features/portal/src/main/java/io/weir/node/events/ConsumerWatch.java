package io.weir.node.events;

import io.weir.config.model.Consumer;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.RowNames;
import io.weir.node.log.Rows;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Makes the events of stored and of configured consumers, and of keys that are about to expire. */
public final class ConsumerWatch implements ConsumerStore.Observer {
    /** Part of the stored format: the consumer's name, by the end of a key in Unix seconds and its hash. */
    static final String EXPIRIES = Change.UNFOLLOWED + "key-expiries";

    private static final Duration NOTICE = Duration.ofDays(7);
    private static final String EXPIRING = "key.expiring";

    /** Part of the stored format: the state of each configured consumer, by its name. */
    private static final String CONFIGURED = Outbox.PREFIX + "consumers";

    /** The row of that table with the revision. Names have no zero byte. */
    private static final byte[] REVISION = {0};

    private static final int PAGE = 500;

    private final Outbox outbox;
    private final BlockingLog log;
    private final StoredConsumers stored;

    // Confined to the thread of the feed.
    private @Nullable List<Consumer> compared;
    private long comparedRevision;
    private final Set<String> announced = new HashSet<>();

    ConsumerWatch(Outbox outbox, BlockingLog log, StoredConsumers stored) {
        this.outbox = outbox;
        this.log = log;
        this.stored = stored;
    }

    @Override
    public Command with(Command command, List<ConsumerStore.Edit> edits) {
        boolean wanted = outbox.takesChanges();
        List<Event> events = new ArrayList<>();
        List<Row> expiries = new ArrayList<>();
        for (ConsumerStore.Edit edit : edits) {
            if (wanted || mayExpire(edit.before()) || mayExpire(edit.after())) {
                Optional<Consumer> before = StoredConsumers.read(edit.before());
                Optional<Consumer> after = StoredConsumers.read(edit.after());
                events.addAll(
                        wanted && !edit.moved() ? ConsumerEvents.between(state(before), state(after)) : List.of());
                Map<ByteBuffer, Row> old = expiries(before);
                expiries(after).forEach((key, row) -> {
                    if (old.remove(key) == null) {
                        expiries.add(row);
                    }
                });
                old.values().forEach(row -> expiries.add(0, new Row(row.key(), Row.NONE)));
            }
        }
        return outbox.with(
                expiries.isEmpty() ? command : command.plus(List.of(Rows.of(EXPIRIES, Rows.Op.PUT, expiries))),
                events,
                !expiries.isEmpty() && outbox.takes(EXPIRING));
    }

    private static boolean mayExpire(byte[] json) {
        return new String(json, StandardCharsets.ISO_8859_1).contains("\"expires\"");
    }

    private static JsonNode state(Optional<Consumer> consumer) {
        return consumer.<JsonNode>map(ConsumerEvents::state).orElse(MissingNode.getInstance());
    }

    private static Map<ByteBuffer, Row> expiries(Optional<Consumer> consumer) {
        Map<ByteBuffer, Row> rows = new HashMap<>();
        consumer.ifPresent(known -> known.apiKeys().stream()
                .filter(key -> key.expires().isPresent())
                .forEach(key -> {
                    byte[] id = expiry(key);
                    rows.put(ByteBuffer.wrap(id), new Row(id, known.name().getBytes(StandardCharsets.UTF_8)));
                }));
        return rows;
    }

    private static byte[] expiry(Consumer.ApiKey key) {
        return ByteBuffer.allocate(Long.BYTES + 16)
                .putLong(Math.max(0, key.expires().orElseThrow().getEpochSecond()))
                .put(HexFormat.of().parseHex(key.sha256(), 0, 32))
                .array();
    }

    /** Compares the configured consumers with those of the last call on any node. Returns false if it must be repeated. Blocks. */
    boolean compare(long revision, List<Consumer> consumers) {
        boolean wanted = outbox.takesChanges();
        Row base = new Row(REVISION, log.get(CONFIGURED, REVISION));
        if (wanted && consumers.equals(compared) && Row.count(base.value()) == comparedRevision) {
            return true;
        }
        compared = null;
        if (!wanted || Row.count(base.value()) > revision) {
            return wanted
                    || base.value().length == 0
                    || log.write(Command.of(Rows.of(CONFIGURED, Rows.Op.DROP, List.of())));
        }
        Map<ByteBuffer, Row> before = new LinkedHashMap<>();
        log.forEach(CONFIGURED, new byte[] {1}, row -> before.put(ByteBuffer.wrap(row.key()), row));
        List<Row> expected = new ArrayList<>(List.of(base));
        List<Row> puts = new ArrayList<>(List.of(new Row(REVISION, Row.counts(revision))));
        List<Event> events = new ArrayList<>();
        for (Consumer consumer : consumers) {
            byte[] key = RowNames.bounded(consumer.name()).getBytes(StandardCharsets.UTF_8);
            Row known = before.remove(ByteBuffer.wrap(key));
            byte[] old = known == null ? Row.NONE : known.value();
            ObjectNode state = ConsumerEvents.state(consumer);
            byte[] stateBytes = Event.bytes(state);
            if (!Arrays.equals(old, stateBytes)) {
                expected.add(new Row(key, old));
                puts.add(new Row(key, stateBytes));
                // A rollback can bring back one that has moved. The stored one hides it.
                if (!stored.has(consumer.name())) {
                    events.addAll(ConsumerEvents.between(
                            old.length == 0 ? MissingNode.getInstance() : Event.parse(old), state));
                }
            }
        }
        before.values().forEach(row -> {
            expected.add(row);
            puts.add(new Row(row.key(), Row.NONE));
            ObjectNode state = Event.parse(row.value());
            // One that has moved to the stored consumers still exists.
            if (!stored.has(state.at("/consumer/name").asString(""))) {
                events.addAll(ConsumerEvents.between(state, MissingNode.getInstance()));
            }
        });
        Command command =
                Command.of(Rows.of(CONFIGURED, Rows.Op.EXPECT, expected), Rows.of(CONFIGURED, Rows.Op.PUT, puts));
        boolean first = base.value().length == 0;
        boolean same = !first && puts.size() == 1;
        compared = same || log.write(outbox.with(command, first ? List.of() : events, false)) ? consumers : null;
        comparedRevision = same ? Row.count(base.value()) : revision;
        return compared != null;
    }

    /** Announces the keys that expire soon. Returns when the next one is due. Blocks. */
    Instant announce(List<Consumer> configured, Instant now) {
        if (!outbox.takes(EXPIRING)) {
            return Instant.MAX;
        }
        Instant next = Instant.MAX;
        for (Consumer consumer : configured) {
            for (Consumer.ApiKey key : consumer.apiKeys()) {
                Instant due = key.expires().map(end -> end.minus(NOTICE)).orElse(Instant.MAX);
                if (due.isAfter(now)) {
                    next = due.isBefore(next) ? due : next;
                } else if (key.expires().orElseThrow().isAfter(now) && !announced.contains(mark(key))) {
                    log.write(announcement(consumer, key));
                    announced.add(mark(key));
                }
            }
        }
        List<Row> rows = log.scan(EXPIRIES, new byte[1], PAGE);
        List<Row> due = rows.stream().takeWhile(row -> !dueAt(row).isAfter(now)).toList();
        if (!due.isEmpty()) {
            log.catchUp();
            log.writeAll(
                    due.stream().flatMap(row -> announcement(row, now).stream()).toList());
            log.write(Command.of(Rows.of(
                    EXPIRIES,
                    Rows.Op.PUT,
                    due.stream().map(row -> new Row(row.key(), Row.NONE)).toList())));
            return now;
        }
        return rows.isEmpty() || next.isBefore(dueAt(rows.getFirst())) ? next : dueAt(rows.getFirst());
    }

    private static Instant dueAt(Row expiry) {
        return Instant.ofEpochSecond(ByteBuffer.wrap(expiry.key()).getLong()).minus(NOTICE);
    }

    private Optional<Command> announcement(Row expiry, Instant now) {
        return stored.find(new String(expiry.value(), StandardCharsets.UTF_8))
                .flatMap(consumer -> consumer.apiKeys().stream()
                        .filter(key -> key.expires().filter(now::isBefore).isPresent()
                                && Arrays.equals(expiry(key), expiry.key()))
                        .findFirst()
                        .map(key -> announcement(consumer, key)));
    }

    private Command announcement(Consumer consumer, Consumer.ApiKey key) {
        return outbox.once(mark(key), key.expires().orElseThrow(), ConsumerEvents.expiring(consumer, key));
    }

    private static String mark(Consumer.ApiKey key) {
        return key.sha256() + " " + key.expires();
    }
}
