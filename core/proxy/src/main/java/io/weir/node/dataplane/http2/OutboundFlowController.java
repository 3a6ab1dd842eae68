package io.weir.node.dataplane.http2;

import static io.netty.handler.codec.http2.Http2Error.FLOW_CONTROL_ERROR;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.weir.node.dataplane.http2.OutboundQueue.StreamScheduler;
import org.jspecify.annotations.Nullable;

/**
 * A connection's outbound flow control (RFC 9113 §5.2). Data that fits is written at once, into the {@link FrameBatch}.
 * The rest waits in its {@link OutboundQueue} and is sent in {@link StreamScheduler}. Never flushes. Allocates a tenth as many
 * objects per frame as Netty's controller.
 */
final class OutboundFlowController implements Http2RemoteFlowController {
    private final Http2Connection connection;
    private final Http2Connection.PropertyKey key;
    private final FrameEncoder frames;
    private final StreamScheduler order = new StreamScheduler();
    private final FrameBatch batch = new FrameBatch();
    private @Nullable Http2ConnectionEncoder encoder;
    private @Nullable ChannelHandlerContext context;
    private int window = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private int initialWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private long uncounted;
    private boolean closed;

    /** @param key the stream property that holds the {@link Http2ClientStream} */
    OutboundFlowController(Http2Connection connection, Http2Connection.PropertyKey key, FrameEncoder frames) {
        this.connection = connection;
        this.key = key;
        this.frames = frames;
    }

    private @Nullable OutboundQueue of(Http2Stream stream) {
        Http2ClientStream served = stream.getProperty(key);
        return served == null ? null : served.out();
    }

    void encoder(Http2ConnectionEncoder newEncoder) {
        encoder = newEncoder;
    }

    @Override
    public void channelHandlerContext(ChannelHandlerContext newContext) {
        context = newContext;
        newContext.pipeline().addBefore(newContext.name(), null, batch);
    }

    /** Discards all further output. */
    void close() {
        closed = true;
        batch.pass();
    }

    private ChannelHandlerContext context() {
        ChannelHandlerContext known = context;
        if (known == null) {
            throw new IllegalStateException("not connected");
        }
        return known;
    }

    private int maxPayload() {
        Http2ConnectionEncoder known = encoder;
        return known == null
                ? Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE
                : Math.min(
                        OutboundQueue.MAX_COPY_BYTES,
                        known.configuration().frameSizePolicy().maxFrameSize());
    }

    /** Writes a head and the first body bytes, {@code in[start, start + length)}. */
    void head(OutboundQueue to, Http2Headers fields, ByteBuf in, int start, int length, boolean end)
            throws Http2Exception {
        if (closed) {
            return;
        }
        int max = maxPayload();
        boolean fits = length <= max && fits(to, length);
        ByteBuf bytes = batch.take(512 + (fits ? length : 0));
        int before = bytes.writerIndex();
        try {
            frames.head(bytes, to.stream.id(), fields, end && length == 0, max);
            if (fits && length > 0) {
                FrameEncoder.data(bytes, to.stream.id(), length, end);
                bytes.writeBytes(in, start, length);
                sent(to, length);
            }
        } catch (Http2Exception | RuntimeException e) {
            bytes.writerIndex(before);
            throw e;
        } finally {
            batch.put(bytes);
        }
        if (fits || length == 0) {
            if (end) {
                to.ended = true;
                to.stream.closeLocalSide();
            }
        } else {
            data(to, in, start, length, end);
        }
    }

    /** Writes a head on its own. */
    void interim(OutboundQueue to, Http2Headers fields) throws Http2Exception {
        if (closed) {
            return;
        }
        writeHead(to, fields, false);
    }

    /** Writes more of the body; may be empty to signal its end. */
    void data(OutboundQueue to, ByteBuf in, int start, int length, boolean end) {
        if (to.ended || closed) {
            return;
        }
        to.ended = end;
        if (length <= maxPayload() && fits(to, length)) {
            ByteBuf bytes = batch.take(FrameEncoder.HEADER + length);
            FrameEncoder.data(bytes, to.stream.id(), length, end);
            bytes.writeBytes(in, start, length);
            sent(to, length);
            batch.put(bytes);
            if (end) {
                to.stream.closeLocalSide();
            }
        } else if (length > 0) {
            to.add(context().alloc(), in, start, length);
            order.add(to);
        }
    }

    /** The end of the body, with trailers. */
    void trailers(OutboundQueue to, Http2Headers fields) throws Http2Exception {
        if (to.ended || closed) {
            return;
        }
        to.ended = true;
        if (to.isEmpty()) {
            writeTrailers(to, fields);
        } else {
            to.trailers = fields;
        }
    }

    private void writeTrailers(OutboundQueue to, Http2Headers fields) throws Http2Exception {
        writeHead(to, fields, true);
        to.stream.closeLocalSide();
    }

    private void writeHead(OutboundQueue to, Http2Headers fields, boolean end) throws Http2Exception {
        ByteBuf bytes = batch.take(256);
        int before = bytes.writerIndex();
        try {
            frames.head(bytes, to.stream.id(), fields, end, maxPayload());
        } catch (Http2Exception | RuntimeException e) {
            bytes.writerIndex(before);
            throw e;
        } finally {
            batch.put(bytes);
        }
    }

    /** An end without data needs no window. */
    private boolean fits(OutboundQueue to, int length) {
        return to.isEmpty()
                && (length == 0
                        || length <= Math.min(to.window, window)
                                && context().channel().isWritable());
    }

    private void sent(OutboundQueue to, int length) {
        to.window -= length;
        to.sent += length;
        window -= length;
        uncounted += length;
    }

    /** Whole KiB of body data sent since the last call. */
    long takeSent() {
        long whole = uncounted >> 10;
        uncounted -= whole << 10;
        return whole;
    }

    private void write(ByteBuf bytes) {
        ChannelHandlerContext known = context();
        known.write(bytes, known.voidPromise());
    }

    void prioritise(OutboundQueue stream, int urgency, boolean takesTurns) {
        order.prioritise(stream, urgency, takesTurns);
    }

    /** Sends queued data as far as the windows and the connection allow. */
    @Override
    public void writePendingBytes() throws Http2Exception {
        if (closed) {
            return;
        }
        Channel channel = context().channel();
        for (int urgency = 0; urgency < StreamScheduler.URGENCIES; urgency++) {
            OutboundQueue next;
            while (window > 0 && channel.isWritable() && (next = order.next(urgency)) != null) {
                if (next.canSend()) {
                    writeFrame(next);
                    order.addAgain(next);
                    next.signalSpace();
                }
            }
        }
    }

    private void writeFrame(OutboundQueue from) throws Http2Exception {
        ByteBuf part = from.take(Math.min(maxPayload(), Math.min(from.window, window)));
        int length = part.readableBytes();
        from.window -= length;
        window -= length;
        uncounted += length;
        boolean last = from.ended && from.isEmpty();
        ByteBuf header = context().alloc().buffer(FrameEncoder.HEADER);
        FrameEncoder.data(header, from.stream.id(), length, last && from.trailers == null);
        write(header);
        write(part);
        if (!last) {
            return;
        }
        Http2Headers trailers = from.trailers;
        if (trailers == null) {
            from.stream.closeLocalSide();
        } else {
            from.trailers = null;
            writeTrailers(from, trailers);
        }
    }

    @Override
    public void incrementWindowSize(Http2Stream stream, int delta) throws Http2Exception {
        if (stream.id() == Http2CodecUtil.CONNECTION_STREAM_ID) {
            if (Integer.MAX_VALUE - delta < window) {
                throw Http2Exception.connectionError(FLOW_CONTROL_ERROR, "the connection's window is too large");
            }
            window += delta;
            return;
        }
        OutboundQueue to = of(stream);
        if (to != null) {
            if (delta > 0 && Integer.MAX_VALUE - delta < to.window) {
                throw Http2Exception.streamError(stream.id(), FLOW_CONTROL_ERROR, "the stream's window is too large");
            }
            to.window += delta;
            order.add(to);
        }
    }

    @Override
    public void initialWindowSize(int newSize) throws Http2Exception {
        int delta = newSize - initialWindow;
        initialWindow = newSize;
        connection.forEachActiveStream(stream -> {
            OutboundQueue to = of(stream);
            if (to != null) {
                if (delta > 0 && Integer.MAX_VALUE - delta < to.window) {
                    throw Http2Exception.connectionError(FLOW_CONTROL_ERROR, "a stream's window becomes too large");
                }
                to.window += delta;
                order.add(to);
            }
            return true;
        });
    }

    @Override
    public int initialWindowSize() {
        return initialWindow;
    }

    @Override
    public int windowSize(Http2Stream stream) {
        if (stream.id() == Http2CodecUtil.CONNECTION_STREAM_ID) {
            return window;
        }
        OutboundQueue to = of(stream);
        return to == null ? initialWindow : to.window;
    }

    @Override
    public boolean hasFlowControlled(Http2Stream stream) {
        OutboundQueue to = of(stream);
        return to != null && !to.isEmpty();
    }

    @Override
    public boolean isWritable(Http2Stream stream) {
        OutboundQueue to = of(stream);
        return to != null && to.hasRoom();
    }

    @Override
    public ChannelHandlerContext channelHandlerContext() {
        return context();
    }

    @Override
    public void addFlowControlled(Http2Stream stream, FlowControlled frame) {
        throw new UnsupportedOperationException("responses are not sent by Netty's encoder");
    }

    @Override
    public void listener(Listener listener) {
        throw new UnsupportedOperationException("streams are notified directly");
    }

    @Override
    public void channelWritabilityChanged() {}

    /** RFC 7540 priorities are deprecated (RFC 9113 §5.3). */
    @Override
    public void updateDependencyTree(int child, int parent, short weight, boolean exclusive) {}

    /** Encodes HEADERS and DATA frames (RFC 9113 §6.1, §6.2) so that a response's frames can share a buffer. One per connection. */
    static final class FrameEncoder {
        /** The frame header size. */
        static final int HEADER = 9;

        private static final int END_STREAM = 1;
        private static final int END_HEADERS = 4;

        private final Http2HeadersEncoder hpack;

        FrameEncoder(Http2HeadersEncoder hpack) {
            this.hpack = hpack;
        }

        /** HEADERS, with CONTINUATION where they are longer than {@code maxPayload}. */
        void head(ByteBuf out, int stream, Http2Headers fields, boolean end, int maxPayload) throws Http2Exception {
            int start = out.writerIndex();
            out.writeZero(HEADER);
            hpack.encodeHeaders(stream, fields, out);
            int length = out.writerIndex() - start - HEADER;
            int flags = end ? END_STREAM : 0;
            if (length <= maxPayload) {
                header(out, start, length, Http2FrameTypes.HEADERS, flags | END_HEADERS, stream);
                return;
            }
            ByteBuf block = out.copy(start + HEADER, length);
            out.writerIndex(start);
            byte type = Http2FrameTypes.HEADERS;
            while (block.isReadable()) {
                int part = Math.min(maxPayload, block.readableBytes());
                int last = part == block.readableBytes() ? END_HEADERS : 0;
                data(out, part, type, flags | last, stream);
                out.writeBytes(block, part);
                type = Http2FrameTypes.CONTINUATION;
                flags = 0;
            }
            block.release();
        }

        /** Writes the header of a DATA frame with {@code length} payload bytes. */
        static void data(ByteBuf out, int stream, int length, boolean end) {
            data(out, length, Http2FrameTypes.DATA, end ? END_STREAM : 0, stream);
        }

        private static void data(ByteBuf out, int length, byte type, int flags, int stream) {
            out.writeMedium(length).writeByte(type).writeByte(flags).writeInt(stream);
        }

        private static void header(ByteBuf out, int at, int length, byte type, int flags, int stream) {
            out.setMedium(at, length)
                    .setByte(at + 3, type)
                    .setByte(at + 4, flags)
                    .setInt(at + 5, stream);
        }
    }
}
