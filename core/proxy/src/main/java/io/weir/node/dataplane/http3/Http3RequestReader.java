package io.weir.node.dataplane.http3;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.quic.QuicException;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamPriority;
import io.netty.util.ReferenceCountUtil;
import io.weir.node.dataplane.exchange.Exchange;
import io.weir.node.dataplane.exchange.FramedRequestBody;
import io.weir.node.dataplane.fields.HeaderListReader;
import io.weir.node.dataplane.fields.PriorityHeader;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.protocol.http.HeadFault;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the frames of a request stream to its exchange, with the checks that HTTP/2 has (RFC 9114 §4.1.2). It stops reading while
 * the exchange cannot take the body, so that the stream's window closes. Confined to its loop.
 */
final class Http3RequestReader extends ChannelInboundHandlerAdapter implements Http3FrameReader.Sink {
    private static final Logger LOG = LoggerFactory.getLogger(Http3RequestReader.class);

    /** The library's urgency for streams without one, which is also the lowest that Netty can set. */
    private static final int LOWEST_URGENCY = 127;

    /** Larger header lists than this multiple of the head limit are not read. */
    private static final int HARD_LIMIT_FACTOR = 4;

    private final Http3ClientStream stream;
    private final Http3ClientConnection connection;
    private final QuicStreamChannel channel;
    private final LoopContext loop;
    private final int maxSectionBytes;
    private final Http3FrameReader frames;
    private @Nullable FramedRequestBody body;

    /** Held until it is known whether a body follows. Unlike in HTTP/2, the frame does not say so. */
    private @Nullable ByteBuf head;

    private boolean announcesBody;
    private boolean usuallyBodiless;
    private boolean paused;
    private boolean dropped;

    Http3RequestReader(Http3ClientStream stream, Http3ClientConnection connection, QuicStreamChannel channel) {
        this.stream = stream;
        this.connection = connection;
        this.channel = channel;
        this.loop = connection.traffic().loop();
        this.maxSectionBytes = HARD_LIMIT_FACTOR * connection.settings().headBytes();
        this.frames = new Http3FrameReader(this, maxSectionBytes);
    }

    /** Only after the head. */
    FramedRequestBody body() {
        return Objects.requireNonNull(body);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        stream.onOpened();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stream.onClosed();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            frames.read(in);
        } finally {
            in.release();
        }
    }

    @Override
    public void onHeaders(@Nullable ByteBuf section) {
        begin(false); // if these are trailers

        FieldSections.Result result = section == null
                ? FieldSections.Result.TOO_LARGE
                : connection.sections().decode(section, maxSectionBytes);
        HeaderListReader fields = connection.traffic().fieldsReader();
        if (result == FieldSections.Result.UNDECODABLE) {
            onError(Http3ErrorCode.QPACK_DECOMPRESSION_FAILED, "the headers cannot be decoded");
        } else if (body != null) {
            if (!dropped
                    && !body.onTrailers(
                            stream.exchange(), result == FieldSections.Result.DECODED ? fields.trailers() : null)) {
                stream.resetAsWasted(Http3ErrorCode.H3_MESSAGE_ERROR);
            }
        } else if (result == FieldSections.Result.DECODED) {
            onHead(fields);
        } else {
            stream.reject(HeadFault.TOO_LARGE.problem());
        }
    }

    @Override
    public void onError(Http3ErrorCode code, String reason) {
        drop();
        connection.close(code, reason);
    }

    private void onHead(HeaderListReader fields) {
        HeadBuffer lines = loop.headBytes();
        boolean webSocket = fields.asksForWebSocket();
        if (!(webSocket ? fields.webSocket(lines, loop) : fields.request(lines))) {
            stream.resetAsWasted(Http3ErrorCode.H3_MESSAGE_ERROR);
            return;
        }
        body = new FramedRequestBody(webSocket);
        head = lines.toBuffer(loop.memory(), 0);
        announcesBody = fields.announcesBody();
        usuallyBodiless = connection.sections().isUsuallyBodiless();
        int urgency = Math.min(LOWEST_URGENCY, LOWEST_URGENCY + fields.urgency() - PriorityHeader.DEFAULT_URGENCY);
        if (urgency != LOWEST_URGENCY || !fields.incremental()) {
            channel.updatePriority(new QuicStreamPriority(urgency, fields.incremental()));
        }
    }

    /** @param whole no body follows */
    private void begin(boolean whole) {
        ByteBuf held = head;
        if (held != null) {
            head = null;
            body().begin(whole);
            stream.begin(held);
        }
    }

    @Override
    public void onData(ByteBuf data) {
        onData(data, false);
    }

    private void onData(ByteBuf data, boolean ended) {
        begin(false);
        if (body().onData(stream.exchange(), data, ended) == FramedRequestBody.MALFORMED) {
            stream.resetAsWasted(Http3ErrorCode.H3_MESSAGE_ERROR);
        } else if (body().isWaiting() && !channel.isInputShutdown()) {
            pause();
        }
    }

    /** The client may now fill the window, which the library buffers. */
    private void pause() {
        if (!paused) {
            paused = true;
            channel.config().setAutoRead(false);
            loop.memory().countExternal(QuicSocket.STREAM_WINDOW);
        }
        Exchange exchange = stream.exchange();
        if (exchange != null && loop.memory().level() == NetworkMemory.Level.EXHAUSTED) {
            exchange.onNoMemory();
        }
    }

    boolean mayContinue() {
        return paused && !body().isWaiting();
    }

    void continueReading() {
        if (mayContinue()) {
            endPause();
            channel.config().setAutoRead(true);
        }
    }

    private void endPause() {
        if (paused) {
            paused = false;
            loop.memory().countExternal(-QuicSocket.STREAM_WINDOW);
        }
    }

    /** A GET waits for the end of its stream, which may be in the next packet. Else it would be forwarded with a body. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (dropped || channel.isInputShutdown()) {
            return;
        }
        if (frames.isInHeaders() && loop.memory().level() == NetworkMemory.Level.EXHAUSTED) {
            stream.reset(body == null ? Http3ErrorCode.H3_REQUEST_REJECTED : Http3ErrorCode.H3_EXCESSIVE_LOAD);
        } else if (!usuallyBodiless) {
            begin(false);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof ChannelInputShutdownEvent) || dropped) {
            return;
        }
        if (frames.isInFrame()) { // RFC 9114 §7.1
            onError(Http3ErrorCode.H3_FRAME_ERROR, "a stream ends within a frame");
        } else if (body == null) {
            stream.resetAsWasted(Http3ErrorCode.H3_REQUEST_INCOMPLETE);
        } else if (head == null) {
            onData(Unpooled.EMPTY_BUFFER, true);
        } else if (announcesBody) {
            stream.resetAsWasted(Http3ErrorCode.H3_MESSAGE_ERROR);
        } else {
            begin(true);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof QuicException || cause instanceof IOException) {
            stream.resetAsWasted(Http3ErrorCode.H3_REQUEST_CANCELLED);
        } else {
            LOG.error("a connection failed and is closed", cause);
            connection.close(Http3ErrorCode.H3_INTERNAL_ERROR, "");
        }
    }

    /** Discards what has not reached the exchange, and all further input. */
    void drop() {
        dropped = true;
        frames.stop();
        endPause();
        ReferenceCountUtil.release(head);
        head = null;
        if (body != null) {
            body.drop();
        }
    }
}
