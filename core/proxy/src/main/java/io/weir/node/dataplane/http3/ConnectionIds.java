package io.weir.node.dataplane.http3;

import io.netty.handler.codec.quic.QuicConnectionIdGenerator;
import java.nio.ByteBuffer;

/** Random connection ids whose first two bytes, modulo the number of loops, name the loop that owns the connection. */
final class ConnectionIds implements QuicConnectionIdGenerator {
    static final int LENGTH = 16;

    private final int loop;
    private final int loops;

    ConnectionIds(int loop, int loops) {
        this.loop = loop;
        this.loops = loops;
    }

    /** @param prefix the first two bytes of an id, unsigned */
    int loopOf(int prefix) {
        return prefix % loops;
    }

    @Override
    public ByteBuffer newId(int length) {
        ByteBuffer id = QuicConnectionIdGenerator.randomGenerator().newId(length);
        int multiple = Short.toUnsignedInt(id.getShort(0)) % (0x10000 / loops);
        return id.putShort(0, (short) (multiple * loops + loop));
    }

    @Override
    public ByteBuffer newId(ByteBuffer input, int length) {
        return newId(length);
    }

    @Override
    public int maxConnectionIdLength() {
        return LENGTH;
    }

    @Override
    public boolean isIdempotent() {
        return false;
    }
}
