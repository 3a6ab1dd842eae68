package io.weir.policy.cache.memory;

import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/** Atomic reference counting. The creator holds the first reference; a count of zero is final. */
public final class RefCounts {
    private RefCounts() {}

    /** Returns false if already freed. */
    public static <T> boolean retain(AtomicIntegerFieldUpdater<T> holders, T of) {
        for (int count = holders.get(of); count > 0; count = holders.get(of)) {
            if (holders.compareAndSet(of, count, count + 1)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true for the last reference, whose holder must free the object. */
    public static <T> boolean release(AtomicIntegerFieldUpdater<T> holders, T of) {
        int left = holders.decrementAndGet(of);
        if (left < 0) {
            throw new IllegalStateException("released more often than retained");
        }
        return left == 0;
    }
}
