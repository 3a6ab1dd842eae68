package io.weir.node.telemetry;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.weir.node.support.CollectorPauses;
import io.weir.node.support.OpenFiles;
import io.weir.node.telemetry.Measure.LatencyBuckets;
import io.weir.policy.api.support.NativeBlock;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import kamon.tag.TagSet;

/** The metrics of heap, garbage collection, threads, CPU and files. */
final class ProcessMetrics {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private ProcessMetrics() {}

    static void report(Instruments to, CollectorPauses pauses) {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        to.count(Metric.PROCESS_CPU, TagSet.Empty(), system.getProcessCpuTime() / NANOS_PER_MILLI);
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            TagSet tags = TagSet.of("collector", collector.getName());
            to.count(Metric.JVM_GC_PAUSE, tags, collector.getCollectionTime());
            to.count(Metric.JVM_GC_RUNS, tags, collector.getCollectionCount());
        }
        // The histogram exists before the first pause, so that a rate counts that one too.
        to.record(Metric.JVM_GC_PAUSE_DURATION, TagSet.Empty(), 0, 0);
        pauses.countsByMillis()
                .forEach((millis, count) -> to.record(
                        Metric.JVM_GC_PAUSE_DURATION,
                        TagSet.Empty(),
                        LatencyBuckets.bucketOf(millis * NANOS_PER_MILLI),
                        count));
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        set(to, Metric.JVM_HEAP_USED, heap.getUsed());
        set(to, Metric.JVM_HEAP_MAX, heap.getMax());
        set(to, Metric.JVM_DIRECT_MEMORY, directMemory());
        set(to, Metric.JVM_THREADS, ManagementFactory.getThreadMXBean().getThreadCount());
        if (system instanceof UnixOperatingSystemMXBean unix) {
            set(to, Metric.PROCESS_OPEN_FILES, OpenFiles.count(unix));
            set(to, Metric.PROCESS_MAX_FILES, unix.getMaxFileDescriptorCount());
        }
    }

    private static long directMemory() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum()
                + NativeBlock.total();
    }

    private static void set(Instruments to, Metric metric, long value) {
        to.gauge(metric, TagSet.Empty(), (double) value);
    }
}
