package io.weir.node.dataplane.http1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannelConfig;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.decide.ConnectionAge;
import io.weir.node.dataplane.decide.Via;
import io.weir.node.dataplane.exchange.ClientPeer;
import io.weir.node.dataplane.exchange.ClientPeer.PeerResolver;
import io.weir.node.dataplane.exchange.ClientStream;
import io.weir.node.dataplane.exchange.ConnectionAdmission;
import io.weir.node.dataplane.exchange.Exchange;
import io.weir.node.dataplane.exchange.LingeringClose;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.exchange.OpenConnection;
import io.weir.node.dataplane.http2.Http2ClientConnection;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.state.TrafficRecorder.TlsHandshakeOutcome;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.ParsedResponse;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP/1 client connection. Exchanges run one at a time, so pipelined responses stay in order. {@link ProtocolDetector}
 * detects the protocol, {@link Http1InputBuffer} feeds exchanges and {@link Http1ResponseWriter} writes responses. Confined to its
 * loop.
 */
public final class Http1ClientConnection extends ChannelInboundHandlerAdapter implements ClientStream, OpenConnection {
    private static final Logger LOG = LoggerFactory.getLogger(Http1ClientConnection.class);

    /** A connection that was used this recently may have the next request on its way, which a close would lose. */
    private static final long QUIET_NANOS = 1_000_000_000L;

    private final LoopExchanges traffic;
    private final LoopContext loop;
    private final ListenerState gate;
    private final ListenerState.Framing framing;
    private final @Nullable TlsConnection tls;
    private final TimerEntry clock = new TimerEntry() {
        @Override
        protected void onDeadline(long nowNanos) {
            deadlinePassed();
        }
    };
    private @Nullable Channel channel;
    private final ConnectionAge age;
    private final PeerResolver peer;
    private final ProtocolDetector detector;
    private final Http1InputBuffer requests = new Http1InputBuffer(this);
    private final Http1ResponseWriter response = new Http1ResponseWriter(this);
    private @Nullable Exchange exchange;
    private @Nullable ChannelHandlerContext context;
    private @Nullable ConnectionAdmission admission;
    private @Nullable HalfClosedClient halfClosed;
    private long idleSinceNanos;
    private boolean counted;
    private boolean closing;
    private boolean tunnel;
    /** Whether anything waits until the connection is writable again. */
    private boolean blocked;

    private boolean wasBlocked;

    /** @param tls null for plaintext */
    public Http1ClientConnection(LoopExchanges traffic, ListenerState gate, @Nullable TlsConnection tls) {
        this.traffic = traffic;
        this.loop = traffic.loop();
        this.gate = gate;
        this.framing = gate.settings().framing();
        this.age = new ConnectionAge(System.nanoTime(), loop.random());
        this.tls = tls;
        this.peer = new PeerResolver(gate, tls != null);
        this.detector = new ProtocolDetector(this, tls);
    }

    @Override
    public void channelActive(ChannelHandlerContext newContext) {
        context = newContext;
        channel = newContext.channel();
        admission = traffic.connections().opened(this, newContext.channel(), gate, framing, tls);
        counted = gate.enter();
        idleSinceNanos = System.nanoTime();
        setDeadline(idleSinceNanos
                + (tls == null ? gate.settings().idleNanos() : gate.settings().headNanos()));
        detector.begin();
        if (!counted) {
            loop.recorder().connectionRefused(gate.name(), ConnectionRefusal.CONNECTIONS);
            gate.leave(); // a rejected connection must not occupy a slot
            detector.reject();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        loop.timer().remove(clock);
        if (halfClosed != null) {
            loop.timer().remove(halfClosed);
        }
        closing = true;
        if (tls != null) {
            tls.end(TlsHandshakeOutcome.GONE);
        }
        requests.drop();
        Exchange current = exchange;
        exchange = null;
        if (current != null) {
            current.onClientGone();
        }
        if (counted) {
            gate.leave();
        }
        admission().closed();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (closing) {
            in.release();
            return;
        }
        if (detector.isHttp1(requests.add(in))) {
            requests.feed();
        }
    }

    /** Hands the connection over to HTTP/2. */
    Http2ClientConnection switchToHttp2() {
        loop.timer().remove(clock);
        closing = true;
        Http2ClientConnection next = Http2ClientConnection.after(admission(), counted, traffic, gate, tls);
        context().pipeline().replace(this, "http2", next);
        return next;
    }

    /** Hands over to HTTP/2 with the bytes received so far. */
    void switchToHttp2(ByteBuf begun) {
        requests.detach();
        switchToHttp2();
        context().fireChannelRead(begun); // to the replacement handler
    }

    boolean isClosing() {
        return closing;
    }

    /** No request begins while responses are unsent: those of a client that pipelines and never reads would pile up. */
    boolean takesInput() {
        return !closing && (exchange != null || isWritable());
    }

    boolean isBetweenRequests() {
        return exchange == null;
    }

    /** The current exchange, started if there is none. */
    Exchange currentExchange() {
        Exchange current = exchange;
        if (current == null) {
            current = traffic.begin(this);
            exchange = current;
            setDeadline(System.nanoTime() + gate.settings().headNanos());
        }
        return current;
    }

    @SuppressWarnings("ReferenceEquality") // identity is intended
    boolean isCurrent(Exchange one) {
        return exchange == one;
    }

    void setReading(boolean reading) {
        channel().config().setAutoRead(reading);
    }

    @Override
    public void resume() {
        if (!requests.isEmpty()) {
            requests.feed();
        }
    }

    @Override
    public void exchangeEnded(boolean keeps) {
        exchange = null;
        if (closing) {
            return;
        }
        if (!keeps) {
            closeAfterResponse(false);
            return;
        }
        awaitRequest();
        if (!requests.isEmpty()) {
            requests.feed();
        }
    }

    void awaitRequest() {
        idleSinceNanos = System.nanoTime();
        setDeadline(idleSinceNanos
                + (admission().isRetired() ? QUIET_NANOS : gate.settings().idleNanos()));
    }

    @Override
    public void endUnread() {
        closeAfterResponse(true);
    }

    /** Closes when all is sent; {@code lingering}: the client may still be sending. */
    void closeAfterResponse(boolean lingering) {
        exchange = null;
        closing = true;
        requests.drop();
        setDeadline(System.nanoTime() + gate.settings().bodyNanos()); // a slow client still has the end to read
        if (wasBlocked && !traffic.connections().isDraining()) {
            // When the kernel is short of memory, it resets closed sockets that still have data to send.
            LingeringClose.begin(context(), tls, LingeringClose.MAX_NANOS, LingeringClose.MAX_NANOS, this::setDeadline);
        } else if (lingering) {
            LingeringClose.begin(context(), tls, LingeringClose.NANOS, LingeringClose.MAX_NANOS, this::setDeadline);
        } else {
            channel().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public boolean isTooOld(long nowNanos) {
        return age.isOver(gate.settings().maxAgeNanos(), nowNanos);
    }

    @Override
    public void retire() {
        if (exchange == null && requests.isEmpty() && !closing) {
            setDeadline(idleSinceNanos + QUIET_NANOS);
        }
    }

    @Override
    public void drain() {
        retire();
        forEachExchange(Exchange::onDrain);
    }

    @Override
    public void forEachExchange(Consumer<Exchange> action) {
        if (exchange != null) {
            action.accept(exchange);
        }
    }

    @Override
    public ConnectionAdmission admission() {
        return Objects.requireNonNull(admission, "not connected");
    }

    /** Closes at once; the client sees a truncated response. */
    @Override
    public void abort() {
        if (channel().isOpen() && needsReset()) {
            channel().config().setOption(ChannelOption.SO_LINGER, 0);
        }
        if (tls == null) {
            channel().close();
        } else {
            tls.abort(channel());
        }
    }

    /** Whether the client would take an orderly close for the end of its data (RFC 9112 §8). */
    private boolean needsReset() {
        if (tunnel) {
            return tls == null;
        }
        return response.isCloseDelimited() && (exchange != null || NettyInternals.unsent(channel()) != 0);
    }

    private void deadlinePassed() {
        Exchange current = exchange;
        if (current != null && !closing) {
            current.onDeadline();
        } else if (!closing && admission().isRetired()) {
            closeAfterResponse(false);
        } else if (closing || tls == null) {
            abort();
        } else {
            tls.end(TlsHandshakeOutcome.TIMEOUT);
            closing = true;
            setDeadline(System.nanoTime() + LingeringClose.NANOS);
            channel().close(); // an orderly close
        }
    }

    @Override
    public void setDeadline(long nanos) {
        loop.timer().set(clock, nanos);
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
    public ListenerState.Settings settings() {
        return gate.settings();
    }

    private ChannelHandlerContext context() {
        ChannelHandlerContext known = context;
        if (known == null) {
            throw new IllegalStateException("not connected");
        }
        return known;
    }

    @Override
    public Channel channel() {
        Channel known = channel;
        if (known == null) {
            throw new IllegalStateException("not connected");
        }
        return known;
    }

    @Override
    public ClientPeer peer() {
        return peer.of(channel());
    }

    @Override
    public @Nullable TlsConnection tls() {
        return tls;
    }

    @Override
    public boolean framesBodies() {
        return false;
    }

    @Override
    public String protocol() {
        return "http/1.1";
    }

    @Override
    public Via.Protocol viaProtocol() {
        return Via.Protocol.HTTP_1_1;
    }

    @Override
    public void beginBody(BodyReader body, HeaderTable fields, List<HeaderName> refused) {
        body.beginRequest(fields, refused);
    }

    @Override
    public void sendContinue() {
        response.sendContinue();
    }

    @Override
    public void sendInterim(ParsedResponse head) {
        response.interim(loop.headBytes(), head);
    }

    @Override
    public void sendLocal(HeadBuffer head, byte[] content, int length) {
        response.local(head, content, length);
    }

    @Override
    public void sendHead(
            ParsedResponse head, BodyReader.Framing framing, ByteBuf in, int start, int length, boolean ended) {
        Exchange current = exchange;
        if (halfClosed != null) {
            halfClosed.onResponse();
        }
        if (current != null) {
            response.begin(current, head, framing, in, start, length, ended);
            if (head.status() == 101) {
                beginTunnel();
            }
        }
    }

    private void beginTunnel() {
        tunnel = true;
        allowHalfClosure();
    }

    /** Such a client may end its output at once, as {@code nc -N} and BusyBox's wget do. */
    @Override
    public void onLastRequest() {
        allowHalfClosure();
    }

    private void allowHalfClosure() {
        if (tls == null && channel().config() instanceof DuplexChannelConfig duplex) {
            duplex.setAllowHalfClosure(true);
        }
    }

    @Override
    public void sendPart(ByteBuf in, int start, int length, boolean ended) {
        if (halfClosed != null) {
            halfClosed.onResponse();
        }
        response.part(in, start, length, ended);
        if (ended && tunnel) {
            Channel known = channel();
            known.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> LingeringClose.endOutput(known, tls));
        }
    }

    /** The client has closed its side of the tunnel. Buffered data is forwarded first. */
    private void tunnelInputEnded() {
        Exchange current = exchange;
        if (closing) {
            channel().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        } else if (current != null) {
            current.bodyReader().endsAfter(requests.waiting(), Chunks.NO_TRAILERS);
            if (requests.isEmpty()) {
                current.onBytes(Unpooled.EMPTY_BUFFER);
            } else {
                requests.feed();
            }
        }
    }

    /** The client has ended its output after its last request, or it has left. Only a response can tell which. */
    private void inputEnded() {
        if (closing || exchange == null) {
            channel().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        } else if (halfClosed == null) {
            halfClosed = new HalfClosedClient(this, loop);
            abortIfIncomplete();
        }
    }

    /** The rest of the request will never come. */
    void abortIfIncomplete() {
        if (halfClosed != null
                && exchange != null
                && requests.isEmpty()
                && !exchange.bodyReader().ended()) {
            abort();
        }
    }

    @Override
    public void sendTrailers(byte[] lines) {
        response.trailers(lines);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (tunnel && (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent)) {
            tunnelInputEnded();
            return;
        }
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded();
        } else if (event instanceof SslHandshakeCompletionEvent handshake) {
            detector.onHandshake(handshake);
        } else if (tls != null && event instanceof SslCloseCompletionEvent) {
            context.close(); // as when a plain connection ends
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (!blocked || !context.channel().isWritable()) {
            return;
        }
        blocked = false;
        wasBlocked = true;
        Exchange current = exchange;
        if (current != null) {
            current.onClientWritable();
        } else {
            resume();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // The peer listener adds its own TLS handler, so tls is null there.
        boolean handshake =
                cause.getCause() instanceof SSLException || tls != null && cause instanceof DecoderException;
        if (!handshake && !(cause instanceof java.io.IOException)) {
            LOG.error("a connection failed and is closed", cause);
        }
        context.close();
    }
}
