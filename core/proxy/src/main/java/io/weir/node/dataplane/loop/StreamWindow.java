package io.weir.node.dataplane.loop;

/**
 * The adaptive receive window of an HTTP/2 stream (RFC 9113 §5.2). While the receiver keeps up, it grows to cover the
 * bandwidth-delay product: the rate at which the last half window arrived, times the connection's round trip. A peer may
 * fill the window at any time, so all beyond {@link #MIN_BYTES} is reserved in the node's memory, and is given back when
 * the receiver stalls. Confined to its loop.
 */
public final class StreamWindow {
    /** Used until the peer has acknowledged the SETTINGS. The first upload of a connection starts before that. */
    public static final long ASSUMED_ROUND_TRIP_NANOS = 40_000_000;

    /** The round trip is measured once, and later queues at either end add to it. */
    private static final long MIN_ROUND_TRIP_NANOS = 10_000_000;

    /** 250 MB/s. Data that arrives in one read seems infinitely fast, so one sample is trusted up to this rate. */
    private static final int MIN_NANOS_PER_BYTE = 4;

    private static final int MAX_BYTES = 8 * 1024 * 1024;
    /** The limit on short paths, where more would only be buffered. */
    private static final int MAX_NEAR_BYTES = 4 * 1024 * 1024;
    /** What a stream with a slow receiver holds. */
    public static final int MIN_BYTES = 16 * 1024;
    /** The first step, so that a medium body needs few round trips. */
    private static final int USUAL_BYTES = 128 * 1024;
    /** Twice because updates are sent at half the window, and twice to stay ahead of TCP slow start. */
    private static final int HEADROOM = 4;

    /** A stream that needs longer for half of its window, such as a watch, leaves the memory to others. */
    private static final long TRICKLE_NANOS = 5_000_000_000L;

    private final NetworkMemory memory;
    private final Pace pace = new Pace();

    private int size;
    private int reserved;
    private boolean closed;
    private long heldSinceNanos;
    private long taken;
    private long sampleStartNanos;

    /** @param size the advertised initial window */
    public StreamWindow(NetworkMemory memory, int size) {
        this.memory = memory;
        this.size = size;
    }

    /** Records that data has arrived which the receiver cannot take yet. */
    public void held() {
        if (heldSinceNanos == 0) {
            heldSinceNanos = System.nanoTime();
        }
    }

    /**
     * Records consumed bytes and returns the change of the window, usually 0. Apply it before the bytes are acknowledged.
     *
     * @param idle whether the receiver has consumed everything and awaits more
     */
    public int taken(int bytes, boolean idle, long roundTripNanos) {
        if (closed || bytes == 0) {
            return 0;
        }
        if (heldSinceNanos != 0) {
            pace.waited(System.nanoTime() - heldSinceNanos);
            heldSinceNanos = 0;
        }
        pace.moved(bytes);
        if (pace.isSlow()) {
            taken = 0;
            return resize(MIN_BYTES);
        }
        long now = System.nanoTime();
        if (taken > 0 && now - sampleStartNanos > TRICKLE_NANOS) {
            taken = 0;
            return resize(MIN_BYTES);
        }
        if (taken == 0) {
            sampleStartNanos = now;
        }
        taken += bytes;
        if (!idle || taken < size / 2) {
            return resize(size);
        }
        int wanted = wanted(size, taken, now - sampleStartNanos, roundTripNanos);
        taken = 0;
        return resize(size == MIN_BYTES && wanted > size ? Math.max(wanted, USUAL_BYTES) : wanted);
    }

    /** Whether that many bytes are within the budget. A client's first window is larger than what is reserved for it. */
    public boolean covers(int bytes) {
        return bytes <= MIN_BYTES + reserved;
    }

    /** Comes as close to {@code wanted} as the memory allows, and returns the change. */
    private int resize(int wanted) {
        int missing = wanted - MIN_BYTES - reserved;
        if (missing > 0) {
            reserved += memory.reserveWindow(missing);
        } else if (missing < 0) {
            memory.releaseWindow(-missing);
            reserved += missing;
        }
        int before = size;
        size = MIN_BYTES + reserved;
        return size - before;
    }

    /** The window for a path that delivered {@code bytes} in {@code nanos}; never less than {@code size}. */
    static int wanted(int size, long bytes, long nanos, long roundTripNanos) {
        double product = (double) bytes * Math.max(roundTripNanos, MIN_ROUND_TRIP_NANOS) / Math.max(1, nanos);
        long step = Math.min(HEADROOM * size, MAX_NEAR_BYTES);
        long limit = Math.min(MAX_BYTES, Math.max(step, roundTripNanos / MIN_NANOS_PER_BYTE));
        return (int) Math.max(size, Math.min(limit, (long) (HEADROOM * product)));
    }

    /** Gives back the reserved memory. */
    public void close() {
        closed = true;
        resize(MIN_BYTES);
    }
}
