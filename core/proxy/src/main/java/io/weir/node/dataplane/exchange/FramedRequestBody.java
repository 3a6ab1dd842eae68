package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Feeds the request body of an HTTP/2 or HTTP/3 stream to the exchange and buffers what it cannot consume yet. The buffer is bounded by the
 * stream window, which reopens as bytes are consumed.
 */
public final class FramedRequestBody {

    /** The result of {@link #onData} for a body that differs from its declared length. */
    public static final int MALFORMED = -1;

    private final boolean webSocket;
    private @Nullable BodyReader body;
    private List<HeaderName> refused = List.of();
    private long announced = -1;
    private long arrived;
    private @Nullable ByteBuf pending;
    private boolean received;
    private boolean feeding;

    public FramedRequestBody(boolean webSocket) {
        this.webSocket = webSocket;
    }

    /** @param whole no body follows */
    public void begin(boolean whole) {
        received = whole;
    }

    public void beginBody(BodyReader newBody, HeaderTable fields, List<HeaderName> newRefused) {
        body = newBody;
        refused = newRefused;
        if (received || webSocket) {
            newBody.beginRequest(fields, newRefused); // no body
        } else {
            announced = fields.contentLength();
            newBody.beginFrames(announced);
        }
    }

    /** Returns the number of bytes consumed, both new and buffered, or {@link #MALFORMED}. */
    public int onData(@Nullable Exchange exchange, ByteBuf data, boolean ended) {
        int length = data.readableBytes();
        if (exchange == null || received) {
            received |= ended;
            return length;
        }
        arrived += length;
        if (isMalformed(ended)) {
            return MALFORMED;
        }
        ByteBuf before = pending;
        ByteBuf all = before == null ? data.retain() : append(before, data);
        pending = all;
        int waiting = all.readableBytes();
        if (ended) {
            end(exchange, Chunks.NO_TRAILERS);
        } else {
            feed(exchange);
        }
        int left = waiting();
        if (pending != null && before == null) {
            pending = all.alloc().buffer(left).writeBytes(all); // releases the connection's read buffer
            all.release();
        }
        return waiting - left;
    }

    /** Leaves room, so that a window is not copied for each frame. Never moves bytes in place: slices may be in flight. */
    private static ByteBuf append(ByteBuf buffered, ByteBuf data) {
        if (buffered.writableBytes() >= data.readableBytes()) {
            return buffered.writeBytes(data);
        }
        int length = buffered.readableBytes() + data.readableBytes();
        ByteBuf larger = buffered.alloc()
                .buffer(length + length / 4)
                .writeBytes(buffered)
                .writeBytes(data);
        buffered.release();
        return larger;
    }

    public boolean isWaiting() {
        return pending != null;
    }

    public int waiting() {
        return pending == null ? 0 : pending.readableBytes();
    }

    /** RFC 9113 §8.1.1: the length differs from the declared one. */
    private boolean isMalformed(boolean ended) {
        return announced >= 0 && (arrived > announced || ended && arrived < announced);
    }

    /** Ends the request with trailers; {@code lines} is null if they are invalid. Returns false if it is malformed. */
    public boolean onTrailers(@Nullable Exchange exchange, byte @Nullable [] lines) {
        // RFC 9113 §8.5: a CONNECT stream has no trailers.
        if (lines == null || webSocket || isMalformed(true) || TrailerNames.anyOf(lines, refused)) {
            return false;
        }
        end(exchange, lines);
        return true;
    }

    /** Ends the request after the buffered body. */
    private void end(@Nullable Exchange exchange, byte[] trailers) {
        received = true;
        BodyReader known = body;
        if (known != null && exchange != null) {
            known.endsAfter(waiting(), trailers);
            feed(exchange);
        }
    }

    /** Redelivers buffered bytes and returns how many were consumed. */
    public int resume(@Nullable Exchange exchange, boolean tunnel) {
        if (exchange == null || feeding || pending == null && !received) {
            return 0;
        }
        int before = waiting();
        BodyReader known = body;
        if (tunnel && received && known != null) {
            known.endsAfter(before, Chunks.NO_TRAILERS); // the client has ended before the tunnel began
        }
        feed(exchange);
        return before - waiting();
    }

    /** Feeds buffered bytes for as long as the exchange consumes any. */
    private void feed(Exchange exchange) {
        if (feeding) {
            return;
        }
        feeding = true;
        try {
            boolean more = true;
            while (more) {
                more = feedOnce(exchange);
            }
        } finally {
            feeding = false;
        }
    }

    private boolean feedOnce(Exchange exchange) {
        ByteBuf in = pending;
        if (in == null) {
            exchange.onBytes(Unpooled.EMPTY_BUFFER);
            return false;
        }
        int before = in.readableBytes();
        exchange.onBytes(in);
        if (pending == null) {
            return false; // the exchange has ended
        }
        if (!in.isReadable()) {
            drop();
        }
        return pending != null && in.readableBytes() < before;
    }

    /** Discards the buffered bytes. */
    public void drop() {
        if (pending != null) {
            pending.release();
            pending = null;
        }
    }

    /** Looks for names among lines of trailers. */
    private static final class TrailerNames {
        private TrailerNames() {}

        /** Whether any of {@code lines}, each with CR LF, has one of {@code names}. */
        static boolean anyOf(byte[] lines, List<HeaderName> names) {
            if (names.isEmpty()) {
                return false;
            }
            int start = 0;
            int colon = -1;
            for (int i = 0; i < lines.length; i++) {
                if (lines[i] == ':' && colon < 0) {
                    colon = i;
                } else if (lines[i] == '\n') {
                    if (isOne(lines, start, colon, names)) {
                        return true;
                    }
                    start = i + 1;
                    colon = -1;
                }
            }
            return false;
        }

        private static boolean isOne(byte[] lines, int start, int end, List<HeaderName> names) {
            for (int i = 0; i < names.size(); i++) {
                if (names.get(i).matches(lines, start, end)) {
                    return true;
                }
            }
            return false;
        }
    }
}
