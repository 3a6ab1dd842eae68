package io.weir.node.dataplane.http3;

import io.netty.buffer.ByteBuf;

/** Encodes the frames of responses (RFC 9114 §7). */
final class Http3Frames {
    static final int DATA = 0;
    static final int HEADERS = 1;

    /** A type of one byte and a length of up to eight. */
    static final int MAX_HEADER_BYTES = 9;

    private Http3Frames() {}

    /** Writes the type and the length, as variable-length integers (RFC 9000 §16). */
    static ByteBuf begin(ByteBuf out, int type, int length) {
        out.writeByte(type);
        if (length < 1 << 14) {
            return length < 1 << 6 ? out.writeByte(length) : out.writeShort(0x4000 | length);
        }
        return length < 1 << 30 ? out.writeInt(0x8000_0000 | length) : out.writeLong(0xc000_0000_0000_0000L | length);
    }
}
