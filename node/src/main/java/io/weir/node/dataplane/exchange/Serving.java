package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.policy.api.LiveAnswer;
import io.weir.policy.api.ServedAnswer;
import io.weir.policy.api.StoredBody;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.ParsedResponse;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A stored answer on its way to a client, or one that is still arriving for somebody else, as fast as the client takes it; the
 * bytes are shared, not copied. Only on the loop.
 */
final class Serving {
    /** So much is handed to the wire at a time. */
    private static final int PIECE = 64 * 1024;

    private final Exchange exchange;
    private final ParsedResponse head = new ParsedResponse();
    private StoredBody body = StoredBody.NONE;
    private LiveAnswer.@Nullable Body arriving;
    private long position;
    private long end;
    private long round;
    private boolean sending;
    private boolean active;

    Serving(Exchange exchange) {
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
        LiveAnswer.Body left = arriving;
        arriving = null;
        if (left != null) {
            left.leave();
        }
        round++;
    }

    /** The answer's body is held, and let go when all of it has been handed to the wire, which holds what it writes. */
    void start(ServedAnswer answer) {
        body = answer.body();
        start(answer.head(), answer.start(), answer.length());
    }

    void start(LiveAnswer answer) {
        arriving = answer.body();
        answer.body().enter();
        start(answer.head(), 0, answer.body().length());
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
        ByteBuf first = next();
        sending = true;
        exchange.client().sendHead(head, framing, first, 0, first.readableBytes(), position == end);
        sending = false;
        first.release();
        goOn();
    }

    /** What there is now and lies in one piece of what is left, maybe nothing. */
    private ByteBuf next() {
        LiveAnswer.Body source = arriving;
        int most = (int) Math.min(PIECE, end - position);
        if (most == 0) {
            return Unpooled.EMPTY_BUFFER;
        }
        ByteBuf bytes = source == null
                ? HeldBytes.of(body, position, most)
                : Unpooled.wrappedBuffer(source.from(position, most));
        position += bytes.readableBytes();
        exchange.record.bytesOut += bytes.readableBytes();
        return bytes;
    }

    void goOn() {
        if (sending || !active) {
            return;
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
            exchange.end(exchange.keeps(), !exchange.bodyReader().ended());
            return;
        }
        ClientStream client = exchange.client();
        client.setDeadline(System.nanoTime() + client.terms().bodyNanos());
        if (!more) {
            awaitMore();
        }
    }

    /** False: there is nothing to send yet. */
    private boolean sendPart() {
        ByteBuf bytes = next();
        int length = bytes.readableBytes();
        if (length > 0) {
            exchange.client().sendPart(bytes, 0, length, position == end);
        }
        bytes.release();
        return length > 0;
    }

    private void awaitMore() {
        LiveAnswer.Body source = arriving;
        if (source == null) {
            throw new IllegalStateException("the body is already complete");
        }
        if (source.isCut() && !source.from(position, 1).hasRemaining() && !source.findRest(exchange)) {
            clear();
            exchange.cutOff(GrpcCode.UNAVAILABLE, "The response was truncated");
            return;
        }
        long waiting = ++round;
        source.await(position, exchange.loop(), () -> {
            if (waiting == round) {
                goOn();
            }
        });
    }

    /** A part of a stored body as a wire writes it: the bytes where they lie, which are held until the last of them are written. */
    private static final class HeldBytes extends UnpooledDirectByteBuf {
        private final StoredBody body;

        private HeldBytes(StoredBody body, ByteBuffer bytes) {
            super(UnpooledByteBufAllocator.DEFAULT, bytes, bytes.remaining());
            this.body = body;
        }

        /** Of a body that the caller holds: what lies in one piece there from {@code position} on, {@code most} bytes at most. */
        static ByteBuf of(StoredBody body, long position, int most) {
            ByteBuffer bytes = body.from(position, most);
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
