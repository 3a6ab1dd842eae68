package io.weir.node.state.decide;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The part of the heap for one kind of state whose keys clients choose, and which must not be forgotten early. Its user refuses new keys
 * while there is no room. Sizes are estimates. Thread-safe.
 */
public final class KeyCapacity {
    /** Regular scans of more keys would take a whole core. */
    private static final long MAX_BYTES = 1L << 30;

    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();
    private final LongAdder refusals = new LongAdder();

    public KeyCapacity(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** @param part such as 3 for a third */
    public static KeyCapacity ofHeap(int part) {
        return new KeyCapacity(Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / part));
    }

    public boolean hasRoom() {
        return bytes.get() < maxBytes;
    }

    /** A further eighth is for keys that another node has accepted while it still had room. */
    public boolean hasReserve() {
        return bytes.get() < maxBytes + maxBytes / 8;
    }

    /** @param change negative for keys that are gone */
    public void add(long change) {
        bytes.addAndGet(change);
    }

    public void set(long total) {
        bytes.set(total);
    }

    public void countRefusal() {
        refusals.increment();
    }

    public long refusals() {
        return refusals.sum();
    }

    /**
     * Present above three quarters.
     *
     * @param what the state, in the plural
     */
    public Optional<String> warning(String what) {
        long percent = bytes.get() * 100 / maxBytes;
        if (percent <= 75) {
            return Optional.empty();
        }
        return Optional.of("low on memory: " + what
                + (percent < 100
                        ? " use " + percent + " % of their part of the heap"
                        : " fill their part of the heap, so new keys are refused"));
    }
}
