package io.weir.node.dataplane.http3;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * Splits a request stream into frames, and checks their order (RFC 9114 §4.1, §7). Netty's five handlers for this are slow to
 * set up, and accept a stream that ends within a frame. Confined to its loop.
 */
final class Http3FrameReader {
    private static final long MAX_PUSH_ID = 0x0d;

    /** The types up to here, except DATA and HEADERS, belong to HTTP/2, to the control stream or to servers. */
    private static final long LAST_OF_HTTP2 = 0x09;

    private final Sink sink;
    private final int maxSectionBytes;
    private Step step = Step.TYPE;
    private long type;

    /** The integer that is being read; in a payload, the bytes that are left. */
    private long value;

    private int missingBytes;
    private int sections;

    /** The beginning of a field section that arrives in parts. */
    private @Nullable ByteBuf partial;

    private enum Step {
        TYPE,
        LENGTH,
        PAYLOAD,
        STOPPED
    }

    /** Buffers are valid during the call, unless retained. */
    interface Sink {
        /** @param section null if it is too large */
        void onHeaders(@Nullable ByteBuf section);

        void onData(ByteBuf data);

        /** A connection error. */
        void onError(Http3ErrorCode code, String reason);
    }

    Http3FrameReader(Sink sink, int maxSectionBytes) {
        this.sink = sink;
        this.maxSectionBytes = maxSectionBytes;
    }

    void read(ByteBuf in) {
        while (in.isReadable() && step != Step.STOPPED) {
            if (step == Step.PAYLOAD) {
                payload(in.readSlice((int) Math.min(value, in.readableBytes())));
            } else if (integer(in.readByte())) {
                if (step == Step.TYPE) {
                    type = value;
                    step = Step.LENGTH;
                } else {
                    beginPayload();
                }
            }
        }
    }

    /** Returns whether the variable-length integer (RFC 9000 §16) is complete. */
    private boolean integer(byte next) {
        if (missingBytes == 0) {
            missingBytes = 1 << (next >> 6 & 3);
            value = next & 0x3f;
        } else {
            value = value << 8 | next & 0xff;
        }
        return --missingBytes == 0;
    }

    private void beginPayload() {
        boolean expected = type == Http3Frames.DATA
                ? sections == 1
                : type == Http3Frames.HEADERS ? sections++ < 2 : type > LAST_OF_HTTP2 && type != MAX_PUSH_ID;
        step = value == 0 ? Step.TYPE : Step.PAYLOAD;
        if (!expected) {
            stop();
            sink.onError(Http3ErrorCode.H3_FRAME_UNEXPECTED, "a frame is not allowed at this point of a request");
        } else if (type == Http3Frames.HEADERS && value > maxSectionBytes) {
            stop();
            sink.onHeaders(null);
        } else if (type == Http3Frames.HEADERS && value == 0) {
            sink.onHeaders(Unpooled.EMPTY_BUFFER);
        }
    }

    /** The payload of unknown frames is skipped (RFC 9114 §9). */
    private void payload(ByteBuf part) {
        value -= part.readableBytes();
        step = value == 0 ? Step.TYPE : Step.PAYLOAD;
        if (type == Http3Frames.DATA) {
            sink.onData(part);
        } else if (type == Http3Frames.HEADERS && value == 0 && partial == null) {
            sink.onHeaders(part);
        } else if (type == Http3Frames.HEADERS) {
            collect(part);
        }
    }

    private void collect(ByteBuf part) {
        ByteBuf section = partial == null ? part.alloc().buffer(part.readableBytes()) : partial;
        section.writeBytes(part);
        partial = value == 0 ? null : section;
        if (value == 0) {
            try {
                sink.onHeaders(section);
            } finally {
                section.release();
            }
        }
    }

    /** Whether a part of a field section is held. */
    boolean isInHeaders() {
        return partial != null;
    }

    boolean isInFrame() {
        return step != Step.STOPPED && (step != Step.TYPE || missingBytes > 0);
    }

    /** Ignores all further input. */
    void stop() {
        step = Step.STOPPED;
        ReferenceCountUtil.release(partial);
        partial = null;
    }
}
