package io.weir.node.dataplane.upstream;

/**
 * Limits overhead frames from an endpoint (settings, pings, resets, empty data), which are otherwise unbounded. Useful
 * frames earn credit, because window updates and round-trip pings grow with traffic. The caller supplies the time;
 * single-threaded.
 */
final class FrameBudget {
    /** The burst size. */
    static final int MAX = 2_000;

    /** The sustained rate. */
    static final int PER_SECOND = 100;

    /** Credit per useful frame in either direction. */
    static final int EARNED = 4;

    private static final long NANOS_PER_FRAME = 1_000_000_000L / PER_SECOND;

    private int left = MAX;
    private long refilledAt;

    FrameBudget(long nowNanos) {
        refilledAt = nowNanos;
    }

    void earn() {
        earn(0);
    }

    /** Credits sent bytes, because some endpoints update both windows every 4 KiB. */
    void earn(int bytes) {
        left = Math.min(MAX, left + EARNED + (bytes >> 10));
    }

    /** Charges one frame. Returns false if the budget is exhausted and the connection must close. */
    boolean spend(long nowNanos) {
        if (left == 0) {
            refill(nowNanos);
        }
        if (left == 0) {
            return false;
        }
        left--;
        return true;
    }

    private void refill(long nowNanos) {
        long frames = Math.min(MAX, Math.max(0, nowNanos - refilledAt) / NANOS_PER_FRAME);
        left = (int) frames;
        refilledAt = nowNanos;
    }
}
