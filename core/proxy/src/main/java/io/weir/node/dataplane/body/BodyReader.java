package io.weir.node.dataplane.body;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tracks one message body to its end. Reused; single-threaded. */
public final class BodyReader {
    /** How a body is framed (RFC 9112 §6.3). */
    public enum Framing {
        NONE,
        LENGTH,
        CHUNKED,
        /** Until the connection closes; responses only. */
        CLOSE,
        /** HTTP/2 data, whose end is signalled separately (RFC 9113 §8.1). */
        FRAMES
    }

    private final ChunkScanner chunks = new ChunkScanner();
    private Framing framing = Framing.NONE;
    private long left;
    private long data;
    private long announced;
    private byte[] trailers = Chunks.NO_TRAILERS;

    /**
     * Starts a request body.
     *
     * @param refused headers removed from the head, which make the body malformed if they appear as trailers; may
     *     change until the trailers arrive
     */
    public void beginRequest(HeaderTable fields, List<HeaderName> refused) {
        Framing requests =
                fields.chunked() ? Framing.CHUNKED : fields.contentLength() > 0 ? Framing.LENGTH : Framing.NONE;
        begin(requests, fields, refused, false);
    }

    /** Starts a response body; {@code bodiless} for 204, 304 and responses to HEAD. */
    public void beginResponse(HeaderTable fields, boolean bodiless) {
        begin(bodiless ? Framing.NONE : responseFraming(fields), fields, List.of(), true);
    }

    private static Framing responseFraming(HeaderTable fields) {
        if (fields.chunked()) {
            return Framing.CHUNKED;
        }
        return fields.contentLength() < 0 ? Framing.CLOSE : fields.contentLength() == 0 ? Framing.NONE : Framing.LENGTH;
    }

    /** A reader that removes the chunked encoding of a body that has already been validated. */
    public static BodyReader unchunking(boolean keepsTrailers) {
        BodyReader reader = new BodyReader();
        reader.framing = Framing.CHUNKED;
        reader.chunks.clear(List.of(), true);
        if (keepsTrailers) {
            reader.chunks.keepTrailers();
        }
        return reader;
    }

    /**
     * Starts a framed request or response body, which runs until {@link #endsAfter}.
     *
     * @param length the declared length, or -1; a mismatch is an error (RFC 9113 §8.1.1)
     */
    public void beginFrames(long length) {
        framing = Framing.FRAMES;
        left = Long.MAX_VALUE;
        data = 0;
        announced = length;
        trailers = Chunks.NO_TRAILERS;
    }

    /** Ends a framed body after {@code bytes} more bytes, with the given trailer lines. */
    public void endsAfter(long bytes, byte[] lines) {
        left = bytes;
        trailers = lines;
    }

    /** The CRLF-terminated trailer lines, once the body has ended. Chunked bodies keep them only on request. */
    public byte[] trailers() {
        return framing == Framing.CHUNKED ? chunks.trailers() : trailers;
    }

    private void begin(Framing newFraming, HeaderTable fields, List<HeaderName> refused, boolean response) {
        framing = newFraming;
        left = newFraming == Framing.LENGTH ? fields.contentLength() : 0;
        data = 0;
        trailers = Chunks.NO_TRAILERS;
        if (newFraming == Framing.CHUNKED) {
            chunks.clear(refused, response);
        }
    }

    public Framing framing() {
        return framing;
    }

    /** Whether its last byte has been read; never for {@link Framing#CLOSE}. */
    public boolean ended() {
        return switch (framing) {
            case NONE -> true;
            case LENGTH, FRAMES -> left == 0;
            case CHUNKED -> chunks.ended();
            case CLOSE -> false;
        };
    }

    /** Whether the chunks are malformed or the frames do not match the declared length. */
    public boolean isMalformed() {
        return switch (framing) {
            case CHUNKED -> chunks.isMalformed();
            case FRAMES -> announced >= 0 && (data > announced || left == 0 && data < announced);
            case NONE, LENGTH, CLOSE -> false;
        };
    }

    /** Remaining bytes, or {@code Long.MAX_VALUE} if unknown. */
    public long left() {
        return ended() ? 0 : framing == Framing.LENGTH ? left : Long.MAX_VALUE;
    }

    /** Bytes of the body so far, without framing. */
    public long data() {
        return framing == Framing.CHUNKED ? chunks.data() : data;
    }

    /** Writes the data of the chunks in {@code in[start, start + length)} to {@code plain}, and returns that. */
    public ByteBuf unchunk(ByteBuf in, int start, int length, ByteBuf plain) {
        chunks.read(in.slice(start, length), plain);
        return plain;
    }

    /** @param unchunking null if {@code in[start, start + length)} is not chunked */
    public static byte[] copyData(@Nullable BodyReader unchunking, ByteBuf in, int start, int length) {
        return unchunking == null
                ? ByteBufUtil.getBytes(in, start, length)
                : ByteBufUtil.getBytes(unchunking.unchunk(in, start, length, Unpooled.buffer(length)));
    }

    /** Advances the reader index over the body. {@code plain} receives the dechunked data. */
    public void read(ByteBuf in, @Nullable ByteBuf plain) {
        switch (framing) {
            case NONE -> {}
            case CHUNKED -> chunks.read(in, plain);
            case LENGTH, FRAMES -> {
                int count = (int) Math.min(left, in.readableBytes());
                in.skipBytes(count);
                left -= count;
                data += count;
            }
            case CLOSE -> {
                data += in.readableBytes();
                in.skipBytes(in.readableBytes());
            }
        }
    }
}
