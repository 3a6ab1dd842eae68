package io.weir.node.dataplane.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.weir.node.state.JoinHandler;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;

/** One connection for a {@link JoinHandler}. Confined to the peer loop. */
final class JoinConnection extends SimpleChannelInboundHandler<ByteBuf> {
    private static final long HANDSHAKE_MILLIS = 5_000;
    private static final long LIFETIME_MILLIS = 20_000;

    private final JoinHandler handler;
    private final SSLEngine engine;
    private boolean asked;

    private JoinConnection(JoinHandler handler, SSLEngine engine) {
        this.handler = handler;
        this.engine = engine;
    }

    static void begin(Channel channel, JoinHandler handler, SSLContext context, Executor handshakes) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(true);
        engine.setEnabledProtocols(new String[] {"TLSv1.3"});
        SslHandler tls = new SslHandler(engine, handshakes);
        tls.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS);
        int head = Integer.BYTES;
        channel.pipeline()
                .addLast(
                        tls,
                        new LengthFieldBasedFrameDecoder(head + JoinHandler.MAX_REQUEST_BYTES, 0, head, 0, head),
                        new JoinConnection(handler, engine));
        Future<?> deadline =
                channel.eventLoop().schedule(() -> channel.close(), LIFETIME_MILLIS, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(_ -> deadline.cancel(false));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf request) throws SSLPeerUnverifiedException {
        if (asked) {
            context.close();
            return;
        }
        asked = true;
        handler.reply(
                        (X509Certificate) engine.getSession().getPeerCertificates()[0],
                        ((InetSocketAddress) context.channel().remoteAddress()).getAddress(),
                        ByteBufUtil.getBytes(request))
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        context.close();
                    } else {
                        context.writeAndFlush(
                                        Unpooled.buffer().writeInt(reply.length).writeBytes(reply))
                                .addListener(ChannelFutureListener.CLOSE);
                    }
                });
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
