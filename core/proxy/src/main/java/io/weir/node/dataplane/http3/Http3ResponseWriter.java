package io.weir.node.dataplane.http3;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.ReferenceCountUtil;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.body.BodyReader.Framing;
import io.weir.node.dataplane.exchange.Exchange;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.exchange.ResponseHeadWriter;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.Pace;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.protocol.http.ParsedResponse;
import org.jspecify.annotations.Nullable;

/**
 * Collects the frames of a response in one buffer, which goes to the library in one write together with the end of the stream.
 * Netty's encoder would need three. At most one write is outstanding. Confined to its loop.
 */
final class Http3ResponseWriter implements ChannelFutureListener {
    /** What is collected in one loop iteration before the upstream has to wait. */
    private static final int MAX_COLLECTED = 64 * 1024;

    private final Http3ClientStream stream;
    private final LoopExchanges traffic;
    private final QuicStreamChannel channel;
    private @Nullable BodyReader chunks;
    private @Nullable ByteBuf collected;

    /** The rest of the outstanding write, which waits for flow or congestion control. */
    private @Nullable ByteBuf writing;

    private boolean ended;
    private boolean endWritten;
    private boolean failed;
    private boolean full;
    private boolean mute;

    Http3ResponseWriter(Http3ClientStream stream, LoopExchanges traffic, QuicStreamChannel channel) {
        this.stream = stream;
        this.traffic = traffic;
        this.channel = channel;
    }

    void sendContinue() {
        headers(
                traffic.qpackWriter()
                        .response(traffic.loop()
                                .headBytes()
                                .clear()
                                .add("HTTP/1.1 100 Continue")
                                .line()),
                0);
    }

    void interim(ParsedResponse head) {
        if (unsent() < MAX_COLLECTED) { // they are hints, and a backend may send any number
            HeadBuffer lines = traffic.loop().headBytes();
            ResponseHeadWriter.writeInterim(lines, head);
            headers(traffic.qpackWriter().response(lines), 0);
        }
    }

    /** Writes a complete local response. */
    void local(HeadBuffer lines, byte[] content, int length) {
        headers(traffic.qpackWriter().response(lines), length);
        part(Unpooled.wrappedBuffer(content), 0, length, true);
    }

    /** @param following the number of body bytes that are written next */
    void head(Exchange exchange, ParsedResponse head, Framing framing, int following) {
        exchange.decideKeepAlive(true);
        HeadBuffer lines = exchange.headBytes();
        ResponseHeadWriter.write(lines, head, false, exchange);
        headers(traffic.qpackWriter().response(lines), following);
        if (framing == Framing.CHUNKED) {
            chunks = BodyReader.unchunking(true);
        }
    }

    private void headers(HeadBuffer section, int following) {
        if (!mute && !ended) {
            section.writeTo(frame(Http3Frames.HEADERS, section.length(), following));
        }
    }

    /** Writes more of the body; may be empty to signal its end. */
    void part(ByteBuf in, int start, int length, boolean last) {
        BodyReader reader = chunks;
        if (reader == null) {
            data(in, start, length);
        } else {
            ByteBuf plain =
                    reader.unchunk(in, start, length, traffic.loop().memory().buffer(length));
            data(plain, 0, plain.readableBytes());
            plain.release();
        }
        if (last) {
            end(reader == null ? Chunks.NO_TRAILERS : reader.trailers());
        }
    }

    private void data(ByteBuf in, int start, int length) {
        if (length > 0 && !mute && !ended) {
            frame(Http3Frames.DATA, length, 0).writeBytes(in, start, length);
        }
    }

    /** Ends the body, with trailer lines if there are any. */
    void end(byte[] trailers) {
        if (trailers.length > 0) {
            headers(traffic.qpackWriter().trailers(trailers), 0);
        }
        ended = true;
        stream.flushSoon();
    }

    /** Begins a frame, and returns the buffer for its payload. */
    private ByteBuf frame(int type, int length, int following) {
        int room = length + following + 2 * Http3Frames.MAX_HEADER_BYTES;
        ByteBuf out = collected == null ? traffic.loop().memory().directBuffer(room) : collected.ensureWritable(room);
        collected = out;
        stream.flushSoon();
        return Http3Frames.begin(out, type, length);
    }

    /** Returns false if the client no longer accepts the response. */
    boolean flush() {
        if (writing != null || mute || failed || collected == null && ended == endWritten) {
            return !failed;
        }
        // The library forgets a stream once its bytes are acknowledged, even if an end without bytes has not been sent.
        ByteBuf out = collected == null
                ? Http3Frames.begin(
                        traffic.loop().memory().directBuffer(Http3Frames.MAX_HEADER_BYTES), Http3Frames.DATA, 0)
                : collected;
        collected = null;
        endWritten = ended;
        ChannelPromise written = channel.newPromise();
        NettyInternals.writeDirectly(channel, new DefaultQuicStreamFrame(out, ended), written);
        if (written.isDone()) {
            failed = !written.isSuccess();
        } else {
            writing = out;
            written.addListener(this);
        }
        return !failed;
    }

    @Override
    public void operationComplete(ChannelFuture written) {
        writing = null;
        failed = !written.isSuccess();
        stream.flushSoon();
    }

    /** Whether the library has the whole response. */
    boolean isSent() {
        return endWritten && writing == null && !failed;
    }

    /** The bytes that the library has not taken yet. */
    int unsent() {
        return (collected == null ? 0 : collected.readableBytes()) + (writing == null ? 0 : writing.readableBytes());
    }

    boolean hasRoom() {
        boolean room = unsent() < (writing == null ? MAX_COLLECTED : Pace.MIN_BYTES);
        full |= !room;
        return room;
    }

    /** Whether there is room after {@link #hasRoom} has denied it. True once. */
    boolean hasRoomAgain() {
        if (!full) {
            return false;
        }
        full = false;
        return hasRoom();
    }

    /** Discards collected and further output. */
    void drop() {
        mute = true;
        ReferenceCountUtil.release(collected);
        collected = null;
    }
}
