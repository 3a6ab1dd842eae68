package io.weir.node.events;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.node.log.Row;
import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An event that one receiver has not accepted yet.
 *
 * @param dueMillis 0 before the first attempt
 * @param problem of the last attempt
 */
record Delivery(long dueMillis, long cursor, int attempts, String problem, JsonNode event) {
    /** Part of the stored format: by receiver, due time and cursor. */
    static final String TABLE = Outbox.PREFIX + "deliveries";

    private static final int PREFIX_BYTES = Long.BYTES;
    private static final long FIRST_PAUSE_MILLIS = 5_000;
    private static final long MAX_PAUSE_MILLIS = 3_600_000;

    /** Of the rows of one receiver. */
    static byte[] prefix(String receiver) {
        return Arrays.copyOf(Sha256.digest().digest(receiver.getBytes(StandardCharsets.UTF_8)), PREFIX_BYTES);
    }

    /** The first key after those with the prefix of this row. */
    static byte[] nextReceiver(Row row) {
        byte[] key = Arrays.copyOf(row.key(), PREFIX_BYTES + 1);
        key[PREFIX_BYTES] = -1;
        return key;
    }

    static Delivery of(Row row) {
        ByteBuffer key = ByteBuffer.wrap(row.key()).position(PREFIX_BYTES);
        ObjectNode value = Event.parse(row.value());
        return new Delivery(
                key.getLong(),
                key.getLong(),
                value.path("attempts").asInt(),
                value.path("problem").asText(),
                value.path("event"));
    }

    Row row(String receiver) {
        return new Row(
                ByteBuffer.allocate(PREFIX_BYTES + 2 * Long.BYTES)
                        .put(prefix(receiver))
                        .putLong(dueMillis)
                        .putLong(cursor)
                        .array(),
                Event.bytes(Event.object()
                        .put("attempts", attempts)
                        .put("problem", problem)
                        .set("event", event)));
    }

    Row removal(String receiver) {
        return new Row(row(receiver).key(), Row.NONE);
    }

    /** The key from which the events of a receiver have failed before. */
    static byte[] firstRetry(String receiver) {
        return ByteBuffer.allocate(PREFIX_BYTES + Long.BYTES)
                .put(prefix(receiver))
                .putLong(1)
                .array();
    }

    boolean isExpired(long nowMillis) {
        return nowMillis - cursor / 1000 > EventFeed.KEPT.toMillis();
    }

    /** The pause doubles. */
    Delivery failed(String why, long nowMillis) {
        long pause = Math.min(MAX_PAUSE_MILLIS, FIRST_PAUSE_MILLIS << Math.min(attempts, 20));
        return new Delivery(nowMillis + pause, cursor, attempts + 1, why, event);
    }
}
