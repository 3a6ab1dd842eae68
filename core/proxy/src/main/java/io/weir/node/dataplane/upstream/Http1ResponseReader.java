package io.weir.node.dataplane.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.protocol.http.ParsedResponse;
import org.jspecify.annotations.Nullable;

/**
 * Parses successive HTTP/1.1 responses on one upstream connection and passes head and body to the exchange's {@link
 * ResponseSink}.
 */
final class Http1ResponseReader {
    private static final int USUAL_HEAD = 4096;

    private final Http1UpstreamConnection connection;
    private final HeadScratch scratch;
    private final BodyReader body = new BodyReader();
    private @Nullable ResponseSink sink;
    private @Nullable ByteBuf partial;
    private boolean headRequest;
    private boolean headRead;
    private boolean keeps;
    private boolean tunnel;

    Http1ResponseReader(Http1UpstreamConnection connection, HeadScratch scratch) {
        this.connection = connection;
        this.scratch = scratch;
    }

    void begin(ResponseSink newSink, boolean isHead) {
        sink = newSink;
        headRequest = isHead;
        headRead = false;
    }

    /** The current sink, or null if there is none. */
    @Nullable
    ResponseSink sink() {
        return sink;
    }

    /** Detaches the sink. */
    void detach() {
        sink = null;
    }

    /** Whether the head has been received. */
    boolean isBegun() {
        return headRead;
    }

    /** Without framing. The count lasts until the next head arrives. */
    long bodyBytes() {
        return body.data();
    }

    boolean isTunnel() {
        return tunnel;
    }

    /** Whether the body is delimited by connection close. */
    boolean endsWithConnection() {
        return headRead && body.framing() == BodyReader.Framing.CLOSE;
    }

    /** Takes ownership of the buffer. */
    void read(ByteBuf more) {
        ByteBuf in = join(more);
        try {
            if (sink != null) {
                readOn(in);
            } else if (!tunnel) {
                connection.close(); // unsolicited data
            }
        } finally {
            in.release();
        }
    }

    private ByteBuf join(ByteBuf more) {
        ByteBuf before = partial;
        if (before == null) {
            return more;
        }
        partial = null;
        before.writeBytes(more);
        more.release();
        return before;
    }

    private void readOn(ByteBuf in) {
        ResponseSink whose = sink;
        while (whose != null && !headRead) {
            int headEnd = parseHead(in);
            if (headEnd == ParsedResponse.MORE) {
                return;
            }
            if (headEnd == ParsedResponse.BAD) {
                fail();
                return;
            }
            in.skipBytes(headEnd);
            if (scratch.head.status() >= 200 || becomesTunnel(whose)) {
                takeHead(in, whose);
                return;
            }
            if (!interim(whose) || !in.isReadable()) {
                return;
            }
            whose = sink;
        }
        if (whose != null) {
            takeBody(in, whose);
        }
    }

    /** Returns the end of the head. Buffers the bytes if it is incomplete. */
    private int parseHead(ByteBuf in) {
        int available = in.readableBytes();
        int count = Math.min(available, USUAL_HEAD);
        int end = parse(in, count);
        if (end == ParsedResponse.MORE && count < available) {
            count = Math.min(available, HeadScratch.MAX_LENGTH);
            end = parse(in, count);
        }
        if (end == ParsedResponse.MORE) {
            if (count == HeadScratch.MAX_LENGTH) {
                return ParsedResponse.BAD;
            }
            partial = in.alloc().buffer(available + USUAL_HEAD).writeBytes(in);
        }
        return end;
    }

    private int parse(ByteBuf in, int count) {
        in.getBytes(in.readerIndex(), scratch.bytes, 0, count);
        return scratch.head.parseLenient(scratch.bytes, count);
    }

    private boolean becomesTunnel(ResponseSink whose) {
        tunnel = scratch.head.status() == 101 && whose.acceptsTunnel(scratch.head);
        return tunnel;
    }

    /** Returns whether to keep reading. The gateway has already sent 100, and a 101 here is unsolicited. */
    private boolean interim(ResponseSink whose) {
        int status = scratch.head.status();
        if (status == 101) {
            fail();
            return false;
        }
        if (status > 101) {
            whose.onInterim(scratch.head);
        }
        return true;
    }

    private void takeHead(ByteBuf in, ResponseSink whose) {
        ParsedResponse head = scratch.head;
        headRead = true;
        if (tunnel) {
            takeTunnel(in, whose);
            return;
        }
        connection.onHead(head);
        body.beginResponse(head.headers(), headRequest || head.status() == 204 || head.status() == 304);
        keeps = head.keepsConnection() && body.framing() != BodyReader.Framing.CLOSE;
        int start = in.readerIndex();
        if (readBody(in)) {
            whose.onHead(head, body.framing(), in, start, in.readerIndex() - start, body.ended());
        }
    }

    private void takeTunnel(ByteBuf in, ResponseSink whose) {
        keeps = false;
        body.beginFrames(-1);
        connection.becomesTunnel();
        int start = in.readerIndex();
        int length = in.readableBytes();
        in.skipBytes(length);
        whose.onHead(scratch.head, BodyReader.Framing.FRAMES, in, start, length, false);
    }

    private void takeBody(ByteBuf in, ResponseSink whose) {
        int start = in.readerIndex();
        if (readBody(in)) {
            whose.onBody(in, start, in.readerIndex() - start, body.ended());
        }
    }

    /** Advances over the body and releases the connection at its end. Returns false if malformed. */
    private boolean readBody(ByteBuf in) {
        body.read(in, null);
        if (body.isMalformed()) {
            fail();
            return false;
        }
        if (body.ended()) {
            sink = null;
            connection.responseCompleted(keeps && !in.isReadable()); // trailing bytes prevent reuse
        }
        return true;
    }

    /** Fails on a malformed response. */
    private void fail() {
        ResponseSink whose = sink;
        sink = null;
        connection.close();
        if (whose != null) {
            whose.onFailure(UpstreamFailure.MALFORMED);
        }
    }

    /** The upstream has half-closed the tunnel. */
    void endTunnel() {
        ResponseSink whose = sink;
        if (tunnel && whose != null) {
            whose.onBody(Unpooled.EMPTY_BUFFER, 0, 0, true);
        }
    }

    /** Called on close; returns the sink that still needs to be notified. */
    @Nullable
    ResponseSink end() {
        ResponseSink whose = sink;
        sink = null;
        if (partial != null) {
            partial.release();
            partial = null;
        }
        return whose;
    }
}
