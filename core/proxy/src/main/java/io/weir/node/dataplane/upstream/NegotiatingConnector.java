package io.weir.node.dataplane.upstream;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.Sockets;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.dataplane.tls.EndpointTls;
import io.weir.node.dataplane.upstream.UpstreamPools.EndpointSettings;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Opens a connection that may use HTTP/2: TCP, TLS with ALPN, then the endpoint's SETTINGS, all within the connect
 * timeout. Confined to its loop.
 */
final class NegotiatingConnector extends ChannelInboundHandlerAdapter {
    private final EndpointPool pool;
    private final LoopContext loop;
    private final HeadScratch scratch;
    private final EndpointSettings terms;
    private final @Nullable SslContext context;
    private final long begunMillis = System.currentTimeMillis();
    private final long deadline;
    /** The pool's when the connection was begun. */
    private final int generation;

    private final TimerEntry clock = new TimerEntry() {
        @Override
        protected void onDeadline(long nowNanos) {
            onTimeout();
        }
    };
    private @Nullable SslHandler ssl;
    private @Nullable Channel channel;
    private @Nullable Throwable refusal;

    /** @param context null for plaintext */
    NegotiatingConnector(
            EndpointPool pool,
            LoopContext loop,
            HeadScratch scratch,
            EndpointSettings terms,
            @Nullable SslContext context) {
        this.pool = pool;
        this.loop = loop;
        this.scratch = scratch;
        this.terms = terms;
        this.generation = pool.generation();
        this.context = context;
        this.deadline = loop.timer().loopTime() + terms.connectMillis() * 1_000_000L;
    }

    /** Reports the outcome to the pool exactly once. */
    void begin() {
        ChannelFuture connecting = loop.connect(terms.endpoint(), terms.connectMillis(), this);
        connecting.addListener(done -> {
            if (!done.isSuccess()) {
                pool.notOpened(UpstreamFailure.ofConnect(done.cause())); // it was never active
            }
        });
    }

    @Override
    public void handlerAdded(ChannelHandlerContext own) {
        EndpointTls tls = terms.tls();
        if (tls != null && context != null) {
            ssl = tls.handler(context, own.alloc());
            own.pipeline().addBefore(own.name(), null, ssl);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext own) {
        if (ssl == null) {
            switchToHttp2(own);
        } else {
            channel = own.channel();
            loop.timer().setByLoopTime(clock, deadline);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext own, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                secured(own);
            } else {
                refusal = handshake.cause();
                own.close();
            }
        }
    }

    private void secured(ChannelHandlerContext own) {
        SslHandler known = ssl;
        if (known == null) {
            throw new IllegalStateException("in plain text");
        }
        if (EndpointTls.isHttp2(known)) {
            pool.secured(EndpointTls.isResumed(known, begunMillis));
            switchToHttp2(own);
        } else if (terms.protocol() == UpstreamProtocol.AUTO) {
            pool.secured(EndpointTls.isResumed(known, begunMillis));
            loop.timer().remove(clock);
            Http1UpstreamConnection connection = new Http1UpstreamConnection(pool, scratch, known, context);
            connection.opened(own.channel());
            own.pipeline().replace(this, null, connection);
            pool.opened(connection);
        } else {
            refusal = new SSLException("it does not negotiate h2 (ALPN)");
            own.close();
        }
    }

    /** Switches to HTTP/2. The connection notifies the pool when the endpoint's SETTINGS arrive. */
    private void switchToHttp2(ChannelHandlerContext own) {
        loop.timer().remove(clock);
        Http2UpstreamConnection connection =
                new Http2UpstreamConnection(pool, loop, scratch, context != null, generation);
        loop.timer().setByLoopTime(connection.clock(), deadline);
        own.channel().config().setWriteBufferWaterMark(Sockets.SHARED_WATER_MARK); // each stream limits its own share

        own.pipeline().replace(this, null, connection.frames());
    }

    private void onTimeout() {
        if (channel != null) {
            channel.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext own) {
        loop.timer().remove(clock);
        if (loop.timer().loopTime() - deadline >= 0) {
            pool.notOpened(UpstreamFailure.CONNECT_TIMEOUT);
        } else {
            pool.tlsFailed(refusal == null ? new ClosedChannelException() : refusal);
            pool.notOpened(UpstreamFailure.TLS);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext own, Throwable cause) {
        if (refusal == null) {
            refusal = cause;
        }
        own.close();
    }
}
