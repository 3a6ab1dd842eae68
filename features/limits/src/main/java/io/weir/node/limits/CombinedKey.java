package io.weir.node.limits;

import io.weir.node.state.KeyReader;
import io.weir.policy.api.FilterContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** Builds the key of a limit from several values. Each is preceded by its length, so that no two combinations are equal. Reusable. */
public final class CombinedKey {
    private ByteBuffer bytes = ByteBuffer.allocate(256);

    /** The key of these parts; a single part stands for itself. */
    public static byte[] of(List<byte[]> parts) {
        if (parts.size() == 1) {
            return parts.getFirst();
        }
        CombinedKey key = new CombinedKey();
        parts.forEach(part -> key.add(part, 0, part.length));
        return Arrays.copyOf(key.array(), key.length());
    }

    /** The key of a request. Allocates. */
    public static byte[] of(KeyReader[] keys, FilterContext exchange) {
        List<byte[]> parts = new ArrayList<>(keys.length);
        for (KeyReader key : keys) {
            byte[] array = key.array(exchange);
            long range = key.range(exchange, array);
            byte[] sent = range == KeyReader.NONE
                    ? new byte[0]
                    : Arrays.copyOfRange(array, KeyReader.start(range), KeyReader.end(range));
            parts.add(Objects.requireNonNullElse(key.decoded(sent, 0, sent.length), sent));
        }
        return of(parts);
    }

    public void clear() {
        bytes.clear();
    }

    public void add(byte[] value, int start, int end) {
        int needed = Integer.BYTES + end - start;
        if (bytes.remaining() < needed) {
            bytes = ByteBuffer.allocate(2 * (bytes.position() + needed)).put(bytes.flip());
        }
        bytes.putInt(end - start).put(value, start, end - start);
    }

    /** Has the key in its first {@link #length} bytes, until the next change. */
    @SuppressWarnings("ByteBufferBackingArray") // allocated here, without an offset
    public byte[] array() {
        return bytes.array();
    }

    public int length() {
        return bytes.position();
    }
}
