package io.weir.node.policystate;

import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All of a record but its value, and the commands that change it. Part of the stored format. The first byte of a key is the kind of
 * its row:
 *
 * <pre>
 * VALUE id          the value. These come first, so that no scan of other rows reads one
 * HEAD  id          the head, which is the condition of every command
 * END   until id    the head again, for sweeps
 * USED  policy      the bytes of the policy's records
 * USED  owner       the bytes of the owner's records
 * </pre>
 *
 * @param id starts with the hash of the policy
 * @param claim identifies the claim that may change the record; {@link #COMPLETE} if none may
 * @param bytes what it counts as
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record RecordHead(byte[] id, long until, long written, long claim, int bytes, byte[] owner) {
    static final byte VALUE = 1;
    static final byte HEAD = 2;
    static final byte END = 3;
    static final byte USED = 4;

    static final int POLICY_BYTES = 8;
    static final int HASH_BYTES = 16;
    static final int ID_BYTES = POLICY_BYTES + HASH_BYTES;
    static final int BYTES = 3 * Long.BYTES + Integer.BYTES + HASH_BYTES;
    static final long COMPLETE = 0;

    /** @param row its key ends with the id, and its value starts with the head */
    static RecordHead of(Row row) {
        ByteBuffer in = ByteBuffer.wrap(row.value());
        return new RecordHead(
                Arrays.copyOfRange(row.key(), row.key().length - ID_BYTES, row.key().length),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getInt(),
                Arrays.copyOfRange(row.value(), BYTES - HASH_BYTES, BYTES));
    }

    static byte[] key(byte kind, byte[] rest) {
        return ByteBuffer.allocate(1 + rest.length).put(kind).put(rest).array();
    }

    byte[] encodedWith(byte[] value) {
        return ByteBuffer.allocate(BYTES + value.length)
                .putLong(until)
                .putLong(written)
                .putLong(claim)
                .putInt(bytes)
                .put(owner)
                .put(value)
                .array();
    }

    /** Writes the record if its key has none. */
    Command insert(byte[] value) {
        return Command.of(expect(Row.NONE), put(rows(value)), count(bytes));
    }

    /** The same, and tests the room of the policy (0) and of the owner (1). A refused row does not stop the command. */
    Command insert(byte[] value, long maxBytes, long maxBytesOfOwner) {
        Rows room = Rows.of(
                BoundedRecords.TABLE,
                Rows.Op.CLAIM,
                List.of(
                        new Row(usedByPolicy(), Row.counts(0, maxBytes - bytes)),
                        new Row(key(USED, owner), Row.counts(0, maxBytesOfOwner - bytes))));
        return Command.of(expect(Row.NONE), room, put(rows(value)), count(bytes));
    }

    /** Replaces or removes the record, if it still has this head. */
    Command replace(@Nullable RecordHead next, byte[] value) {
        List<Row> rows = new ArrayList<>();
        rows.add(new Row(endKey(), Row.NONE));
        // The other two rows keep their keys.
        rows.addAll(
                next == null
                        ? List.of(new Row(key(VALUE, id), Row.NONE), new Row(key(HEAD, id), Row.NONE))
                        : next.rows(value));
        return Command.of(expect(encodedWith(Row.NONE)), put(rows), count((next == null ? 0 : next.bytes) - bytes));
    }

    Command remove() {
        return replace(null, Row.NONE);
    }

    private List<Row> rows(byte[] value) {
        byte[] head = encodedWith(Row.NONE);
        return List.of(new Row(key(VALUE, id), value), new Row(key(HEAD, id), head), new Row(endKey(), head));
    }

    private byte[] endKey() {
        return ByteBuffer.allocate(1 + Long.BYTES + ID_BYTES)
                .put(END)
                .putLong(until)
                .put(id)
                .array();
    }

    private byte[] usedByPolicy() {
        return key(USED, Arrays.copyOf(id, POLICY_BYTES));
    }

    private Rows expect(byte[] head) {
        return Rows.of(BoundedRecords.TABLE, Rows.Op.EXPECT, List.of(new Row(key(HEAD, id), head)));
    }

    private static Rows put(List<Row> rows) {
        return Rows.of(BoundedRecords.TABLE, Rows.Op.PUT, rows);
    }

    private Rows count(long more) {
        byte[] amount = Row.counts(more);
        return Rows.add(
                BoundedRecords.TABLE,
                List.of(new Row(usedByPolicy(), amount), new Row(key(USED, owner), amount)),
                1,
                1);
    }
}
