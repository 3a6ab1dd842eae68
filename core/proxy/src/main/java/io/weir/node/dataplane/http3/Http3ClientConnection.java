package io.weir.node.dataplane.http3;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http3.DefaultHttp3SettingsFrame;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3Exception;
import io.netty.handler.codec.http3.Http3ServerConnectionHandler;
import io.netty.handler.codec.http3.Http3Settings;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicException;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamResetException;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.handler.ssl.SniCompletionEvent;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.collection.LongObjectHashMap;
import io.weir.config.model.Listener;
import io.weir.node.dataplane.exchange.ClientPeer;
import io.weir.node.dataplane.exchange.ClientPeer.PeerResolver;
import io.weir.node.dataplane.exchange.ConnectionAdmission;
import io.weir.node.dataplane.exchange.Exchange;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.exchange.OpenConnection;
import io.weir.node.dataplane.exchange.ProxiedAddresses;
import io.weir.node.dataplane.http2.Http2FloodLimits;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.tls.ListenerTlsContext;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.internals.netty.QuicInternals;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.state.TrafficRecorder.TlsHandshakeOutcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP/3 client connection: its admission, handshake and streams. {@link Http3ConnectionLifecycle} has the timeouts and the
 * graceful end. Confined to its loop.
 */
final class Http3ClientConnection extends ChannelInboundHandlerAdapter implements OpenConnection {
    /** In the whole life of a connection. Three are needed; the others are for extensions and greasing (RFC 9114 §6.2). */
    static final int MAX_UNIDIRECTIONAL_STREAMS = 16;

    private static final Logger LOG = LoggerFactory.getLogger(Http3ClientConnection.class);

    private final QuicSocket socket;
    private final QuicChannel channel;
    private final LoopExchanges traffic;
    private final LoopContext loop;
    private final ListenerState gate;
    private final TlsConnection tls;
    private final PeerResolver peer;
    private final Http3ConnectionLifecycle lifecycle;
    private final Http2FloodLimits floodLimits = new Http2FloodLimits(System.nanoTime());
    private final LongObjectHashMap<Http3ClientStream> streams = new LongObjectHashMap<>();
    private final ArrayDeque<Http3ClientStream> unflushed = new ArrayDeque<>(0);
    private final Runnable flushStreams = this::flushStreams;
    private final Runnable flush = this::flush;
    private boolean flushDue;
    private @Nullable ConnectionAdmission admission;
    private boolean admitted;
    private boolean established;
    private final int maxStreams;
    private int unidirectionalStreams;

    Http3ClientConnection(QuicSocket socket, QuicChannel channel, ListenerTlsContext front) {
        this.socket = socket;
        this.channel = channel;
        this.traffic = socket.traffic();
        this.loop = traffic.loop();
        this.gate = socket.listener().gate();
        this.tls = new TlsConnection(front, loop.recorder());
        this.peer = new PeerResolver(gate, true);
        this.lifecycle = new Http3ConnectionLifecycle(this);
        this.maxStreams = gate.settings().streams();
    }

    /** A connection that is not admitted gets no certificate, so its handshake fails before any signature is made. */
    @Override
    public void channelRegistered(ChannelHandlerContext context) {
        // The handshake proves this address. Later ones come from packets that nobody has authenticated yet.
        InetSocketAddress client = (InetSocketAddress) Objects.requireNonNull(channel.remoteSocketAddress());
        new ProxiedAddresses(client, (InetSocketAddress) Objects.requireNonNull(channel.localSocketAddress()))
                .attachTo(channel);
        socket.opened(this, client);
        channel.closeFuture().addListener(_ -> onClosed());
        lifecycle.start();
        if (socket.listener().isDraining()) {
            return;
        }
        ConnectionRefusal refusal = admit(client.getAddress());
        admitted = refusal == null;
        if (refusal == null) {
            loop.sockets().countQuic(channel);
            admission = traffic.connections()
                    .opened(this, channel, gate, gate.settings().framing(), tls);
        } else {
            loop.recorder().connectionRefused(gate.name(), refusal);
        }
    }

    private @Nullable ConnectionRefusal admit(InetAddress client) {
        if (!loop.sockets().admitsClient()) {
            return ConnectionRefusal.OVERLOADED;
        }
        ConnectionRefusal refusal = socket.listener().admission().admit(channel, client);
        if (refusal == null && !gate.enter()) {
            gate.leave();
            return ConnectionRefusal.CONNECTIONS;
        }
        return refusal;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (admitted && event instanceof SniCompletionEvent name) {
            tls.chooseForQuic(engine(), name.hostname());
        } else if (admitted && event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            tls.failed(handshake.cause());
        }
    }

    private SSLEngine engine() {
        return Objects.requireNonNull(channel.sslEngine());
    }

    /** The handshake is complete. */
    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!tls.established(engine(), QuicInternals.isResumed(engine()))) {
            close(Http3ErrorCode.H3_GENERAL_PROTOCOL_ERROR, "the client certificate is no longer valid");
            return;
        }
        established = true;
        socket.handshakeEnded(this);
        loop.recorder().http3Connection(true);
        // Without a dynamic table (RFC 9204 §2.1.2) no request waits for the packets of another.
        Http3Settings settings =
                new Http3Settings().maxFieldSectionSize(settings().headBytes()).enableConnectProtocol(true);
        RequestStreams requests = new RequestStreams(context);
        context.pipeline()
                .addFirst(
                        requests,
                        new Http3ServerConnectionHandler(
                                requests, null, null, new DefaultHttp3SettingsFrame(settings), true));
        lifecycle.established();
        admission().established(this, Listener.ListenerTls.HTTP3);
    }

    /** A unidirectional stream, to which Netty has added its handlers. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        QuicStreamChannel stream = (QuicStreamChannel) message;
        stream.config().setAllocator(loop.memory());
        stream.pipeline().addLast(new UnidirectionalErrors());
        context.fireChannelRead(stream); // registers it
        if (++unidirectionalStreams > MAX_UNIDIRECTIONAL_STREAMS) {
            close(Http3ErrorCode.H3_EXCESSIVE_LOAD, "too many unidirectional streams");
        }
    }

    /** Returns false if the request must be rejected. It counts until {@link #streamClosed} either way. */
    boolean streamOpened(Http3ClientStream stream) {
        if (streams.size() >= maxStreams) { // the library gives the slots of cancelled requests back without telling
            endCancelledStreams();
        }
        streams.put(stream.id() >> 2, stream);
        loop.recorder().http3Stream(true);
        if (streams.size() > 2 * maxStreams) {
            countWasted();
            return false;
        }
        boolean accepted = lifecycle.streamOpened(stream.id());
        if (admission().isLeaving()) {
            askToMove();
        }
        return accepted;
    }

    /** @param complete whether the library has the whole response */
    void streamClosed(Http3ClientStream stream, boolean complete) {
        streams.remove(stream.id() >> 2);
        loop.recorder().http3Stream(false);
        if (complete && channel.isOpen()) {
            floodLimits.streamCompleted();
            lifecycle.responseSent(stream.id());
        }
    }

    /** Counts a stream that was cancelled, malformed or over the limit. */
    void countWasted() {
        if (!floodLimits.reset()) {
            close(Http3ErrorCode.H3_EXCESSIVE_LOAD, "too many streams were reset");
        }
    }

    /** Netty reports STOP_SENDING only to a stream that is writing. */
    void endCancelledStreams() {
        List.copyOf(streams.values()).forEach(Http3ClientStream::endIfCancelled);
    }

    boolean hasStreams() {
        return !streams.isEmpty();
    }

    /** Flushes the stream at the end of this loop iteration, so that responses share packets and system calls. */
    void flushSoon(Http3ClientStream stream) {
        unflushed.addLast(stream);
        scheduleFlush();
    }

    private void scheduleFlush() {
        if (!flushDue) {
            flushDue = true;
            loop.events().execute(flush);
        }
    }

    private void flush() {
        flushDue = false;
        if (channel.isOpen()) {
            QuicInternals.sendTogether(channel, flushStreams);
        } else {
            unflushed.clear();
        }
    }

    /** A stream that queues itself again waits for the next iteration. */
    private void flushStreams() {
        for (int left = unflushed.size(); left > 0; left--) {
            unflushed.removeFirst().flush();
        }
    }

    @Override
    public void askToMove() {
        lifecycle.drain();
    }

    /** Takes no new requests, and closes after the last response. */
    @Override
    public void retire() {
        if (established) {
            lifecycle.drain();
        } else {
            abort();
        }
    }

    @Override
    public void drain() {
        retire();
        List.copyOf(streams.values()).forEach(Http3ClientStream::onDrain);
    }

    @Override
    public void forEachExchange(Consumer<Exchange> action) {
        List.copyOf(streams.values()).forEach(stream -> stream.withExchange(action));
    }

    ConnectionAdmission admission() {
        return Objects.requireNonNull(admission, "not connected");
    }

    @Override
    public void abort() {
        close(Http3ErrorCode.H3_NO_ERROR, "");
    }

    void close(Http3ErrorCode code, String reason) {
        if (channel.isOpen()) {
            channel.close(true, code.code(), Unpooled.copiedBuffer(reason, StandardCharsets.US_ASCII));
        }
    }

    private void onClosed() {
        lifecycle.stop();
        if (established) {
            loop.recorder().http3Connection(false);
        } else {
            socket.handshakeEnded(this);
        }
        if (admitted) {
            tls.end(TlsHandshakeOutcome.GONE);
            gate.leave();
            admission().closed();
        }
        socket.closed(this);
    }

    /** The library closes the connection itself after an error of QUIC or TLS, and ignores packets that it cannot use. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof QuicException || cause instanceof IOException || cause instanceof Http3Exception)) {
            LOG.error("a connection failed and is closed", cause);
            close(Http3ErrorCode.H3_INTERNAL_ERROR, "");
        }
    }

    QuicChannel channel() {
        return channel;
    }

    LoopExchanges traffic() {
        return traffic;
    }

    ListenerState.Settings settings() {
        return gate.settings();
    }

    ClientPeer peer() {
        return peer.of(channel);
    }

    TlsConnection tls() {
        return tls;
    }

    FieldSections sections() {
        return socket.sections();
    }

    /** Takes the request streams past Netty's handler, which keeps the others. */
    private final class RequestStreams extends ChannelInboundHandlerAdapter {
        private final ChannelHandlerContext last;

        RequestStreams(ChannelHandlerContext last) {
            this.last = last;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof QuicStreamChannel stream && stream.type() == QuicStreamType.BIDIRECTIONAL) {
                stream.config().setAllocator(loop.memory());
                stream.pipeline()
                        .addLast("request", new Http3ClientStream(Http3ClientConnection.this, stream).handler());
                last.fireChannelRead(stream); // registers it
            } else {
                context.fireChannelRead(message);
            }
        }
    }

    /** Handles what Netty leaves over on the client's control, QPACK and extension streams. */
    private final class UnidirectionalErrors extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof QuicStreamResetException) {
                if (!context.equals(context.pipeline().lastContext())) { // only the control stream has a later handler
                    close(Http3ErrorCode.H3_CLOSED_CRITICAL_STREAM, "the control stream was reset");
                }
            } else if (!(cause instanceof Http3Exception)) { // for which Netty closes with the right code
                close(Http3ErrorCode.H3_GENERAL_PROTOCOL_ERROR, "a control frame is malformed");
            }
        }
    }
}
