package io.weir.protocol.grpc;

/** Follows the boundaries of gRPC frames without holding their bytes. One per stream; not thread-safe. */
public final class GrpcFrameScanner {
    /** The bytes seen of an incomplete prefix. */
    private int prefix;

    /** The length so far while in a prefix, then the rest of the message. */
    private long left;

    /** Takes the next bytes of the stream. */
    public void follow(byte[] bytes) {
        int at = 0;
        while (at < bytes.length) {
            if (prefix == 0 && left > 0) {
                int skipped = (int) Math.min(left, bytes.length - at);
                left -= skipped;
                at += skipped;
            } else {
                left = prefix == 0 ? 0 : left << 8 | bytes[at] & 0xff;
                prefix = (prefix + 1) % GrpcFrames.PREFIX;
                at++;
            }
        }
    }

    /** Whether another frame may begin here. */
    public boolean atBoundary() {
        return prefix == 0 && left == 0;
    }
}
