package io.weir.node.support;

/**
 * The budget for network buffers, from {@code -Dio.netty.maxDirectMemory}. Netty would enforce that limit by failing
 * allocations, which cuts off responses. So the node keeps the budget itself, and Netty's limit only stops a leak.
 */
public final class NetworkBudget {
    private static final String PROPERTY = "io.netty.maxDirectMemory";
    private static final long DEFAULT_BYTES = 128L << 20;
    private static final long MIN_HARD_LIMIT = 1L << 30;
    private static final int HARD_LIMIT_FACTOR = 4;
    private static final long BYTES = configured();

    private NetworkBudget() {}

    private static long configured() {
        long bytes = Long.getLong(PROPERTY, 0);
        return bytes > 0 ? bytes : DEFAULT_BYTES;
    }

    /** Call before Netty is loaded. */
    public static void takeOver() {
        System.setProperty(PROPERTY, String.valueOf(Math.max(MIN_HARD_LIMIT, HARD_LIMIT_FACTOR * BYTES)));
    }

    public static long bytes() {
        return BYTES;
    }
}
