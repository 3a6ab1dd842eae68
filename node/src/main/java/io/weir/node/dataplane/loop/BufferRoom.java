package io.weir.node.dataplane.loop;

import io.netty.util.internal.PlatformDependent;

/**
 * The direct memory shared by all loops ({@code io.netty.maxDirectMemory}). A loop that runs out while reading dies
 * with all its connections, so check here before any optional buffering.
 */
public final class BufferRoom {
    /** The other half is reserved for I/O. */
    private static final long MAX_KEPT = PlatformDependent.maxDirectMemory() / 2;

    private BufferRoom() {}

    /** Whether there is room for optional buffering. Costs one counter read. */
    public static boolean isLeft() {
        return PlatformDependent.usedDirectMemory() < MAX_KEPT;
    }
}
