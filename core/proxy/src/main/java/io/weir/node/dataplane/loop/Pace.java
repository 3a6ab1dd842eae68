package io.weir.node.dataplane.loop;

/**
 * Decides how many bytes a transfer moves at a time, and so how many it holds while its reader is slow. Large parts
 * cost less CPU, but a transfer only gets them after it has moved a lot without stalling. Single-threaded.
 */
public final class Pace {
    /** A wait of this length is a stall. */
    public static final long STALL_NANOS = 100_000_000;

    public static final int MIN_BYTES = 4 * 1024;
    public static final int SLOW_BYTES = 8 * 1024;
    public static final int USUAL_BYTES = 16 * 1024;
    public static final int FAST_BYTES = 64 * 1024;
    static final int MAX_READ_BYTES = 256 * 1024;

    /** More than the kernel's buffers take at once for a slow reader. */
    private static final int RECOVERED_AFTER_BYTES = 256 * 1024;

    private static final int FAST_AFTER_BYTES = RECOVERED_AFTER_BYTES + 1024 * 1024;

    private static final int MAX_READS_AFTER_BYTES = RECOVERED_AFTER_BYTES + 4 * 1024 * 1024;

    private long sinceStall = RECOVERED_AFTER_BYTES;

    public void moved(int bytes) {
        sinceStall += bytes;
    }

    public void waited(long nanos) {
        if (nanos >= STALL_NANOS) {
            sinceStall = 0;
        }
    }

    /** The peer keeps up, but the event loop is slow. Small parts would take one of its long turns each. */
    public void hurry() {
        sinceStall = Math.max(sinceStall, FAST_AFTER_BYTES);
    }

    /** Whether it has stalled recently. */
    public boolean isSlow() {
        return sinceStall < RECOVERED_AFTER_BYTES;
    }

    /** Whether it has moved a lot since the last stall. */
    public boolean isFast() {
        return sinceStall >= FAST_AFTER_BYTES;
    }

    /** As {@link #partBytes}, but larger for a long transfer, because each read from a socket pauses and resumes it. */
    int readBytes(NetworkMemory.Level memory) {
        return memory == NetworkMemory.Level.PLENTY && sinceStall >= MAX_READS_AFTER_BYTES
                ? MAX_READ_BYTES
                : partBytes(memory);
    }

    public int partBytes(NetworkMemory.Level memory) {
        return switch (memory) {
            case PLENTY -> isFast() ? FAST_BYTES : isSlow() ? SLOW_BYTES : USUAL_BYTES;
            case NORMAL -> isFast() ? USUAL_BYTES : SLOW_BYTES;
            case SCARCE, EXHAUSTED -> MIN_BYTES;
        };
    }
}
