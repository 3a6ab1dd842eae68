package io.weir.policy.api.support;

import java.util.concurrent.atomic.AtomicLong;

/** A heap budget for data whose volume clients and backends control, so that they cannot exhaust the heap. Thread-safe. */
public final class HeapBudget {
    /** For responses being received into the caches. */
    public static final HeapBudget ARRIVING_RESPONSES = new HeapBudget(4);

    /** For request and response bodies that are buffered for filters. */
    public static final HeapBudget COLLECTED_BODIES = new HeapBudget(4);

    /** For copies of requests that are sent to mirrors. */
    public static final HeapBudget MIRRORED_REQUESTS = new HeapBudget(16);

    private final long max;
    private final AtomicLong taken = new AtomicLong();

    private HeapBudget(int partOfHeap) {
        max = Runtime.getRuntime().maxMemory() / partOfHeap;
    }

    /** Reserves the bytes; returns false if they do not fit. */
    public boolean tryReserve(long bytes) {
        if (taken.addAndGet(bytes) <= max) {
            return true;
        }
        taken.addAndGet(-bytes);
        return false;
    }

    /** Accounts for already allocated bytes, even beyond the limit. */
    public void add(long bytes) {
        taken.addAndGet(bytes);
    }

    /** If false, work that would allocate more must wait or be rejected. */
    public boolean hasRoom() {
        return taken.get() < max;
    }

    public void release(long bytes) {
        // Most requests have reserved nothing, and must not write to a counter that all event loops share.
        if (bytes != 0) {
            taken.addAndGet(-bytes);
        }
    }
}
