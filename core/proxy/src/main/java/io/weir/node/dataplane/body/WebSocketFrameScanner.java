package io.weir.node.dataplane.body;

import io.netty.buffer.ByteBuf;

/**
 * Tracks frame boundaries in one direction of a WebSocket (RFC 6455 §5.2), so that the gateway can insert a frame.
 * Reads only frame headers and accepts any frame whose end can be determined. Single-threaded.
 */
public final class WebSocketFrameScanner {
    private static final int CLOSE = 8;
    private static final int MIN_HEAD_LENGTH = 2;
    private static final int MASK = 4;
    private static final int TWO_BYTES = 126;
    private static final int EIGHT_BYTES = 127;

    /** Frame header bytes read so far; 0 between frames. */
    private int head;

    private int lengthEnd;
    private int headLength;
    private int opcode;
    private long left;
    private boolean closed;
    private boolean lost;

    /** Whether the next byte begins a frame. */
    public boolean atBoundary() {
        return head == 0 && !lost;
    }

    /** Whether a Close frame has passed, after which nothing may be sent. */
    public boolean closed() {
        return closed;
    }

    /** Whether framing was lost; no further boundary is then reported. */
    public boolean lost() {
        return lost;
    }

    /** Scans {@code in[start, end)}. */
    public void follow(ByteBuf in, int start, int end) {
        int at = start;
        while (at < end && !lost) {
            at = step(in, at, end);
        }
    }

    /** Scans to the next boundary, which may be {@code start}. Returns its index, or {@code end}. */
    public int followToBoundary(ByteBuf in, int start, int end) {
        int at = start;
        while (at < end && !lost && head != 0) {
            at = step(in, at, end);
        }
        return lost ? end : at;
    }

    private int step(ByteBuf in, int at, int end) {
        if (head < MIN_HEAD_LENGTH || head < headLength) {
            headByte(in.getByte(at));
            return at + 1;
        }
        int count = (int) Math.min(left, end - at);
        left -= count;
        endIfComplete();
        return at + count;
    }

    private void headByte(byte b) {
        if (head == 0) {
            opcode = b & 0xf;
        } else if (head == 1) {
            int declared = b & 0x7f;
            lengthEnd = MIN_HEAD_LENGTH + (declared == EIGHT_BYTES ? 8 : declared == TWO_BYTES ? 2 : 0);
            headLength = lengthEnd + (b < 0 ? MASK : 0);
            left = declared < TWO_BYTES ? declared : 0;
        } else if (head < lengthEnd) {
            left = left << 8 | b & 0xff;
        }
        head++;
        if (left < 0) {
            lost = true; // the most significant bit must be 0
        } else if (head >= MIN_HEAD_LENGTH && head == headLength) {
            endIfComplete();
        }
    }

    private void endIfComplete() {
        if (left == 0) {
            head = 0;
            headLength = 0;
            closed |= opcode == CLOSE;
        }
    }
}
