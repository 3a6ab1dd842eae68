package io.weir.node.dataplane.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownException;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.socket.DuplexChannelConfig;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.weir.node.dataplane.decide.ConnectionAge;
import io.weir.node.dataplane.loop.EndpointChannels;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.IoTransport;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.dataplane.tls.EndpointTls;
import io.weir.node.dataplane.tls.TlsFailure;
import io.weir.node.dataplane.upstream.AcquireQueue.PendingAcquire;
import io.weir.node.dataplane.upstream.UpstreamPools.EndpointSettings;
import io.weir.node.state.EndpointPlan;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NotYetConnectedException;
import org.jspecify.annotations.Nullable;

/**
 * A pooled HTTP/1.1 upstream connection with one exchange at a time. {@link Http1ResponseReader} reads its responses. Confined to
 * its loop.
 */
public final class Http1UpstreamConnection extends ChannelInboundHandlerAdapter implements UpstreamStream {
    private final EndpointPool pool;
    private final Http1ResponseReader response;
    private final TimerEntry idle = new TimerEntry() {
        @Override
        protected void onDeadline(long nowNanos) {
            close();
        }
    };
    private final @Nullable EndpointTls tls;
    private final @Nullable SslContext context;
    private @Nullable SslHandler ssl;
    private @Nullable Channel channel;
    private boolean requestSent;
    private boolean used;
    private boolean reading = true;
    private boolean endedInOrder;
    private boolean refused;
    private boolean cutOff;
    private boolean inputEnded;
    private boolean closedHere;
    private boolean bound;
    private boolean blocked;
    private boolean outputFailed;
    private boolean outOfMemory;
    private @Nullable Channel client;
    /** Of the pool when it was opened. */
    final int generation;

    final ConnectionAge age;
    long idleSinceNanos;

    /** @param tls null for plaintext, as is {@code context} */
    Http1UpstreamConnection(
            EndpointPool pool, HeadScratch scratch, @Nullable EndpointTls tls, @Nullable SslContext context) {
        this.pool = pool;
        this.generation = pool.generation();
        this.age = pool.newAge();
        this.response = new Http1ResponseReader(this, scratch);
        this.tls = tls;
        this.context = context;
    }

    /** For an established TLS connection that negotiated HTTP/1.1. */
    Http1UpstreamConnection(EndpointPool pool, HeadScratch scratch, SslHandler ssl, @Nullable SslContext context) {
        this(pool, scratch, (EndpointTls) null, context);
        this.ssl = ssl;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext own) {
        if (tls != null && context != null) {
            ssl = tls.handler(context, own.alloc());
            own.pipeline().addBefore(own.name(), null, ssl);
        }
    }

    @Nullable
    SslHandler ssl() {
        return ssl;
    }

    /** The TLS context it was opened with; null for plaintext. */
    @Nullable
    SslContext sslContext() {
        return context;
    }

    void opened(Channel newChannel) {
        channel = newChannel;
        channel.config().setAutoClose(false); // a failed write must not discard a response that has arrived
    }

    TimerEntry idle() {
        return idle;
    }

    private Channel channel() {
        Channel known = channel;
        if (known == null) {
            throw new IllegalStateException("not connected");
        }
        return known;
    }

    boolean isOpen() {
        return channel().isActive();
    }

    @Override
    public boolean framesBodies() {
        return false;
    }

    @Override
    public boolean isReused() {
        return used;
    }

    @Override
    public void begin(ResponseSink newSink, boolean isHead) {
        response.begin(newSink, isHead);
        requestSent = false;
    }

    @Override
    public long unchunkedBytes() {
        return response.bodyBytes();
    }

    @Override
    public boolean useFor(@Nullable Channel newClient, ParsedRequest request) {
        client = newClient;
        bound |= BoundConnections.hasCredentials(request);
        return bound;
    }

    void onHead(ParsedResponse head) {
        bound |= BoundConnections.isChallenge(head);
        if (!used && head.keepsConnection()) {
            pool.readKeepAlive(head);
        }
    }

    public EndpointPlan endpoint() {
        return pool.endpoint();
    }

    /** Takes a bound connection into use again, if it is still good. */
    boolean reclaim() {
        return pool.reclaim(this);
    }

    boolean isClosedHere() {
        return closedHere;
    }

    boolean hasEnded(ByteBuffer scratch) {
        return !isOpen() || IoTransport.hasEnded(channel(), scratch);
    }

    @Override
    public boolean requestTunnel(ParsedRequest request, boolean webSocket) {
        return true;
    }

    @Override
    public void sendHead(HeadBuffer lines, boolean ended) {
        send(lines.toBuffer(allocator(), 0), ended);
    }

    /** The connection is reusable only if the whole request has been sent. */
    @Override
    public void send(ByteBuf part, boolean ended) {
        requestSent = ended;
        Channel known = channel();
        if (ended && response.isTunnel()) {
            endOutput(known, part);
            return;
        }
        if (part.isReadable()) {
            known.writeAndFlush(part, known.voidPromise());
        } else {
            part.release();
        }
    }

    private void endOutput(Channel known, ByteBuf part) {
        known.writeAndFlush(part).addListener(_ -> {
            if (ssl == null && known instanceof DuplexChannel duplex) {
                duplex.shutdownOutput();
            } else {
                known.close();
            }
        });
    }

    @Override
    public void sendTrailers(byte[] lines) {
        throw new UnsupportedOperationException("trailers are the last of the chunks");
    }

    @Override
    public ByteBufAllocator allocator() {
        return channel().alloc();
    }

    @Override
    public boolean isWritable() {
        boolean writable = channel().isWritable();
        blocked |= !writable;
        return writable;
    }

    @Override
    public void setReading(boolean newReading) {
        if (reading != newReading && (newReading || !outputFailed)) {
            reading = newReading;
            channel().config().setAutoRead(newReading);
        }
    }

    @Override
    public void abandon() {
        response.detach();
        if (response.isTunnel()) {
            channel().config().setOption(ChannelOption.SO_LINGER, 0); // propagate the reset
        }
        close();
    }

    @Override
    public void endTunnel() {
        response.detach();
        pool.closesSoon(this);
        Channel known = channel();
        setReading(true);
        known.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    /**
     * Disables reading first. A connection closed right after opening would otherwise start a read, and with io_uring a
     * pending read keeps the socket open until data arrives.
     */
    void close() {
        closedHere = true;
        Channel known = channel();
        known.config().setAutoRead(false);
        known.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        response.read((ByteBuf) message);
    }

    /** Enables half-close. Over TLS, closing one direction closes both, and this only tells a FIN from a reset. */
    void becomesTunnel() {
        requestSent = false;
        channel().config().setAutoClose(true);
        if (channel().config() instanceof DuplexChannelConfig duplex) {
            duplex.setAllowHalfClosure(true);
        }
    }

    /** Ends the exchange; {@code keeps} if the endpoint allows reuse. */
    void responseCompleted(boolean keeps) {
        used = true;
        if (keeps && requestSent && !outputFailed && isOpen()) {
            setReading(true);
            Channel owner = client;
            client = null;
            if (!bound) {
                pool.release(this);
            } else if (owner != null && owner.isActive() && pool.keepBound(this)) {
                BoundConnections.add(owner, this);
            } else {
                close();
            }
        } else {
            close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (endedInOrder) {
            response.endTunnel();
        }
        ResponseSink whose = response.end(); // null if both directions have ended
        pool.closed(this);
        if (whose == null) {
            return;
        }
        if (outOfMemory) {
            whose.onFailure(UpstreamFailure.NO_MEMORY);
        } else if (response.endsWithConnection() && !cutOff && (ssl == null || endedInOrder)) {
            whose.onBody(Unpooled.EMPTY_BUFFER, 0, 0, true);
        } else {
            whose.onFailure(refused && !response.isBegun() ? UpstreamFailure.TLS : UpstreamFailure.RESET);
        }
    }

    /** Handles close_notify. Without it, a close-delimited response counts as truncated. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        switch (event) {
            case SslCloseCompletionEvent end -> {
                endedInOrder |= end.isSuccess();
                context.close();
            }
            case ChannelInputShutdownEvent _
            when response.isTunnel() && !inputEnded -> {
                inputEnded = true;
                if (ssl == null) {
                    response.endTunnel();
                } else {
                    endedInOrder |= !cutOff; // a reset would discard what the client has yet to read
                    context.close();
                }
            }
            case ChannelOutputShutdownEvent _ when !response.isTunnel() -> onOutputFailed();
            default -> {}
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (blocked && context.channel().isWritable()) {
            blocked = false;
            ResponseSink whose = response.sink();
            if (whose != null) {
                whose.onUpstreamWritable();
            }
        }
    }

    /**
     * The endpoint has closed the connection, perhaps after an early response such as 413. Reading goes on to the end of the
     * input, which is already in the kernel.
     */
    private void onOutputFailed() {
        outputFailed = true;
        setReading(true);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        cutOff |= cause instanceof EndpointChannels.UnhealthyException;
        if (ssl != null && response.sink() != null && !response.isBegun() && !used && TlsFailure.isTls(cause)) {
            refused = true;
            pool.tlsFailed(cause);
        }
        outOfMemory |= cause instanceof OutOfMemoryError;
        boolean writeFailed = cause instanceof ChannelOutputShutdownException
                || cause instanceof ClosedChannelException
                || cause instanceof NotYetConnectedException;
        if (writeFailed && response.sink() != null && !response.isTunnel()) {
            onOutputFailed();
        } else {
            // An endpoint that responds early resets the connection by closing it; after a whole request, a reset is a
            // failure.
            cutOff |= requestSent || ssl != null && response.isTunnel();
            context.close();
        }
    }

    /** Opens an HTTP/1.1 connection: TCP, then TLS if configured, both within the connect timeout. Confined to its loop. */
    static final class Http1Connector {
        private final EndpointPool pool;
        private final LoopContext loop;
        private final Http1UpstreamConnection connection;
        private final PendingAcquire wait;
        private final long deadline;
        private final long begunMillis = System.currentTimeMillis();

        private Http1Connector(
                EndpointPool pool,
                LoopContext loop,
                Http1UpstreamConnection connection,
                PendingAcquire wait,
                int millis) {
            this.pool = pool;
            this.loop = loop;
            this.connection = connection;
            this.wait = wait;
            this.deadline = loop.timer().loopTime() + millis * 1_000_000L;
        }

        /** Reports the outcome to the pool exactly once. */
        static void begin(
                EndpointPool pool,
                LoopContext loop,
                EndpointSettings terms,
                Http1UpstreamConnection connection,
                PendingAcquire wait) {
            Http1Connector opening = new Http1Connector(pool, loop, connection, wait, terms.connectMillis());
            ChannelFuture connecting = loop.connect(terms.endpoint(), terms.connectMillis(), connection);
            connection.opened(connecting.channel());
            connecting.addListener(_ -> opening.connected(connecting));
        }

        private void connected(ChannelFuture connecting) {
            SslHandler ssl = connection.ssl();
            if (!connecting.isSuccess()) {

                pool.closed(connection); // it was never active
                wait.fail(UpstreamFailure.ofConnect(connecting.cause()));
            } else if (ssl == null) {
                pool.opened(connection, wait);
            } else {
                loop.timer().setByLoopTime(connection.idle(), deadline);
                ssl.handshakeFuture().addListener(done -> handshakeEnded(ssl, done));
            }
        }

        private void handshakeEnded(SslHandler ssl, Future<?> handshake) {
            if (handshake.isSuccess()) {
                loop.timer().clear(connection.idle());
                pool.secured(connection, EndpointTls.isResumed(ssl, begunMillis), wait);
            } else if (loop.timer().loopTime() >= deadline) {
                wait.fail(UpstreamFailure.CONNECT_TIMEOUT);
            } else {
                pool.tlsFailed(handshake.cause());
                wait.fail(UpstreamFailure.TLS);
            }
        }
    }
}
