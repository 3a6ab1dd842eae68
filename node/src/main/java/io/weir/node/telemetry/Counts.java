package io.weir.node.telemetry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Counters written by one loop and read by one collector. An increment is a load, an add and an opaque store, so that
 * the JIT cannot keep it in a register; the collector sees it almost at once.
 */
final class Counts {
    private static final VarHandle VALUES = MethodHandles.arrayElementVarHandle(long[].class);

    /** 128 bytes of padding on each side prevent false sharing between loops. */
    private static final int PADDING = 16;

    private final long[] values;
    private final long[] taken;

    Counts(int size) {
        values = new long[size + 2 * PADDING];
        taken = new long[size];
    }

    int size() {
        return taken.length;
    }

    /** Only on the loop that these counters belong to. */
    void add(int index, long amount) {
        int at = PADDING + index;
        VALUES.setOpaque(values, at, values[at] + amount);
    }

    /** The increase since the last call. One thread at a time. */
    long take(int index) {
        long now = (long) VALUES.getOpaque(values, PADDING + index);
        long more = now - taken[index];
        taken[index] = now;
        return more;
    }
}
