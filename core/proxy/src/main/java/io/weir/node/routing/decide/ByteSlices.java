package io.weir.node.routing.decide;

import java.util.Arrays;

/** Compares ranges of a buffer. */
final class ByteSlices {
    private ByteSlices() {}

    static boolean equal(byte[] buffer, int start, int end, byte[] expected) {
        return Arrays.equals(buffer, start, end, expected, 0, expected.length);
    }

    static int lower(byte b) {
        return b >= 'A' && b <= 'Z' ? b + 32 : b;
    }

    /** Sequentially numbered names have adjacent hashes, which would cause long probe runs (Knuth, TAOCP 6.4). */
    static int spread(int hash) {
        int spread = hash * 0x9e3779b9;
        return spread ^ spread >>> 16;
    }
}
