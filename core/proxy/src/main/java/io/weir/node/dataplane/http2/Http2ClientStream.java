package io.weir.node.dataplane.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.body.BodyReader.Framing;
import io.weir.node.dataplane.decide.Via;
import io.weir.node.dataplane.exchange.ClientPeer;
import io.weir.node.dataplane.exchange.ClientStream;
import io.weir.node.dataplane.exchange.ConnectionAdmission;
import io.weir.node.dataplane.exchange.Exchange;
import io.weir.node.dataplane.exchange.FramedRequestBody;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.exchange.ResponseHeadWriter;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.StreamWindow;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One client stream and its exchange. {@link FramedRequestBody} handles input and {@link Http2ResponseWriter} output. Confined to its loop. */
final class Http2ClientStream extends TimerEntry implements ClientStream {

    /** Some clients, such as curl 7.88, discard a response that arrives together with a reset. */
    private static final long LINGER_NANOS = 500_000_000;

    /** A client that waits this long before each reset cannot start more than {@code limits.streams} requests a second with them. */
    private static final long PREMATURE_RESET_NANOS = 1_000_000_000;

    private final Http2ClientConnection connection;
    private final Http2Stream stream;
    private final OutboundQueue out;
    private final FramedRequestBody request;
    private final Http2ResponseWriter response;
    private final long openedNanos;
    /** Null until request data arrives. */
    private @Nullable StreamWindow window;

    private @Nullable Exchange exchange;
    private boolean unread;
    private boolean lingers;
    private boolean gone;
    private boolean tunnel;
    private long sentBefore;

    /** @param webSocket whether its data is WebSocket data, which is held until the handshake response */
    Http2ClientStream(Http2ClientConnection connection, Http2Stream stream, int window, boolean webSocket) {
        this.connection = connection;
        this.stream = stream;
        this.request = new FramedRequestBody(webSocket);
        this.out = new OutboundQueue(stream, connection.traffic().loop().memory(), window, this::hasRoomAgain);
        this.response = new Http2ResponseWriter(connection, out);
        this.openedNanos = connection.traffic().loop().clock().nanos();
    }

    Http2Stream stream() {
        return stream;
    }

    OutboundQueue out() {
        return out;
    }

    /** Starts with the request head; {@code whole} if no body follows. */
    void begin(ByteBuf head, boolean whole) {
        request.begin(whole);
        Exchange begun = connection.traffic().begin(this);
        exchange = begun;
        setDeadline(System.nanoTime() + settings().headNanos());
        begun.onBytes(head);
        head.release();
    }

    @Override
    public void beginBody(BodyReader body, HeaderTable fields, List<HeaderName> refused) {
        request.beginBody(body, fields, refused);
    }

    /** Receives request body data and returns the number of bytes consumed. */
    int onData(ByteBuf data, boolean ended) throws Http2Exception {
        int taken = request.onData(exchange, data, ended);
        if (taken == FramedRequestBody.MALFORMED) {
            throw malformed();
        }
        if (!ended) {
            widen(taken);
        }
        Exchange current = exchange;
        if (current != null
                && window != null
                && !window.covers(request.waiting())
                && connection.traffic().loop().memory().level() == NetworkMemory.Level.EXHAUSTED) {
            current.onNoMemory();
        }
        return taken;
    }

    private void widen(int taken) {
        if (gone) {
            return;
        }
        if (window == null) {
            window = new StreamWindow(connection.traffic().loop().memory(), Http2CodecUtil.DEFAULT_WINDOW_SIZE);
        }
        int change =
                window.taken(taken, !request.isWaiting(), connection.lifetime().roundTripNanos());
        if (request.isWaiting()) {
            window.held();
        }
        if (change != 0) {
            connection.widen(stream, change);
        }
    }

    /** Ends the request with trailers; {@code lines} is null if they are invalid. */
    void onTrailers(byte @Nullable [] lines) throws Http2Exception {
        if (!request.onTrailers(exchange, lines)) {
            throw malformed();
        }
    }

    /** The stream error for a malformed request, which gets no response. */
    private Http2Exception malformed() {
        return Http2Exception.streamError(stream.id(), Http2Error.PROTOCOL_ERROR, "the request is malformed");
    }

    @Override
    public void resume() {
        int taken = request.resume(exchange, tunnel);
        if (taken > 0 && !gone) {
            widen(taken);
            connection.consumed(stream, taken);
        }
    }

    @Override
    public void sendContinue() {
        response.sendContinue();
    }

    @Override
    public void sendInterim(ParsedResponse head) {
        response.interim(head);
    }

    @Override
    public void sendLocal(HeadBuffer head, byte[] content, int length) {
        response.local(head, Unpooled.wrappedBuffer(content), length);
    }

    @Override
    public void sendHead(ParsedResponse head, Framing framing, ByteBuf in, int start, int length, boolean ended) {
        Exchange current = exchange;
        if (current != null) {
            current.decideKeepAlive(true);
            HeadBuffer lines = current.headBytes();
            ResponseHeadWriter.write(lines, head, false, current);
            tunnel = head.status() == 101;
            response.head(lines, head, framing, in, start, length, ended);
        }
    }

    @Override
    public void sendPart(ByteBuf in, int start, int length, boolean ended) {
        response.part(in, start, length, ended);
    }

    @Override
    public void sendTrailers(byte[] lines) {
        response.trailers(lines);
    }

    @Override
    public boolean isWritable() {
        return out.hasRoom();
    }

    @Override
    public long unsentBytes() {
        return out.waiting();
    }

    private void hasRoomAgain() {
        Exchange current = exchange;
        if (current != null) {
            current.onClientWritable();
        }
    }

    @Override
    public void exchangeEnded(boolean keeps) {
        exchange = null;
        request.drop();
        endTunnel();
        if (!gone) {
            watchRest();
        }
    }

    /** Sends the end of a tunnel that the gateway closes. Returns whether nothing is left to do. */
    private boolean endTunnel() {
        if (tunnel && !out.ended) {
            response.end();
            return !stream.state().localSideOpen();
        }
        return false;
    }

    /** Applies the body idle timeout to the remaining output. */
    private void watchRest() {
        sentBefore = out.sent;
        setDeadline(System.nanoTime() + settings().bodyNanos());
    }

    /** RFC 9113 §8.1: once the response is complete, the client may stop sending the request. */
    @Override
    public void endUnread() {
        lingers = exchange != null && exchange.status() >= 300;
        exchange = null;
        unread = true;
        request.drop();
        if (gone || endTunnel()) {
            return;
        }
        if (stream.state().localSideOpen()) {
            watchRest();
        } else {
            stopRequest();
        }
    }

    /** A client that has read an error stops sending by itself, so it gets some time first. */
    private void stopRequest() {
        if (lingers) {
            setDeadline(System.nanoTime() + LINGER_NANOS);
        } else {
            connection.reset(this, Http2Error.NO_ERROR);
        }
    }

    /** Whether the whole response has been written. */
    boolean isResponseSent() {
        return out.ended && out.isEmpty();
    }

    /** Whether a reset by the client counts as a rapid reset now (CVE-2023-44487). */
    boolean isResetPremature() {
        return !isResponseSent() && connection.traffic().loop().clock().nanos() - openedNanos < PREMATURE_RESET_NANOS;
    }

    /** Rejects a request whose headers exceeded the limit and were discarded. */
    void reject(Problem problem) {
        Exchange begun = connection.traffic().begin(this);
        exchange = begun;
        begun.reject(problem);
    }

    /** Called when the end of the response has been written. */
    void onResponseSent() {
        if (unread && !gone) {
            stopRequest();
        }
    }

    @Override
    public void abort() {
        if (!gone) {
            connection.reset(this, tunnel ? Http2Error.CANCEL : Http2Error.INTERNAL_ERROR);
            connection.traffic().loop().events().execute(this::onClosed); // deferred: the exchange is still writing
        }
    }

    /** The stream is closed or closing. An exchange that has just responded ends by itself. */
    void onClosed() {
        if (gone) {
            return;
        }
        gone = true;
        if (window != null) {
            window.close();
        }
        response.mute();
        connection.traffic().loop().timer().remove(this);
        if (isResponseSent() && !unread) {
            connection.floodLimits().streamCompleted();
        }
        out.drop();
        request.drop();
        Exchange current = exchange;
        if (current == null) {
            return;
        }
        if (!out.ended) {
            exchange = null;
            current.onClientGone();
        } else if (tunnel) {
            connection.traffic().loop().events().execute(this::goneFromTunnel);
        }
    }

    /** A tunnel whose other side closed earlier must still be ended explicitly. */
    private void goneFromTunnel() {
        Exchange current = exchange;
        if (current != null) {
            exchange = null;
            current.onClientGone();
        }
    }

    void withExchange(Consumer<Exchange> action) {
        if (exchange != null) {
            action.accept(exchange);
        }
    }

    @Override
    protected void onDeadline(long nowNanos) {
        Exchange current = exchange;
        if (current != null) {
            current.onDeadline();
        } else if (lingers && isResponseSent()) {
            connection.reset(this, Http2Error.NO_ERROR);
        } else if (out.sent > sentBefore) {
            watchRest();
        } else if (!gone) {
            connection.reset(this, Http2Error.CANCEL);
            onClosed();
        }
    }

    @Override
    public void setDeadline(long nanos) {
        connection.traffic().loop().timer().set(this, nanos);
    }

    @Override
    public ListenerState.Settings settings() {
        return connection.settings();
    }

    @Override
    public Channel channel() {
        return connection.channel();
    }

    @Override
    public ConnectionAdmission admission() {
        return connection.admission();
    }

    @Override
    public ClientPeer peer() {
        return connection.peer();
    }

    @Override
    public @Nullable TlsConnection tls() {
        return connection.tls();
    }

    @Override
    public ByteBufAllocator allocator() {
        return connection.allocator();
    }

    @Override
    public Via.Protocol viaProtocol() {
        return Via.Protocol.HTTP_2;
    }
}
