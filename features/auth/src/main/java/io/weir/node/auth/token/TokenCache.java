package io.weir.node.auth.token;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A bounded, 8-way set-associative cache keyed by a token's SHA-256, with clock eviction. Lookups take no lock and
 * allocate nothing. Concurrent puts may lose an entry, which is then recomputed. Thread-safe.
 */
final class TokenCache<E extends TokenCache.Entry> {
    private static final int WAYS = 8;
    private static final int MAX_GROWTH = 8;

    /** A cached result for one token. */
    abstract static class Entry {
        private final byte[] hash;
        private final long endSeconds;
        private volatile boolean used = true;

        /** @param endSeconds the expiry in Unix time */
        Entry(byte[] hash, long endSeconds) {
            this.hash = hash;
            this.endSeconds = endSeconds;
        }
    }

    private final AtomicReferenceArray<@Nullable E> places;
    private final int setMask;

    /**
     * The size for a cache that grows with the heap. A place that is not in use costs four bytes, a token 150 bytes and its claims, and a busy one about 2 kB.
     *
     * @param min a power of two: the size for a heap of 256 MiB
     */
    static int sizeFor(long heapBytes, int min) {
        // Collectors report a little less than -Xmx.
        long times = (heapBytes + heapBytes / 8) / (256 << 20);
        return min * (int) Long.highestOneBit(Math.max(1, Math.min(MAX_GROWTH, times)));
    }

    static int sizeForHeap(int min) {
        return sizeFor(Runtime.getRuntime().maxMemory(), min);
    }

    /** @param size a power of two, at least 8 */
    TokenCache(int size) {
        places = new AtomicReferenceArray<>(size);
        setMask = size / WAYS - 1;
    }

    /** The entry for this hash, or null. */
    @Nullable
    E find(byte[] hash) {
        int start = start(hash);
        for (int i = start; i < start + WAYS; i++) {
            E entry = places.get(i);
            if (entry != null && Arrays.equals(((Entry) entry).hash, hash)) {
                if (!((Entry) entry).used) {
                    ((Entry) entry).used = true;
                }
                return entry;
            }
        }
        return null;
    }

    void put(E entry, long nowSeconds) {
        places.set(place(((Entry) entry).hash, nowSeconds), entry);
    }

    private int place(byte[] hash, long nowSeconds) {
        int start = start(hash);
        int unused = -1;
        for (int i = start; i < start + WAYS; i++) {
            Entry there = places.get(i);
            if (there == null || there.endSeconds <= nowSeconds || Arrays.equals(there.hash, hash)) {
                return i;
            }
            unused = unused < 0 && !there.used ? i : unused;
        }
        return unused >= 0 ? unused : clear(start, hash);
    }

    private int clear(int start, byte[] hash) {
        for (int i = start; i < start + WAYS; i++) {
            Entry there = places.get(i);
            if (there != null) {
                there.used = false;
            }
        }
        return start + (hash[4] & (WAYS - 1));
    }

    private int start(byte[] hash) {
        int number = (hash[0] & 0xff) << 24 | (hash[1] & 0xff) << 16 | (hash[2] & 0xff) << 8 | hash[3] & 0xff;
        return (number & setMask) * WAYS;
    }
}
