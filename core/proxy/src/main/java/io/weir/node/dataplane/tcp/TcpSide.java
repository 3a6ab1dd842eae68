package io.weir.node.dataplane.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.weir.node.dataplane.exchange.ProxiedAddresses;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.node.state.TcpRecord.TcpCloseReason;
import org.jspecify.annotations.Nullable;

/** The client or endpoint side of a proxied TCP connection. Confined to its loop. */
final class TcpSide extends ChannelInboundHandlerAdapter {
    private final TcpConnection connection;
    private @Nullable Channel channel;
    private @Nullable TcpRelay relay;
    private String name = "";
    private boolean inputEnded;
    private boolean closeNotifyMissing;
    private boolean outputEnded;
    private boolean gone;

    TcpSide(TcpConnection connection) {
        this.connection = connection;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel = context.channel();
        name = context.name();
    }

    /** Inserts {@code handler} before this one in the pipeline. */
    void addBefore(ChannelHandler handler) {
        channel().pipeline().addBefore(name, null, handler);
    }

    Channel channel() {
        Channel known = channel;
        if (known == null) {
            throw new IllegalStateException("not connected");
        }
        return known;
    }

    /** Reports a FIN as the end of input, so that it can be told from a reset. With TLS, call it after the handshake. */
    void allowHalfClosure() {
        channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }

    /** Sends events to the relay, or to the connection if null. */
    void relayBy(@Nullable TcpRelay newRelay) {
        relay = newRelay;
    }

    boolean inputEnded() {
        return inputEnded;
    }

    /** Whether output has been shut down. */
    boolean outputEnded() {
        return outputEnded;
    }

    /** Whether the channel is closed. */
    boolean isGone() {
        return gone;
    }

    boolean isWritable() {
        return channel().isWritable();
    }

    void setReading(boolean reading) {
        channel().config().setAutoRead(reading);
    }

    /** Takes ownership of the buffer, which is sent on the next {@link #flush}. */
    void write(ByteBuf part) {
        Channel known = channel();
        known.write(part, known.voidPromise());
    }

    void flush() {
        channel().flush();
    }

    /** A measure of unsent data that changes whenever the peer reads some. */
    long unsent() {
        return NettyInternals.unsent(channel());
    }

    /** Shuts down output after all pending writes, with close_notify unless {@code source} has left its own out. */
    void endOutput(TcpSide source) {
        Channel known = channel();
        known.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> {
            if (sent.isSuccess()) {
                shutdown(known, !source.closeNotifyMissing);
            }
        });
    }

    private void shutdown(Channel known, boolean closeNotify) {
        SslHandler ssl = known.pipeline().get(SslHandler.class);
        if (ssl != null && closeNotify) {
            ssl.closeOutbound().addListener(_ -> outputIsOver());
        } else {
            ((DuplexChannel) known).shutdownOutput().addListener(_ -> outputIsOver());
        }
    }

    private void outputIsOver() {
        outputEnded = true;
        if (relay != null) {
            relay.onOutputEnded(this);
        }
    }

    /** Writes {@code last}, then closes. */
    void closeWith(ByteBuf last) {
        setReading(false);
        channel().writeAndFlush(last).addListener(_ -> channel().close());
    }

    /** Closes gracefully if no data was lost, and resets otherwise. */
    void end(TcpCloseReason how) {
        boolean whole = switch (how) {
            case CLOSED, BAD_START -> true;
            case IDLE -> outputEnded; // a FIN would look like a normal end of stream
            case STOPPED -> unsent() == 0;
            case CLIENT_RESET, BACKEND_RESET, CONNECT_FAILED, OVERLOADED, NO_ENDPOINT, NO_UPSTREAM, CREDENTIAL_ENDED ->
                false;
        };
        if (gone) {
            return;
        }
        if (whole) {
            close();
        } else {
            reset();
        }
    }

    /** Closes gracefully, with close_notify. Stops reading first: with io_uring a pending read keeps the socket open. */
    void close() {
        setReading(false);
        channel().close();
    }

    /** Closes with RST, so that the peer can detect truncation. */
    void reset() {
        Channel known = channel();
        if (!known.isOpen()) {
            return;
        }
        setReading(false);
        known.config().setOption(ChannelOption.SO_LINGER, 0);
        ChannelHandlerContext first = known.pipeline().firstContext();
        if (first == null) {
            known.close();
        } else {
            first.close(); // bypasses TLS, which would signal a clean close
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        connection.onActive(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (relay != null) {
            relay.onBytes(this, (ByteBuf) message);
        } else {
            connection.onBytes(this, (ByteBuf) message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (relay != null) {
            relay.onReadComplete(this);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (relay != null) {
            relay.onWritability(this);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && !inputEnded) {
            closeNotifyMissing = context.pipeline().get(SslHandler.class) != null;
            inputEnded(closeNotifyMissing);
        } else if (event instanceof SslCloseCompletionEvent end && end.isSuccess()) {
            inputEnded(true);
        } else if (event == ProxiedAddresses.HeaderRead.TOLD) {
            connection.onProxyHeader();
        } else if (event instanceof SslHandshakeCompletionEvent handshake) {
            connection.onHandshake(this, handshake);
        }
    }

    private void inputEnded(boolean inTls) {
        inputEnded = true;
        if (relay == null) {
            connection.onInputEnded(this, inTls);
        } else if (inTls) {
            relay.onTlsEnded(this);
        } else {
            relay.onInputEnded(this);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        gone = true;
        if (relay != null) {
            relay.onGone(this);
        } else {
            connection.onGone(this);
        }
        connection.endIfGone();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connection.onFailure(this, cause);
    }
}
