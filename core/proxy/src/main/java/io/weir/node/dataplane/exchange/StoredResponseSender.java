package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.loop.Pace;
import io.weir.policy.api.ServedResponse;
import io.weir.policy.api.StoredBody;
import io.weir.policy.api.StreamingResponse;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.ParsedResponse;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a stored response, or one still being fetched for another request, at the client's pace. Bytes are shared, not
 * copied. Confined to its loop.
 */
final class StoredResponseSender {

    private final Exchange exchange;
    private final ParsedResponse head = new ParsedResponse();
    private StoredBody body = StoredBody.NONE;
    private StreamingResponse.@Nullable Body arriving;
    private long position;
    private long end;
    private long round;
    private Pace pace = new Pace();
    private long pausedAtNanos;
    private boolean sending;
    private boolean active;

    StoredResponseSender(Exchange exchange) {
        this.exchange = exchange;
    }

    boolean isActive() {
        return active;
    }

    void clear() {
        active = false;
        StoredBody known = body;
        body = StoredBody.NONE;
        known.release();
        StreamingResponse.Body left = arriving;
        arriving = null;
        if (left != null) {
            left.leave();
        }
        round++;
        if (pausedAtNanos != 0) {
            pausedAtNanos = 0;
            pace = new Pace();
        }
    }

    /** Takes over the retained body and releases it once all is written. The transport retains its own slices. */
    void start(ServedResponse response) {
        body = response.body();
        start(response.head(), response.start(), response.length());
    }

    void start(StreamingResponse response) {
        arriving = response.body();
        response.body().enter();
        start(response.head(), 0, response.body().length());
    }

    private void start(byte[] lines, long from, long length) {
        if (head.parse(lines, lines.length) <= 0) {
            clear();
            throw new IllegalStateException("the stored response head is invalid: " + head.fault());
        }
        active = true;
        exchange.record.status = head.status();
        exchange.record.bytesOut = 0;
        position = from;
        end = from + length;
        BodyReader.Framing framing = length == 0 ? BodyReader.Framing.NONE : BodyReader.Framing.LENGTH;
        if (exchange.response.servedTrailers != null) {
            framing = BodyReader.Framing.FRAMES;
        }
        ByteBuf first = next();
        sending = true;
        exchange.client().sendHead(head, framing, first, 0, first.readableBytes(), isComplete());
        sending = false;
        first.release();
        resume();
    }

    private boolean isComplete() {
        return position == end && exchange.response.servedTrailers == null;
    }

    /** The next available contiguous bytes; may be empty. */
    private ByteBuf next() {
        StreamingResponse.Body source = arriving;
        int max = (int) Math.min(partBytes(), end - position);
        if (max == 0) {
            return Unpooled.EMPTY_BUFFER;
        }
        ByteBuf bytes =
                source == null ? HeldBytes.of(body, position, max) : Unpooled.wrappedBuffer(source.from(position, max));
        position += bytes.readableBytes();
        pace.moved(bytes.readableBytes());
        exchange.onBodySent(exchange.record.bytesOut + bytes.readableBytes());
        return bytes;
    }

    /** Parts cost memory only if they are copied: for TLS, or from the heap. */
    private int partBytes() {
        boolean large = end - position > Pace.MIN_BYTES;
        boolean copied = large
                && (exchange.client().tls() != null
                        || arriving != null
                        || !body.from(position, 1).isDirect());
        return copied ? pace.partBytes(exchange.loop.memory().level()) : Pace.FAST_BYTES;
    }

    void resume() {
        if (sending || !active) {
            return;
        }
        if (pausedAtNanos != 0) {
            pace.waited(System.nanoTime() - pausedAtNanos);
        }
        sending = true;
        boolean more = true;
        while (more && active && position < end && exchange.client().isWritable()) {
            more = sendPart();
        }
        sending = false;
        if (!active) {
            return;
        }
        if (position == end) {
            clear();
            byte[] trailers = exchange.response.servedTrailers;
            if (trailers != null) {
                exchange.client().sendTrailers(trailers);
            }
            exchange.endAfterResponse();
            return;
        }
        ClientStream client = exchange.client();
        pausedAtNanos = System.nanoTime();
        client.setDeadline(pausedAtNanos + client.settings().bodyNanos());
        if (!more) {
            awaitMore();
        }
    }

    /** False: there is nothing to send yet. */
    private boolean sendPart() {
        ByteBuf bytes = next();
        int length = bytes.readableBytes();
        if (length > 0) {
            exchange.client().sendPart(bytes, 0, length, isComplete());
        }
        bytes.release();
        return length > 0;
    }

    private void awaitMore() {
        StreamingResponse.Body source = arriving;
        if (source == null) {
            throw new IllegalStateException("the body is already complete");
        }
        if (source.isAborted() && !source.from(position, 1).hasRemaining() && !source.tryResume(exchange.context)) {
            clear();
            exchange.abortResponse(GrpcCode.UNAVAILABLE, "The response was truncated");
            return;
        }
        long waiting = ++round;
        source.await(position, exchange.context.loop(), () -> {
            if (waiting == round) {
                resume();
            }
        });
    }

    /** A zero-copy slice of a stored body, which it retains until fully written. */
    private static final class HeldBytes extends UnpooledDirectByteBuf {
        private final StoredBody body;

        private HeldBytes(StoredBody body, ByteBuffer bytes) {
            super(UnpooledByteBufAllocator.DEFAULT, bytes, bytes.remaining());
            this.body = body;
        }

        /** Up to {@code max} contiguous bytes from {@code position}. The caller must hold a reference to the body. */
        static ByteBuf of(StoredBody body, long position, int max) {
            ByteBuffer bytes = body.from(position, max);
            if (!bytes.isDirect()) {
                return Unpooled.wrappedBuffer(bytes);
            }
            if (!body.retain()) {
                throw new IllegalStateException("the body was already released");
            }
            return new HeldBytes(body, bytes);
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            body.release();
        }
    }
}
