package io.weir.node.dataplane.decide;

/**
 * When a connection reaches {@code max-connection-age}. Each has its own 80 to 100 % of it, so that connections that were opened
 * together are not replaced together. The setting is an argument, because a revision changes it for open connections too.
 */
public final class ConnectionAge {
    private final long openedNanos;
    private final double part;

    /** @param random uniformly drawn from all longs */
    public ConnectionAge(long nowNanos, long random) {
        openedNanos = nowNanos;
        part = 1 - 0.2 * ((random >>> 11) * 0x1p-53);
    }

    /** @param maxNanos 0 for none, which returns {@code Long.MAX_VALUE} */
    public long endNanos(long maxNanos) {
        return maxNanos == 0 ? Long.MAX_VALUE : openedNanos + (long) (maxNanos * part);
    }

    public boolean isOver(long maxNanos, long nowNanos) {
        return nowNanos >= endNanos(maxNanos);
    }
}
