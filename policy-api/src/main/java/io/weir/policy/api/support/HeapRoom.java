package io.weir.policy.api.support;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A part of the heap for bytes that clients and backends decide about: how many there are at once is theirs to choose, and a node without
 * heap ends. Thread-safe.
 */
public final class HeapRoom {
    /** What is on its way to the caches, until it is complete. */
    public static final HeapRoom ARRIVING_ANSWERS = new HeapRoom();

    /** Of requests whose filters want the whole body. */
    public static final HeapRoom COLLECTED_BODIES = new HeapRoom();

    private static final int PART = 4;

    private final long most = Runtime.getRuntime().maxMemory() / PART;
    private final AtomicLong taken = new AtomicLong();

    private HeapRoom() {}

    /** False: there is no room for so many bytes now. */
    public boolean take(long bytes) {
        if (taken.addAndGet(bytes) <= most) {
            return true;
        }
        taken.addAndGet(-bytes);
        return false;
    }

    /** Takes it whether there is room or not: for what is there already. */
    public void add(long bytes) {
        taken.addAndGet(bytes);
    }

    /** False: whoever would make more of what is there has to wait, or refuse. */
    public boolean isLeft() {
        return taken.get() < most;
    }

    public void giveBack(long bytes) {
        taken.addAndGet(-bytes);
    }
}
