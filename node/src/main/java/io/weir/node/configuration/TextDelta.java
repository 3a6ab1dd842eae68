package io.weir.node.configuration;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** The difference between two texts: the lengths of their common start and end, then the new bytes in between. Pure. */
final class TextDelta {
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    private TextDelta() {}

    /** Fetched in place of a hash. Nodes of earlier releases reply that they do not have it. */
    static String id(String baseHash, String hash) {
        return baseHash + ".." + hash;
    }

    /** No bytes if the difference is larger than {@code maxBytes}. */
    static byte[] between(byte[] base, byte[] next, int maxBytes) {
        int max = Math.min(base.length, next.length);
        int mismatch = Arrays.mismatch(base, next);
        int start = mismatch < 0 ? max : mismatch;
        int end = 0;
        while (end < max - start && base[base.length - 1 - end] == next[next.length - 1 - end]) {
            end++;
        }
        int length = next.length - start - end;
        return HEADER_BYTES + length > maxBytes
                ? new byte[0]
                : ByteBuffer.allocate(HEADER_BYTES + length)
                        .putInt(start)
                        .putInt(end)
                        .put(next, start, length)
                        .array();
    }

    /** @throws IllegalArgumentException if the difference does not fit the base */
    static byte[] apply(byte[] base, byte[] delta) {
        if (delta.length < HEADER_BYTES) {
            throw new IllegalArgumentException("a difference of the configuration is truncated");
        }
        ByteBuffer changed = ByteBuffer.wrap(delta);
        int start = changed.getInt();
        int end = changed.getInt();
        if (start < 0 || end < 0 || start > base.length - end) {
            throw new IllegalArgumentException("a difference of the configuration keeps more bytes than its base has");
        }
        return ByteBuffer.allocate(start + changed.remaining() + end)
                .put(base, 0, start)
                .put(changed)
                .put(base, base.length - end, end)
                .array();
    }
}
