package io.weir.node.cluster;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A batch that a core node passes on to another member. Both are named by their ids. */
@SuppressWarnings("ArrayRecordComponent")
record RelayedBatch(String via, String to, byte[] batch) {
    /** No batch begins with it. */
    private static final byte MARK = 0;

    static boolean is(byte[] message) {
        return message.length > 0 && message[0] == MARK;
    }

    /** A malformed message causes a {@link RuntimeException}. */
    static RelayedBatch decode(byte[] message) {
        ByteBuffer bytes = ByteBuffer.wrap(message, 1, message.length - 1);
        return new RelayedBatch(text(bytes), text(bytes), next(bytes, bytes.remaining()));
    }

    private static String text(ByteBuffer bytes) {
        return new String(next(bytes, bytes.getShort()), StandardCharsets.UTF_8);
    }

    private static byte[] next(ByteBuffer bytes, int length) {
        byte[] part = new byte[length];
        bytes.get(part);
        return part;
    }

    byte[] encode() {
        byte[] relay = via.getBytes(StandardCharsets.UTF_8);
        byte[] receiver = to.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + 2 * Short.BYTES + relay.length + receiver.length + batch.length)
                .put(MARK)
                .putShort((short) relay.length)
                .put(relay)
                .putShort((short) receiver.length)
                .put(receiver)
                .put(batch)
                .array();
    }
}
