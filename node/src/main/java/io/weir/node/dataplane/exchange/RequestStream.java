package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.body.BodyReader.Framing;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.node.dataplane.upstream.UpstreamStream;
import org.jspecify.annotations.Nullable;

/** Sends a request body in the framing that the upstream requires. One attempt at a time. */
final class RequestStream {
    private @Nullable UpstreamStream stream;
    private Form form = Form.AS_IS;
    private boolean chunked;
    private @Nullable BodyReader chunks;

    /** The framing conversion. */
    private enum Form {
        AS_IS,
        /** The body has no length or in-band end, so it is chunked for HTTP/1.1. */
        CHUNK,
        /** The upstream protocol has no chunked encoding. */
        UNCHUNK
    }

    /** @param length the declared body length, or -1 */
    void begin(UpstreamStream newStream, Framing framing, long length) {
        stream = newStream;
        boolean frames = newStream.framesBodies();
        form = Form.AS_IS;
        if (frames && framing == Framing.CHUNKED) {
            form = Form.UNCHUNK;
            chunks = new BodyReader();
            chunks.beginChunks();
            chunks.keepTrailers();
        } else if (!frames && framing == Framing.FRAMES && length < 0) {
            form = Form.CHUNK;
        }
        chunked = !frames && (framing == Framing.CHUNKED || form == Form.CHUNK);
    }

    /** Whether the body is sent chunked. */
    boolean isChunked() {
        return chunked;
    }

    /** Sends a body part and takes ownership of the buffer. {@code last} ends the body with {@code trailers}. */
    void part(ByteBuf part, boolean last, byte[] trailers) {
        UpstreamStream to = stream;
        if (to == null) {
            throw new IllegalStateException("no attempt has begun");
        }
        switch (form) {
            case AS_IS -> send(to, part, last, to.framesBodies() ? trailers : Chunks.NO_TRAILERS);
            case CHUNK -> send(to, Chunks.of(part, last, trailers, to.allocator()), last, Chunks.NO_TRAILERS);
            case UNCHUNK -> unchunk(to, part, last);
        }
    }

    private void unchunk(UpstreamStream to, ByteBuf part, boolean last) {
        BodyReader reader = chunks;
        if (reader == null) {
            throw new IllegalStateException("not begun");
        }
        ByteBuf plain = to.allocator().buffer(part.readableBytes());
        reader.read(part, plain);
        part.release();
        send(to, plain, last, reader.trailers());
    }

    private static void send(UpstreamStream to, ByteBuf part, boolean last, byte[] trailers) {
        boolean more = last && trailers.length > 0;
        if (part.isReadable() || last && !more) {
            to.send(part, last && !more);
        } else {
            part.release();
        }
        if (more) {
            to.sendTrailers(trailers);
        }
    }
}
