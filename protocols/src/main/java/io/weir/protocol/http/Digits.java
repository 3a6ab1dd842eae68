package io.weir.protocol.http;

/** Writes numbers as ASCII without allocating. */
public final class Digits {
    /** The maximum length in bytes. */
    public static final int MAX = 20;

    private Digits() {}

    /**
     * Writes {@code value} at offset {@code at} and returns the end offset.
     *
     * @param value 0 or more
     */
    public static int write(byte[] to, int at, long value) {
        int digits = 1;
        for (long bound = value; bound >= 10; bound /= 10) {
            digits++;
        }
        long rest = value;
        for (int i = at + digits - 1; i >= at; i--) {
            to[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        return at + digits;
    }
}
