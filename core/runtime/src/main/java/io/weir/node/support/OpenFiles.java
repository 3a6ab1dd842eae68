package io.weir.node.support;

import com.sun.management.UnixOperatingSystemMXBean;

/** The file descriptors of this process. */
public final class OpenFiles {
    private OpenFiles() {}

    /** How many are open. Counting needs one more, so the JDK fails when all are in use. */
    public static long count(UnixOperatingSystemMXBean system) {
        try {
            return system.getOpenFileDescriptorCount();
        } catch (InternalError _) {
            return system.getMaxFileDescriptorCount();
        }
    }
}
