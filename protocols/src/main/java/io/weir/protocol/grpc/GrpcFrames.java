package io.weir.protocol.grpc;

import java.util.Arrays;

/**
 * Decodes gRPC frames (a flag byte, a four-byte length, the message) from arbitrary chunks. Buffers at most one message
 * and the rest of its chunk. One per stream; not thread-safe.
 */
public final class GrpcFrames {
    /** Flag of a frame: its message is compressed. */
    public static final int COMPRESSED = 1;

    /** Flag of a gRPC-Web frame that carries trailers. */
    public static final int TRAILERS = 0x80;

    /** Bytes before a message. */
    public static final int PREFIX = 5;

    private static final byte[] NOTHING = new byte[0];

    private final int maxBytes;
    private byte[] held = NOTHING;
    private int from;
    private int to;
    private int flags;
    private byte[] message = NOTHING;

    /** @param maxBytes of one message */
    public GrpcFrames(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The result of {@link #next}. */
    public enum Found {
        /** A message is available from {@link #message}. */
        MESSAGE,
        /** More bytes are needed. */
        NOTHING,
        /** A message exceeds the limit; the stream cannot continue. */
        TOO_LARGE,
        /** The flags are invalid; the stream cannot continue. */
        MALFORMED
    }

    /** A frame around {@code message}. */
    public static byte[] frame(int flags, byte[] message) {
        byte[] frame = new byte[PREFIX + message.length];
        prefix(frame, 0, flags, message.length);
        System.arraycopy(message, 0, frame, PREFIX, message.length);
        return frame;
    }

    /** Writes the first {@link #PREFIX} bytes of a frame to {@code to} from {@code at} on. */
    public static void prefix(byte[] to, int at, int flags, int length) {
        to[at] = (byte) flags;
        to[at + 1] = (byte) (length >>> 24);
        to[at + 2] = (byte) (length >>> 16);
        to[at + 3] = (byte) (length >>> 8);
        to[at + 4] = (byte) length;
    }

    /** Copies more input. */
    public void add(byte[] bytes, int start, int length) {
        if (held.length - to < length) {
            byte[] room = held.length >= to - from + length ? held : new byte[roomFor(to - from + length)];
            System.arraycopy(held, from, room, 0, to - from);
            held = room;
            to -= from;
            from = 0;
        }
        System.arraycopy(bytes, start, held, to, length);
        to += length;
    }

    private static int roomFor(int bytes) {
        return Math.max(bytes, Integer.highestOneBit(Math.max(bytes, 256) - 1) << 1);
    }

    /** Decodes the next message. {@link Found#TOO_LARGE} and {@link Found#MALFORMED} are final. */
    public Found next() {
        if (to - from < PREFIX) {
            return Found.NOTHING;
        }
        int seen = held[from] & 0xff;
        if ((seen & ~(COMPRESSED | TRAILERS)) != 0) {
            return Found.MALFORMED;
        }
        long length = (held[from + 1] & 0xffL) << 24
                | (held[from + 2] & 0xff) << 16
                | (held[from + 3] & 0xff) << 8
                | held[from + 4] & 0xff;
        if (length > maxBytes) {
            return Found.TOO_LARGE;
        }
        if (to - from - PREFIX < length) {
            return Found.NOTHING;
        }
        flags = seen;
        message = Arrays.copyOfRange(held, from + PREFIX, from + PREFIX + (int) length);
        from += PREFIX + (int) length;
        if (from == to) {
            from = 0;
            to = 0;
        }
        return Found.MESSAGE;
    }

    /** Flags of the frame that {@link #next} found. */
    public int flags() {
        return flags;
    }

    /** The message that {@link #next} found. The caller owns the array. */
    public byte[] message() {
        return message;
    }

    /** Whether no partial frame is buffered. */
    public boolean isEmpty() {
        return from == to;
    }
}
