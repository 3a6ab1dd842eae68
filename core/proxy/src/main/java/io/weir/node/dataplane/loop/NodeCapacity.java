package io.weir.node.dataplane.loop;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * What a node can hold at once. Beyond it, new connections and requests are rejected, so that the process keeps the heap
 * and the file descriptors that its control plane needs.
 *
 *
 * @param sockets connections to clients and endpoints
 * @param requests requests in progress, including WebSockets
 */
public record NodeCapacity(int sockets, int requests) {
    /** For jars, data files, logs, the admin API and other nodes. */
    private static final int RESERVED_FILES = 512;
    /** Measured heap use, rounded up. Sockets and requests may each take a third of the heap. */
    private static final int SOCKET_HEAP_BYTES = 2560;

    private static final int REQUEST_HEAP_BYTES = 5120;

    public static NodeCapacity ofProcess() {
        long files = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Integer.MAX_VALUE;
        return of(Runtime.getRuntime().maxMemory(), files);
    }

    static NodeCapacity of(long heapBytes, long files) {
        long byFiles = files - Math.min(RESERVED_FILES, files / 2);
        return new NodeCapacity((int) Math.min(byFiles, heapBytes / 3 / SOCKET_HEAP_BYTES), (int)
                Math.min(Integer.MAX_VALUE, heapBytes / 3 / REQUEST_HEAP_BYTES));
    }
}
