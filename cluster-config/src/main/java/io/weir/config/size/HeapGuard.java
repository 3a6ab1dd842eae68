package io.weir.config.size;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Aborts a task before it exhausts the heap, which would terminate the JVM. A full collection always precedes
 * exhaustion, so usage after a collection is a reliable signal. One per task; not thread-safe.
 */
public final class HeapGuard {
    /** Never aborts. */
    public static final HeapGuard NONE = new HeapGuard(() -> 0, () -> 0, Long.MAX_VALUE);

    /** Headroom for requests and for large one-off string copies. */
    private static final long KEPT_FREE = 48L * 1024 * 1024;

    private static final int MAX_PERCENT = 85;

    private final LongSupplier collections;
    private final LongSupplier inUse;
    private final long max;
    private final long before;

    /**
     * @param collections the garbage collection count
     * @param inUse bytes in use after the last collection
     * @param max the limit on {@code inUse}
     */
    public HeapGuard(LongSupplier collections, LongSupplier inUse, long max) {
        this.collections = collections;
        this.inUse = inUse;
        this.max = max;
        this.before = collections.getAsLong();
    }

    /** For work that begins now. */
    public static HeapGuard start() {
        return OldGeneration.POOL.map(HeapGuard::of).orElse(NONE);
    }

    private static HeapGuard of(MemoryPoolMXBean pool) {
        long size = pool.getUsage().getMax();
        long max = size < 0 ? Long.MAX_VALUE : Math.max(size / 2, Math.min(size / 100 * MAX_PERCENT, size - KEPT_FREE));
        return new HeapGuard(OldGeneration::collections, () -> used(pool.getCollectionUsage()), max);
    }

    private static long used(MemoryUsage usage) {
        return usage == null ? 0 : usage.getUsed();
    }

    /**
     * Call periodically.
     *
     * @throws HeapFullException if the heap is nearly full
     */
    public void check() {
        if (collections.getAsLong() != before && inUse.getAsLong() > max) {
            throw new HeapFullException(Runtime.getRuntime().maxMemory());
        }
    }

    /** The old generation. */
    private static final class OldGeneration {
        static final Optional<MemoryPoolMXBean> POOL = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isCollectionUsageThresholdSupported())
                .max(Comparator.comparingLong(pool -> pool.getUsage().getMax()));

        private static final GarbageCollectorMXBean[] COLLECTORS =
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        // G1's other collections leave the last reading as it is, or count garbage.
                        .filter(collector -> !collector.getName().matches("G1 (Young|Concurrent) .*"))
                        .filter(collector -> POOL.isPresent()
                                && java.util.List.of(collector.getMemoryPoolNames())
                                        .contains(POOL.get().getName()))
                        .toArray(GarbageCollectorMXBean[]::new);

        static long collections() {
            long count = 0;
            for (GarbageCollectorMXBean collector : COLLECTORS) {
                count += collector.getCollectionCount();
            }
            return count;
        }
    }

    /** A configuration needs more memory than the process may have. */
    public static final class HeapFullException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String reason;

        HeapFullException(long heapBytes) {
            this("the configuration does not fit into the heap of " + (heapBytes >> 20) + " MiB"
                    + MemoryEstimate.REMEDY);
        }

        private HeapFullException(String reason) {
            super(reason);
            this.reason = reason;
        }

        public String reason() {
            return reason;
        }
    }
}
