package io.weir.node.status;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * How the JVM of a node is sized.
 *
 * @param machineBytes the memory of the machine, or the limit of the container
 */
record ProcessMemory(long machineBytes, int cores, long heapBytes, String collector, long bufferBytes) {
    static ProcessMemory read(long bufferBytes) {
        String collector =
                ManagementFactory.getGarbageCollectorMXBeans().get(0).getName().split(" ", 2)[0];
        return new ProcessMemory(
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize(),
                Runtime.getRuntime().availableProcessors(),
                Runtime.getRuntime().maxMemory(),
                switch (collector) {
                    case "Copy", "MarkSweepCompact" -> "serial";
                    case "PS" -> "parallel";
                    default -> collector;
                },
                bufferBytes);
    }
}
