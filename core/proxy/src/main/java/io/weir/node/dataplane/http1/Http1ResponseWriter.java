package io.weir.node.dataplane.http1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.body.BodyReader.Framing;
import io.weir.node.dataplane.exchange.Exchange;
import io.weir.node.dataplane.exchange.ResponseHeadWriter;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.IoTransport;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedResponse;
import org.jspecify.annotations.Nullable;

/** Writes a response in the framing that the HTTP/1 client requires. One exchange at a time. */
final class Http1ResponseWriter {
    /** Up to this size, copying is cheaper than a separate write. */
    private static final int MAX_COPY_BYTES = 16 * 1024;

    private static final byte[] CONTINUE = Octets.ascii("HTTP/1.1 100 Continue\r\n\r\n");

    private final Http1ClientConnection client;
    private @Nullable BodyReader chunks;
    private Form form = Form.AS_IS;
    private boolean closeDelimited;

    /** The framing conversion. */
    private enum Form {
        AS_IS,
        /** The upstream body is close-delimited or in HTTP/2 frames. */
        CHUNK,
        /** The client does not support chunked encoding. */
        UNCHUNK
    }

    Http1ResponseWriter(Http1ClientConnection client) {
        this.client = client;
    }

    void sendContinue() {
        write(client.allocator().buffer(CONTINUE.length).writeBytes(CONTINUE));
    }

    /** @param out where its lines are written */
    void interim(HeadBuffer out, ParsedResponse head) {
        ResponseHeadWriter.writeInterim(out, head);
        write(out.toBuffer(client.allocator(), 0));
    }

    /** Writes a complete local response with body {@code content[0, length)}. */
    void local(HeadBuffer head, byte[] content, int length) {
        write(head.toBuffer(client.allocator(), length).writeBytes(content, 0, length));
    }

    /** Takes ownership of the buffer. */
    private void write(ByteBuf part) {
        Channel to = client.channel();
        to.writeAndFlush(part, to.voidPromise());
    }

    /** Writes an upstream head and the first body bytes, {@code in[start, start + length)}. */
    void begin(
            Exchange exchange, ParsedResponse head, Framing framing, ByteBuf in, int start, int length, boolean ended) {
        boolean http10 = exchange.isHttp10();
        boolean tunnel = head.status() == 101;
        boolean open = framing == Framing.CHUNKED
                || framing == Framing.CLOSE
                || framing == Framing.FRAMES && head.headers().contentLength() < 0 && !tunnel;
        form = !open ? Form.AS_IS : form(framing, http10);
        closeDelimited = open && http10;
        exchange.decideKeepAlive(!closeDelimited);
        if (form == Form.UNCHUNK) {
            chunks = BodyReader.unchunking(false);
        }
        HeadBuffer out = exchange.headBytes();
        ResponseHeadWriter.write(out, head, open && !http10, exchange);
        boolean copied = length <= MAX_COPY_BYTES;
        ByteBuf bytes = out.toBuffer(client.allocator(), copied ? length + Chunks.ROOM : 0);
        if (copied) {
            append(bytes, in, start, length, ended);
            if (ended && !tunnel && exchange.isLast()) {
                IoTransport.cork(client.channel());
            }
            write(bytes);
        } else {
            Channel to = client.channel();
            to.write(bytes, to.voidPromise());
            part(in, start, length, ended);
        }
    }

    /** Whether only the end of the connection tells the client where the body ends. */
    boolean isCloseDelimited() {
        return closeDelimited;
    }

    private static Form form(Framing framing, boolean http10) {
        return switch (framing) {
            case NONE, LENGTH -> Form.AS_IS;
            case CHUNKED -> http10 ? Form.UNCHUNK : Form.AS_IS;
            case CLOSE, FRAMES -> http10 ? Form.AS_IS : Form.CHUNK;
        };
    }

    /** Writes more of the body. */
    void part(ByteBuf in, int start, int length, boolean ended) {
        if (form == Form.AS_IS && length > MAX_COPY_BYTES) {
            write(in.retainedSlice(start, length));
        } else if (length > 0 || ended && form == Form.CHUNK) {
            ByteBuf bytes = client.allocator().buffer(form == Form.CHUNK ? length + Chunks.ROOM : length);
            append(bytes, in, start, length, ended);
            write(bytes);
        }
    }

    private void append(ByteBuf out, ByteBuf in, int start, int length, boolean ended) {
        switch (form) {
            case AS_IS -> out.writeBytes(in, start, length);
            case UNCHUNK -> unchunk(out, in.slice(start, length));
            case CHUNK -> {
                Chunks.append(out, in, start, length);
                if (ended) {
                    Chunks.end(out, Chunks.NO_TRAILERS);
                }
            }
        }
    }

    private void unchunk(ByteBuf out, ByteBuf in) {
        BodyReader reader = chunks;
        if (reader != null) {
            reader.read(in, out);
        }
    }

    /** Ends the body, with trailers if the framing allows. */
    void trailers(byte[] lines) {
        if (form == Form.CHUNK) {
            ByteBuf bytes = client.allocator().buffer(Chunks.ROOM + lines.length);
            Chunks.end(bytes, lines);
            write(bytes);
        }
    }
}
