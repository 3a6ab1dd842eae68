package io.weir.node.dataplane.http3;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.body.BodyReader.Framing;
import io.weir.node.dataplane.decide.Via;
import io.weir.node.dataplane.exchange.ClientPeer;
import io.weir.node.dataplane.exchange.ClientStream;
import io.weir.node.dataplane.exchange.ConnectionAdmission;
import io.weir.node.dataplane.exchange.Exchange;
import io.weir.node.dataplane.exchange.LingeringClose;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.loop.Chunks;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.internals.netty.QuicInternals;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request stream and its exchange. {@link Http3RequestReader} handles input and {@link Http3ResponseWriter} output. Calls from
 * the exchange take effect in {@link #flush}, so nothing calls back into it. Confined to its loop.
 */
final class Http3ClientStream extends TimerEntry implements ClientStream {

    private final Http3ClientConnection connection;
    private final QuicStreamChannel channel;
    private final LoopContext loop;
    private final Http3RequestReader request;
    private final Http3ResponseWriter response;
    private @Nullable Exchange exchange;
    private boolean served;
    private boolean aborted;
    private boolean tunnel;
    private boolean flushDue;
    private boolean gone;
    private boolean lingering;
    private int unsentBefore;

    Http3ClientStream(Http3ClientConnection connection, QuicStreamChannel channel) {
        this.connection = connection;
        this.channel = channel;
        this.loop = connection.traffic().loop();
        this.request = new Http3RequestReader(this, connection, channel);
        this.response = new Http3ResponseWriter(this, connection.traffic(), channel);
    }

    ChannelHandler handler() {
        return request;
    }

    long id() {
        return channel.streamId();
    }

    /** Null before the head and after the end of the exchange. */
    @Nullable
    Exchange exchange() {
        return exchange;
    }

    void onOpened() {
        setDeadline(System.nanoTime() + settings().headNanos());
        if (!connection.streamOpened(this)) {
            reset(Http3ErrorCode.H3_REQUEST_REJECTED);
        }
    }

    /** Starts the exchange, and releases {@code head}. */
    void begin(ByteBuf head) {
        Exchange begun = connection.traffic().begin(this);
        exchange = begun;
        try {
            begun.onBytes(head);
        } finally {
            head.release();
        }
    }

    /** Responds to a request whose head was discarded. */
    void reject(Problem problem) {
        exchange = connection.traffic().begin(this);
        exchange.reject(problem);
    }

    @Override
    public void beginBody(BodyReader body, HeaderTable fields, List<HeaderName> refused) {
        request.body().beginBody(body, fields, refused);
    }

    @Override
    public void resume() {
        request.body().resume(exchange, tunnel);
        if (request.mayContinue()) {
            flushSoon();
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
        response.local(head, content, length);
    }

    @Override
    public void sendHead(ParsedResponse head, Framing framing, ByteBuf in, int start, int length, boolean ended) {
        if (exchange != null) {
            tunnel = head.status() == 101;
            response.head(exchange, head, framing, length);
            response.part(in, start, length, ended);
        }
    }

    @Override
    public void sendPart(ByteBuf in, int start, int length, boolean ended) {
        response.part(in, start, length, ended);
    }

    @Override
    public void sendTrailers(byte[] lines) {
        response.end(lines);
    }

    @Override
    public boolean isWritable() {
        return response.hasRoom();
    }

    @Override
    public long unsentBytes() {
        return response.unsent();
    }

    @Override
    public void exchangeEnded(boolean keeps) {
        exchange = null;
        served = true;
        request.drop();
        if (tunnel) {
            response.end(Chunks.NO_TRAILERS);
        }
        if (!gone) {
            watchRest();
            flushSoon();
        }
    }

    /** The client is asked to stop sending some time after the response is complete (RFC 9114 §4.1). */
    @Override
    public void endUnread() {
        exchangeEnded(false);
    }

    /** Applies the body idle timeout to the remaining output. */
    private void watchRest() {
        unsentBefore = response.unsent();
        setDeadline(System.nanoTime() + settings().bodyNanos());
    }

    @Override
    public void abort() {
        aborted = true;
        response.drop();
        flushSoon();
    }

    void flushSoon() {
        if (!flushDue && !gone) {
            flushDue = true;
            connection.flushSoon(this);
        }
    }

    /** Passes output to the library, and lets whichever side has waited continue. */
    void flush() {
        flushDue = false;
        if (gone) {
            return;
        }
        if (aborted) {
            reset(tunnel ? Http3ErrorCode.H3_REQUEST_CANCELLED : Http3ErrorCode.H3_INTERNAL_ERROR);
        } else if (!response.flush()) {
            resetAsWasted(Http3ErrorCode.H3_REQUEST_CANCELLED);
        } else if (served && response.isSent()) {
            if (channel.isOpen()
                    && !channel.isInputShutdown()
                    && !connection.admission().isDraining()) {
                linger();
            } else {
                finish();
            }
        } else {
            request.continueReading();
            if (response.hasRoomAgain() && exchange != null) {
                exchange.onClientWritable();
            }
        }
    }

    /** Discards the rest of the request. Chromium never delivers the response to an upload that STOP_SENDING has interrupted. */
    private void linger() {
        if (!lingering) {
            lingering = true;
            setDeadline(System.nanoTime() + LingeringClose.MAX_NANOS);
            channel.config().setAutoRead(true);
        }
    }

    private void finish() {
        if (channel.isOpen()) {
            channel.shutdownInput(Http3ErrorCode.H3_NO_ERROR.code());
            QuicInternals.discard(channel);
        }
        onClosed();
    }

    void endIfCancelled() {
        if (!gone && channel.isOpen() && !response.isSent() && QuicInternals.isOver(connection.channel(), id())) {
            resetAsWasted(Http3ErrorCode.H3_REQUEST_CANCELLED);
        }
    }

    /** Resets a stream that the client has cancelled or spoiled. */
    void resetAsWasted(Http3ErrorCode code) {
        if (!gone) {
            reset(code);
            connection.countWasted();
        }
    }

    /** Never call from within the exchange. */
    void reset(Http3ErrorCode code) {
        if (channel.isOpen()) {
            channel.shutdown(code.code());
            QuicInternals.discard(channel);
        }
        onClosed();
    }

    /** Never call from within the exchange. */
    void onClosed() {
        if (gone) {
            return;
        }
        gone = true;
        loop.timer().remove(this);
        connection.streamClosed(this, response.isSent());
        response.drop();
        request.drop();
        Exchange current = exchange;
        exchange = null;
        if (current != null) {
            current.onClientGone();
        }
    }

    /** The node is being drained. */
    void onDrain() {
        if (exchange != null) {
            exchange.onDrain();
        } else if (lingering) {
            flushSoon();
        }
    }

    @Override
    protected void onDeadline(long nowNanos) {
        if (exchange != null) {
            exchange.onDeadline();
        } else if (lingering) {
            finish();
        } else if (!served) {
            resetAsWasted(Http3ErrorCode.H3_REQUEST_INCOMPLETE);
        } else if (response.unsent() < unsentBefore) {
            watchRest();
        } else {
            reset(Http3ErrorCode.H3_REQUEST_CANCELLED);
        }
    }

    @Override
    public void setDeadline(long nanos) {
        loop.timer().set(this, nanos);
    }

    @Override
    public String protocol() {
        return "h3";
    }

    @Override
    public Via.Protocol viaProtocol() {
        return Via.Protocol.HTTP_3;
    }

    @Override
    public ByteBufAllocator allocator() {
        return loop.memory();
    }

    @Override
    public TlsConnection tls() {
        return connection.tls();
    }

    void withExchange(Consumer<Exchange> action) {
        if (exchange != null) {
            action.accept(exchange);
        }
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
    public ListenerState.Settings settings() {
        return connection.settings();
    }

    @Override
    public Channel channel() {
        return connection.channel();
    }
}
