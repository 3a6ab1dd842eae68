package io.weir.node.dataplane.loop;

import io.netty.util.internal.PlatformDependent;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The adaptive receive window of an HTTP/2 stream (RFC 9113 §5.2). It grows while the receiver keeps up, to cover the
 * bandwidth-delay product. Total growth across streams is capped, to bound buffering if receivers slow down. Confined
 * to its loop.
 */
public final class StreamWindow {
    /** 40 ms at 100 MB/s. */
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    /** The limit on total growth across all streams. */
    private static final long MAX_ALL_BYTES = PlatformDependent.maxDirectMemory() / 4;

    /** The growth factor; each step costs a round trip. */
    private static final int GROWTH = 4;

    private static final AtomicLong ALL = new AtomicLong();

    private int size;
    private int taken;
    private int grown;

    /** @param size the advertised initial window */
    public StreamWindow(int size) {
        this.size = size;
    }

    /**
     * Records consumed bytes and returns the window growth, usually 0.
     *
     * @param idle whether the receiver has consumed everything and awaits more
     */
    public int taken(int bytes, boolean idle) {
        taken += bytes;
        if (!idle || taken < size / 2 || size >= MAX_BYTES || !DirectBuffers.hasRoom()) {
            return 0;
        }
        taken = 0;
        int more = Math.min(GROWTH * size, MAX_BYTES) - size;
        if (ALL.addAndGet(more) > MAX_ALL_BYTES) {
            ALL.addAndGet(-more);
            return 0;
        }
        grown += more;
        size += more;
        return more;
    }

    /** Returns this window's growth to the shared budget. */
    public void close() {
        ALL.addAndGet(-grown);
        grown = 0;
        size = MAX_BYTES;
    }
}
