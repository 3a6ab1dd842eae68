package io.weir.node.dataplane.http2;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

/**
 * Inspects all incoming frames of a connection without consuming them, including those later ignored for closed or
 * unknown streams. Tracks their cost and unfinished header blocks (RFC 9113 §10.5).
 */
final class FrameWatch {
    private static final int PREFACE = 24;
    private static final int HEADER = 9;
    private static final int SETTINGS_COST = 10;
    private static final int PING_COST = 2;

    private final Calm calm;
    /** Bytes to skip: the preface or the rest of a frame. */
    private int passing = PREFACE;

    private final byte[] header = new byte[HEADER];
    private int known;
    /** A header block is waiting for CONTINUATION. */
    private boolean goesOn;

    FrameWatch(Calm calm) {
        this.calm = calm;
    }

    /** Whether a header or trailer block is incomplete. */
    boolean inHead() {
        return goesOn || known > 3 && isHead(header[3]);
    }

    private static boolean isHead(byte type) {
        return type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION;
    }

    void look(ByteBuf in) throws Http2Exception {
        int at = in.readerIndex();
        int end = in.writerIndex();
        while (at < end) {
            if (passing > 0) {
                int passed = Math.min(passing, end - at);
                passing -= passed;
                at += passed;
                if (passing == 0) {
                    known = 0;
                }
            } else {
                header[known++] = in.getByte(at++);
                if (known == HEADER) {
                    begun();
                }
            }
        }
    }

    /** Called when a frame header is complete. */
    private void begun() throws Http2Exception {
        passing = (header[0] & 0xff) << 16 | (header[1] & 0xff) << 8 | header[2] & 0xff;
        byte type = header[3];
        if (isHead(type)) {
            goesOn = (header[4] & Http2Flags.END_HEADERS) == 0;
        }
        if (passing == 0) {
            known = 0;
        }
        calm.noise(cost(type));
    }

    private static int cost(byte type) {
        return switch (type) {
            case Http2FrameTypes.HEADERS, Http2FrameTypes.CONTINUATION -> 0; // limited separately
            case Http2FrameTypes.SETTINGS, Http2FrameTypes.GO_AWAY -> SETTINGS_COST;
            case Http2FrameTypes.PING -> PING_COST;
            default -> 1;
        };
    }
}
