package io.weir.node.dataplane.loop;

import io.netty.buffer.ByteBuf;
import io.netty.util.internal.PlatformDependent;

/**
 * The direct memory shared by all loops ({@code io.netty.maxDirectMemory}). A loop that runs out while reading dies
 * with all its connections, so check here before any optional buffering.
 */
public final class DirectBuffers {

    /** The other half is reserved for I/O. */
    private static final long MAX_KEPT = PlatformDependent.maxDirectMemory() / 2;

    private DirectBuffers() {}

    /** Whether there is room for optional buffering. Costs one counter read. */
    public static boolean hasRoom() {
        return PlatformDependent.usedDirectMemory() < MAX_KEPT;
    }

    /** Concatenates into a new buffer and releases both. Slices of the old one may still be in flight. */
    public static ByteBuf join(ByteBuf before, ByteBuf more) {
        ByteBuf both = before.alloc().buffer(before.readableBytes() + more.readableBytes());
        both.writeBytes(before).writeBytes(more);
        before.release();
        more.release();
        return both;
    }
}
