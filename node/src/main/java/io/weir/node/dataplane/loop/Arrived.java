package io.weir.node.dataplane.loop;

import io.netty.buffer.ByteBuf;

/** Helpers for network buffers. */
public final class Arrived {
    private Arrived() {}

    /** Concatenates into a new buffer and releases both. Slices of the old one may still be in flight. */
    public static ByteBuf join(ByteBuf before, ByteBuf more) {
        ByteBuf both = before.alloc().buffer(before.readableBytes() + more.readableBytes());
        both.writeBytes(before).writeBytes(more);
        before.release();
        more.release();
        return both;
    }
}
