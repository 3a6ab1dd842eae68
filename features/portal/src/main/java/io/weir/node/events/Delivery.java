package io.weir.node.events;

import io.weir.node.log.Row;
import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An event that one receiver has not accepted yet.
 *
 * @param dueMillis 0 before the first attempt
 * @param problem of the last attempt
 */
record Delivery(long dueMillis, long cursor, int attempts, String problem, JsonNode event) {
    static final String TABLES = Outbox.PREFIX + "queue-";

    /** The rows from this key on have failed before. */
    static final byte[] FIRST_RETRY = ByteBuffer.allocate(Long.BYTES).putLong(1).array();

    private static final long FIRST_PAUSE_MILLIS = 5_000;
    private static final long MAX_PAUSE_MILLIS = 3_600_000;

    /** Part of the stored format: the rows of one receiver, by due time and cursor. Names of tables have no digits. */
    static String table(String receiver) {
        StringBuilder name = new StringBuilder(TABLES);
        Sha256.hex(receiver).chars().limit(16).forEach(digit -> name.append((char) ('a' + Character.digit(digit, 16))));
        return name.toString();
    }

    static Delivery of(Row row) {
        ByteBuffer key = ByteBuffer.wrap(row.key());
        ObjectNode value = Event.parse(row.value());
        return new Delivery(
                key.getLong(),
                key.getLong(),
                value.path("attempts").asInt(0),
                value.path("problem").asString(""),
                value.path("event"));
    }

    byte[] key() {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(dueMillis)
                .putLong(cursor)
                .array();
    }

    Row row() {
        return new Row(
                key(),
                Event.bytes(Event.object()
                        .put("attempts", attempts)
                        .put("problem", problem)
                        .set("event", event)));
    }

    Row removal() {
        return new Row(key(), Row.NONE);
    }

    boolean isOlderThan(Duration age, long nowMillis) {
        return nowMillis - cursor / 1000 > age.toMillis();
    }

    /** Due at once, but among the retries: the queue looks for new events only after the last one that it has seen. */
    Delivery restored() {
        return new Delivery(1, cursor, attempts, problem, event);
    }

    /** False for one that is new, restored, or sent again by an operator. */
    boolean isRetry() {
        return dueMillis > 1;
    }

    /** The pause doubles. */
    Delivery failed(Attempt attempt, long nowMillis) {
        long pause = Math.min(MAX_PAUSE_MILLIS, FIRST_PAUSE_MILLIS << Math.min(attempts, 20));
        return new Delivery(
                Math.max(nowMillis + pause, attempt.notBeforeMillis()), cursor, attempts + 1, attempt.problem(), event);
    }
}
