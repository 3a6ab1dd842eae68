package io.weir.node.dataplane.http2;

import static io.netty.handler.codec.http2.Http2Error.ENHANCE_YOUR_CALM;
import static io.netty.handler.codec.http2.Http2Error.NO_ERROR;
import static io.netty.handler.codec.http2.Http2Error.PROTOCOL_ERROR;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Exception.StreamException;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.weir.node.dataplane.exchange.ClientPeer;
import io.weir.node.dataplane.exchange.ClientPeer.PeerResolver;
import io.weir.node.dataplane.exchange.ConnectionAdmission;
import io.weir.node.dataplane.exchange.Exchange;
import io.weir.node.dataplane.exchange.LingeringClose;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.exchange.OpenConnection;
import io.weir.node.dataplane.http2.Http2ConnectionLifecycle.HeaderTimeout;
import io.weir.node.dataplane.http2.Http2FloodLimits.FrameInspector;
import io.weir.node.dataplane.http2.Http2ServerCodec.StreamStateListener;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.Pace;
import io.weir.node.dataplane.loop.Sockets;
import io.weir.node.dataplane.tls.TlsConnection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP/2 client connection (RFC 9113). Its streams are {@link Http2ClientStream}s. {@link ClientFrameListener} dispatches frames,
 * {@link StreamErrors} handles errors and {@link Http2ConnectionLifecycle} manages timeouts. Confined to its loop.
 */
public final class Http2ClientConnection extends Http2ConnectionHandler implements OpenConnection {
    private static final Logger LOG = LoggerFactory.getLogger(Http2ClientConnection.class);

    /** More than body data alone leaves unsent for a slow client. */
    private static final int MAX_UNSENT_BYTES = 32 * 1024;

    private final LoopExchanges traffic;
    private final LoopContext loop;
    private final ListenerState gate;
    private final @Nullable TlsConnection tls;
    private final PeerResolver peer;
    private final boolean counted;
    private final ConnectionAdmission admission;
    private final Http2ServerCodec wire;
    private final Runnable flush = this::flushNow;
    private final Http2FloodLimits floodLimits = new Http2FloodLimits(System.nanoTime());
    private final HeaderTimeout heads = new HeaderTimeout(this, new FrameInspector(floodLimits));
    private final StreamErrors errors;
    private final Http2ConnectionLifecycle lifetime;
    private @Nullable ChannelHandlerContext context;
    private boolean inRead;
    private boolean flushing;
    private boolean closing;
    private final Pace pace = new Pace();
    private long unwritableSinceNanos;
    private long unwritableSinceTurn;

    /** Takes over from the handler for HTTP/1; {@code counted} if the listener has already counted the connection. */
    public static Http2ClientConnection after(
            ConnectionAdmission admission,
            boolean counted,
            LoopExchanges traffic,
            ListenerState gate,
            @Nullable TlsConnection tls) {
        Http2ClientConnection connection = new Http2ClientConnection(
                admission, traffic, gate, tls, counted, Http2ServerCodec.of(traffic, gate.settings()));
        traffic.loop().recorder().http2Connection(true);
        return connection;
    }

    @SuppressWarnings("TimeUnitConversionChecker") // the constant is whole seconds
    private Http2ClientConnection(
            ConnectionAdmission admission,
            LoopExchanges traffic,
            ListenerState gate,
            @Nullable TlsConnection tls,
            boolean counted,
            Http2ServerCodec wire) {
        super(wire.decoder(), wire.encoder(), wire.settings(), true, false);
        this.traffic = traffic;
        this.loop = traffic.loop();
        this.gate = gate;
        this.tls = tls;
        this.wire = wire;
        this.errors = new StreamErrors(this, wire, floodLimits);
        this.lifetime = new Http2ConnectionLifecycle(this, loop.timer());
        this.counted = counted;
        this.admission = admission;
        this.peer = new PeerResolver(gate, tls != null);
        wire.decoder().frameListener(new ClientFrameListener(this, wire));
        wire.connection().addListener(new StreamStateListener(this, wire));
        gracefulShutdownTimeoutMillis(TimeUnit.NANOSECONDS.toMillis(LingeringClose.NANOS));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext newContext) throws Exception {
        context = newContext;
        super.handlerAdded(newContext); // sends the settings
        widen(connection().connectionStream(), Http2ServerCodec.CONNECTION_WINDOW - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
        lifetime.setDeadline(gate.settings().headNanos());
        flushSoon();
        admission.established(this, tls == null ? "h2c" : "h2");
        if (admission.isRetired()) {
            retire();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext own, Object message) throws Exception {
        if (closing) {
            ((ByteBuf) message).release();
            return;
        }
        inRead = true;
        floodLimits.sent(flow().takeSent());
        try {
            heads.inspect((ByteBuf) message);
        } catch (Http2Exception e) {
            ((ByteBuf) message).release();
            end(e);
            return;
        }
        super.channelRead(own, message);
        heads.update();
    }

    /** Whether client input is being read. */
    boolean reads() {
        return context().channel().isWritable();
    }

    void onHeaderTimeout() {
        if (!closing) {
            end(Http2Exception.connectionError(PROTOCOL_ERROR, "a header block was not completed in time"));
        }
    }

    /** Ignores frames that follow the one that ended the connection. */
    @Override
    protected void decode(ChannelHandlerContext own, ByteBuf in, List<Object> out) throws Exception {
        if (closing) {
            in.skipBytes(in.readableBytes());
        } else {
            super.decode(own, in, out);
        }
    }

    /** Netty's implementation would keep reading with auto-read off. */
    @Override
    public void channelReadComplete(ChannelHandlerContext own) {
        inRead = false;
        discardSomeReadBytes();
        flush(own);
        if (!closing && own.channel().bytesBeforeWritable() > MAX_UNSENT_BYTES) {
            own.channel().config().setAutoRead(false); // responses and acknowledgements would pile up
        }
    }

    /** Flushes at the end of this loop iteration, so that streams share a TLS record and a system call. */
    void flushSoon() {
        if (!inRead && !flushing) {
            flushing = true;
            loop.events().execute(flush);
        }
    }

    private void flushNow() {
        flushing = false;
        if (!context().isRemoved()) {
            flush(context());
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext own) {
        boolean writable = own.channel().isWritable();
        if (writable) {
            own.channel().config().setAutoRead(true);
            adaptWaterMark(own.channel());
            flushSoon();
            lifetime.watchIdle();
        } else if (!closing) {
            unwritableSinceNanos = System.nanoTime();
            unwritableSinceTurn = loop.shedder().turn();
            lifetime.setDeadline(gate.settings().bodyNanos());
        }
    }

    /** Only a client that keeps up gets a large output buffer. */
    private void adaptWaterMark(Channel channel) {
        pace.moved(channel.config().getWriteBufferHighWaterMark());
        if (loop.shedder().explainsWaitSince(unwritableSinceTurn)) {
            pace.hurry();
        } else if (unwritableSinceNanos != 0) {
            pace.waited(System.nanoTime() - unwritableSinceNanos);
        }
        unwritableSinceNanos = 0;
        boolean fast = pace.isFast() && !loop.memory().isScarce();
        channel.config().setWriteBufferWaterMark(fast ? Sockets.SHARED_WATER_MARK : Sockets.WATER_MARK);
    }

    void streamOpened(int id) {
        errors.opened(id);
        loop.recorder().http2Stream(true);
        lifetime.streamOpened();
        if (admission.isLeaving() && !lifetime.isDraining()) {
            loop.events().execute(this::retire);
        }
    }

    void streamClosed() {
        loop.recorder().http2Stream(false);
        lifetime.streamClosed();
    }

    @Override
    public void askToMove() {
        retire();
    }

    @Override
    public void retire() {
        if (!closing && !lifetime.isDraining()) {
            lifetime.drain();
        }
    }

    @Override
    public void drain() {
        retire();
        forEachExchange(Exchange::onDrain);
    }

    @Override
    public void forEachExchange(Consumer<Exchange> action) {
        if (!closing) {
            wire.forEachStream(stream -> stream.withExchange(action));
        }
    }

    ConnectionAdmission admission() {
        return admission;
    }

    /** Sends GOAWAY with the given last stream id. */
    void goAway(int last) {
        ChannelHandlerContext own = context();
        goAway(own, last, NO_ERROR.code(), Unpooled.EMPTY_BUFFER, own.newPromise());
        flushSoon();
    }

    void ping(long data) {
        ChannelHandlerContext own = context();
        encoder().writePing(own, false, data, own.newPromise());
    }

    /** Rejects a connection that exceeds the limit. */
    public void reject() {
        end(Http2Exception.connectionError(ENHANCE_YOUR_CALM, "too many connections"));
    }

    /** Ends the connection with GOAWAY; its streams end with it. */
    void end(Http2Exception why) {
        onConnectionError(context(), false, why, why);
    }

    void failed(Http2Exception why) {
        onError(context(), true, why);
    }

    @Override
    protected void onConnectionError(
            ChannelHandlerContext own, boolean outbound, Throwable cause, @Nullable Http2Exception known) {
        if (closing) {
            return;
        }
        if (known == null && !(cause instanceof java.io.IOException)) { // an IOException only means closed mid-transfer
            LOG.error("a connection failed and is closed", cause);
        }
        Http2Error error = known == null ? Http2Error.INTERNAL_ERROR : known.error();
        String reason = known == null || known.getMessage() == null ? "" : known.getMessage();
        // If a stream's first frame caused the error, the stream was never created.
        frameWriter()
                .writeGoAway(
                        own,
                        connection().remote().lastStreamCreated(),
                        error.code(),
                        io.netty.buffer.ByteBufUtil.writeUtf8(own.alloc(), reason),
                        own.newPromise());
        close(LingeringClose.NANOS);
    }

    @Override
    protected void onStreamError(ChannelHandlerContext own, boolean outbound, Throwable cause, StreamException why) {
        errors.onError(own, outbound, cause, why);
    }

    /** Delegates the remaining error handling to Netty. */
    void resetFaulty(ChannelHandlerContext own, boolean outbound, Throwable cause, StreamException why) {
        super.onStreamError(own, outbound, cause, why);
    }

    /** Closes when all is sent. */
    void closeAfterSending() {
        close(gate.settings().bodyNanos());
    }

    private void close(long flushNanos) {
        if (!closing) {
            closing = true;
            flow().close(); // nothing may be sent after this
            lifetime.setDeadline(flushNanos);
            LingeringClose.begin(
                    context(),
                    tls,
                    LingeringClose.NANOS,
                    LingeringClose.NANOS,
                    nanos -> loop.timer().set(lifetime, nanos));
            loop.events().execute(wire::closeStreams);
        }
    }

    @Override
    public void abort() {
        Channel channel = context().channel();
        if (tls == null) {
            channel.close();
        } else {
            tls.abort(channel);
        }
    }

    void reset(Http2ClientStream served, Http2Error code) {
        served.out().drop();
        if (closing) {
            return;
        }
        errors.reset(served.stream().id());
        resetStream(context(), served.stream().id(), code.code(), context().newPromise());
        flushSoon();
    }

    /** Changes the stream's receive window. */
    void widen(Http2Stream stream, int bytes) {
        if (closing) {
            return;
        }
        try {
            decoder().flowController().incrementWindowSize(stream, bytes);
            flushSoon();
        } catch (Http2Exception e) {
            failed(e);
        }
    }

    /** Returns consumed bytes to the receive window. */
    void consumed(Http2Stream stream, int bytes) {
        if (closing) {
            return;
        }
        try {
            decoder().flowController().consumeBytes(stream, bytes);
            flushSoon();
        } catch (Http2Exception e) {
            failed(e);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext own) throws Exception {
        lifetime.stop();
        heads.stop();
        closing = true;
        super.channelInactive(own);
        wire.closeStreams();
        if (counted) {
            gate.leave();
        }
        loop.recorder().http2Connection(false);
        admission.closed();
    }

    /** Treats a TLS close like the end of a plaintext connection. */
    @Override
    public void userEventTriggered(ChannelHandlerContext own, Object event) {
        if (event instanceof SslCloseCompletionEvent) {
            own.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext own, Throwable cause) {
        boolean usual = cause instanceof java.io.IOException || tls != null && cause instanceof DecoderException;
        if (!usual) {
            LOG.error("a connection failed and is closed", cause);
        }
        own.close();
    }

    Channel channel() {
        return context().channel();
    }

    private ChannelHandlerContext context() {
        ChannelHandlerContext known = context;
        if (known == null) {
            throw new IllegalStateException("not connected");
        }
        return known;
    }

    boolean isClosing() {
        return closing;
    }

    Http2ConnectionLifecycle lifetime() {
        return lifetime;
    }

    StreamErrors errors() {
        return errors;
    }

    Http2FloodLimits floodLimits() {
        return floodLimits;
    }

    LoopExchanges traffic() {
        return traffic;
    }

    OutboundFlowController flow() {
        return wire.flow();
    }

    ByteBufAllocator allocator() {
        return context().alloc();
    }

    ListenerState.Settings settings() {
        return gate.settings();
    }

    ClientPeer peer() {
        return peer.of(context().channel());
    }

    @Nullable
    TlsConnection tls() {
        return tls;
    }
}
