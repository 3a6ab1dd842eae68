package io.weir.node.support;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How the JVM of a node is sized.
 *
 * @param machineBytes the memory of the machine, or the limit of the container
 */
public record ProcessMemory(long machineBytes, int cores, long heapBytes, String collector, long bufferBytes) {
    /** For code, stacks and native libraries. */
    private static final long OTHER_BYTES = 256L << 20;

    private static final Pattern ANONYMOUS = Pattern.compile("RssAnon:\\s*([0-9]+)");

    /** The most that the node itself can take. */
    public long neededBytes() {
        return heapBytes + bufferBytes + OTHER_BYTES;
    }

    /** What a process takes that the kernel cannot reclaim; 0 if it is unknown. */
    public static long residentBytes(long pid) {
        try {
            Matcher kibibytes = ANONYMOUS.matcher(Files.readString(Path.of("/proc/" + pid + "/status")));
            return kibibytes.find() ? Long.parseLong(kibibytes.group(1)) << 10 : 0;
        } catch (IOException _) {
            return 0;
        }
    }

    /** What the processes take that the node has started, such as the engines of the firewall. */
    public static long childBytes() {
        return ProcessHandle.current()
                .children()
                .mapToLong(child -> residentBytes(child.pid()))
                .sum();
    }

    public static ProcessMemory read() {
        String collector = ManagementFactory.getGarbageCollectorMXBeans()
                .getFirst()
                .getName()
                .split(" ", 2)[0];
        return new ProcessMemory(
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize(),
                Runtime.getRuntime().availableProcessors(),
                Runtime.getRuntime().maxMemory(),
                switch (collector) {
                    case "Copy", "MarkSweepCompact" -> "serial";
                    case "PS" -> "parallel";
                    default -> collector;
                },
                NetworkBudget.bytes());
    }
}
