package io.weir.node.dataplane.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.body.BodyReader.Framing;
import io.weir.node.dataplane.exchange.ResponseHeadWriter;
import io.weir.node.dataplane.fields.HeaderListWriter;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.protocol.http.ParsedResponse;
import org.jspecify.annotations.Nullable;

/** Writes a response on one HTTP/2 stream, converting head lines to headers and removing chunked encoding. */
final class Http2ResponseWriter {
    private static final Http2Headers CONTINUE = ReadOnlyHttp2Headers.serverHeaders(false, AsciiString.cached("100"));

    private final Http2ClientConnection connection;
    private final OutboundQueue out;
    private @Nullable BodyReader chunks;
    private boolean mute;

    Http2ResponseWriter(Http2ClientConnection connection, OutboundQueue out) {
        this.connection = connection;
        this.out = out;
    }

    /** Discards further output. */
    void mute() {
        mute = true;
    }

    /** A send failure ends the stream or connection, but later, because the exchange is still writing. */
    private void fail(Http2Exception why) {
        mute = true;
        connection.traffic().loop().events().execute(() -> connection.failed(why));
    }

    private HeaderListWriter fields() {
        return connection.traffic().fieldsWriter();
    }

    void sendContinue() {
        interim(CONTINUE);
    }

    void interim(ParsedResponse head) {
        HeadBuffer lines = connection.traffic().loop().headBytes();
        ResponseHeadWriter.writeInterim(lines, head);
        interim(fields().response(lines));
    }

    private void interim(Http2Headers head) {
        if (mute) {
            return;
        }
        try {
            connection.flow().interim(out, head);
            connection.flushSoon();
        } catch (Http2Exception e) {
            fail(e);
        }
    }

    /** Writes a complete local response. */
    void local(HeadBuffer lines, ByteBuf content, int length) {
        send(fields().response(lines), content, 0, length, true);
    }

    /** Writes the head and the first body bytes, {@code in[start, start + length)}. */
    void head(
            HeadBuffer lines, ParsedResponse head, Framing framing, ByteBuf in, int start, int length, boolean ended) {
        Http2Headers converted = head.status() == 101 ? fields().openTunnel(lines) : fields().response(lines);
        if (framing == Framing.CHUNKED) {
            chunks = BodyReader.unchunking(true);
            unchunk(converted, chunks, in, start, length, ended);
        } else {
            send(converted, in, start, length, ended);
        }
    }

    /** Writes more of the body; may be empty to signal its end. */
    void part(ByteBuf in, int start, int length, boolean ended) {
        BodyReader reader = chunks;
        if (reader == null) {
            send(in, start, length, ended);
        } else {
            unchunk(null, reader, in, start, length, ended);
        }
    }

    /** @param head null if already sent */
    private void unchunk(
            @Nullable Http2Headers head, BodyReader reader, ByteBuf in, int start, int length, boolean ended) {
        ByteBuf plain = reader.unchunk(in, start, length, connection.allocator().buffer(length));
        byte[] trailers = ended ? reader.trailers() : Chunks.NO_TRAILERS;
        boolean last = ended && trailers.length == 0;
        if (head == null) {
            send(plain, 0, plain.readableBytes(), last);
        } else {
            send(head, plain, 0, plain.readableBytes(), last);
        }
        plain.release();
        if (trailers.length > 0) {
            trailers(trailers);
        }
    }

    private void send(Http2Headers head, ByteBuf in, int start, int length, boolean end) {
        if (mute) {
            return;
        }
        try {
            connection.floodLimits().data();
            connection.flow().head(out, head, in, start, length, end);
            connection.flushSoon();
        } catch (Http2Exception e) {
            fail(e);
        }
    }

    private void send(ByteBuf in, int start, int length, boolean end) {
        if (!mute && (length > 0 || end)) {
            connection.floodLimits().data();
            connection.flow().data(out, in, start, length, end);
            connection.flushSoon();
        }
    }

    /** Ends the body with trailer lines. */
    void trailers(byte[] lines) {
        if (lines.length == 0) {
            end();
        } else if (!mute) {
            try {
                connection.flow().trailers(out, fields().trailers(lines));
                connection.flushSoon();
            } catch (Http2Exception e) {
                fail(e);
            }
        }
    }

    void end() {
        send(Unpooled.EMPTY_BUFFER, 0, 0, true);
    }
}
