package io.weir.node.dataplane.accept;

import io.weir.node.decide.protect.Pace;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The state of an address that has open or recent connections. Thread-safe. */
final class Visitor {
    private static final int RETIRED = -1;

    final Long key;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicLong fullAt;
    private final AtomicBoolean queued = new AtomicBoolean();

    /** The result of {@link #enter}. */
    enum Entry {
        IN,
        FULL,
        /** The entry was evicted; get a new one from the table. */
        RETIRED
    }

    Visitor(Long key, long now) {
        this.key = key;
        this.fullAt = new AtomicLong(now);
    }

    /** Adds a connection if there are fewer than {@code most}. */
    Entry enter(int most) {
        int before = open.get();
        while (before >= 0 && before < most) {
            if (open.compareAndSet(before, before + 1)) {
                return Entry.IN;
            }
            before = open.get();
        }
        return before < 0 ? Entry.RETIRED : Entry.FULL;
    }

    /** Removes a connection; returns true if it was the last. */
    boolean leave() {
        return open.decrementAndGet() == 0;
    }

    boolean isOpen() {
        return open.get() > 0;
    }

    /** Whether the rate allows another connection now. If so, it is counted. */
    boolean keeps(Pace pace, long now) {
        long before = fullAt.get();
        while (pace.admits(before, now)) {
            if (fullAt.compareAndSet(before, pace.after(before, now))) {
                return true;
            }
            before = fullAt.get();
        }
        return false;
    }

    /** Retires the entry if it holds no state. Later attempts to enter fail. */
    boolean retire(long now) {
        return fullAt.get() - now <= 0 && open.compareAndSet(0, RETIRED);
    }

    /** Returns false if it is already queued for eviction. */
    boolean queue() {
        return queued.compareAndSet(false, true);
    }

    void unqueue() {
        queued.set(false);
    }
}
