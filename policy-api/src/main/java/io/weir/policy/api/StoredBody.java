package io.weir.policy.api;

import java.nio.ByteBuffer;

/**
 * The unframed, reference-counted body of a stored response. An evicted body stays valid until all readers release it.
 * Thread-safe.
 */
public interface StoredBody {
    /** The empty body. */
    StoredBody NONE = of(ByteBuffer.allocate(0));

    long length();

    /** A view of up to {@code max} bytes from {@code position}, non-empty if any remain. Valid while retained. */
    ByteBuffer from(long position, int max);

    /** Adds a reference; returns false if the body is already freed. */
    boolean retain();

    /** Drops one reference. */
    void release();

    /** Wraps a garbage-collected buffer, whose content and position must not change. */
    static StoredBody of(ByteBuffer bytes) {
        return new StoredBody() {
            @Override
            public long length() {
                return bytes.remaining();
            }

            @Override
            public ByteBuffer from(long position, int max) {
                int start = bytes.position() + (int) position;
                return bytes.slice(start, Math.min(max, bytes.limit() - start));
            }

            @Override
            public boolean retain() {
                return true;
            }

            @Override
            public void release() {}
        };
    }
}
