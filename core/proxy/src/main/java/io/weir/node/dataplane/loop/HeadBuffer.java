package io.weir.node.dataplane.loop;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.weir.protocol.http.Digits;
import java.util.Arrays;

/** A per-loop scratch buffer for assembling a head before writing it in one piece. */
public final class HeadBuffer {

    private byte[] bytes = new byte[4096];
    private int length;

    public HeadBuffer clear() {
        length = 0;
        return this;
    }

    public int length() {
        return length;
    }

    /** The backing array, valid from 0 to {@link #length} until the next append. */
    public byte[] bytes() {
        return bytes;
    }

    public HeadBuffer add(byte[] source) {
        return add(source, 0, source.length);
    }

    public HeadBuffer add(byte[] source, int start, int end) {
        int count = end - start;
        ensureCapacity(count);
        System.arraycopy(source, start, bytes, length, count);
        length += count;
        return this;
    }

    public HeadBuffer add(char ascii) {
        ensureCapacity(1);
        bytes[length++] = (byte) ascii;
        return this;
    }

    /** Characters up to U+00FF. */
    public HeadBuffer add(String latin1) {
        int count = latin1.length();
        ensureCapacity(count);
        for (int i = 0; i < count; i++) {
            bytes[length++] = (byte) latin1.charAt(i);
        }
        return this;
    }

    /** @param value 0 or more */
    public HeadBuffer number(long value) {
        ensureCapacity(Digits.MAX);
        length = Digits.write(bytes, length, value);
        return this;
    }

    public HeadBuffer line() {
        ensureCapacity(2);
        bytes[length++] = '\r';
        bytes[length++] = '\n';
        return this;
    }

    private void ensureCapacity(int more) {
        if (bytes.length - length < more) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + more));
        }
    }

    /** Copies the content to a new buffer with room for {@code more} bytes. */
    public ByteBuf toBuffer(ByteBufAllocator allocator, int more) {
        return allocator.buffer(length + more).writeBytes(bytes, 0, length);
    }

    public void writeTo(ByteBuf out) {
        out.writeBytes(bytes, 0, length);
    }
}
