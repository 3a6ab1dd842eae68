package io.weir.node.dataplane.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.weir.node.dataplane.decide.ClientHelloParser;
import io.weir.node.dataplane.decide.ClientHelloParser.HelloParseResult;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.tls.ClientHelloHandler.TlsAlert;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.state.Snapshot.TcpPlan;
import io.weir.node.state.TcpRecord.TcpCloseReason;
import io.weir.node.state.UpstreamPlan;
import org.jspecify.annotations.Nullable;

/** Routes a TCP connection by the client's TLS server name. Confined to its loop. */
final class SniRouter {
    private final TcpConnection connection;
    private final TcpSide client;
    private final @Nullable TlsConnection tls;
    private @Nullable TcpPlan plan;

    /** Set if the ClientHello was read before the connection became one for TCP. */
    @Nullable
    String knownName;

    /** @param tls null if TLS is not terminated here */
    SniRouter(TcpConnection connection, TcpSide client, @Nullable TlsConnection tls) {
        this.connection = connection;
        this.client = client;
        this.tls = tls;
    }

    /** @param known the listener's current plan; configuration changes affect only later connections */
    void begin(TcpPlan known) {
        plan = known;
        if (tls != null) {
            return; // the handshake supplies the name
        }
        client.allowHalfClosure();
        if (knownName != null) {
            route(knownName, true);
        } else if (known.readsNames()) {
            client.addBefore(new NameReader(this));
        } else {
            route("", false);
        }
    }

    void onHandshake(SslHandshakeCompletionEvent handshake) {
        TlsConnection known = tls;
        if (known == null || plan == null) {
            return;
        }
        if (!handshake.isSuccess()) {
            known.failed(handshake.cause());
            connection.reject(TcpCloseReason.BAD_START, null);
        } else if (known.established() && known.client() != null) {
            client.allowHalfClosure();
            route(known.client().serverName(), false);
        } else {
            connection.reject(TcpCloseReason.BAD_START, null);
        }
    }

    /**
     * @param serverName the SNI name; empty if none
     * @param helloSeen whether the client awaits a TLS reply, so that a rejection can be an alert
     */
    void route(String serverName, boolean helloSeen) {
        UpstreamPlan upstream = plan == null ? null : plan.choose(serverName, connection.random());
        if (upstream == null) {
            connection.recordServerName(serverName);
            connection.reject(TcpCloseReason.NO_UPSTREAM, helloSeen ? TlsAlert.UNRECOGNIZED_NAME : null);
        } else {
            connection.connect(upstream, serverName);
        }
    }

    /** Rejects a malformed ClientHello. */
    void malformed() {
        connection.reject(TcpCloseReason.BAD_START, TlsAlert.DECODE_ERROR);
    }

    /**
     * Peeks at the ClientHello for the SNI name, then passes the bytes on unchanged. Non-TLS traffic has no name.
     * Confined to its loop.
     */
    private static final class NameReader extends ChannelInboundHandlerAdapter {
        private final SniRouter introduction;
        private @Nullable ByteBuf held;
        private boolean done;

        NameReader(SniRouter introduction) {
            this.introduction = introduction;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf in = (ByteBuf) message;
            if (done) {
                context.fireChannelRead(in);
                return;
            }
            ByteBuf before = held;
            held = before == null ? in : NetworkMemory.join(before, in);
            HelloParseResult reading = ClientHelloParser.read(ByteBufUtil.getBytes(held));
            if (reading instanceof HelloParseResult.Complete complete) {
                done = true;
                introduction.route(complete.hello().serverName(), true);
            } else if (reading == HelloParseResult.Other.NOT_TLS) {
                done = true;
                introduction.route("", false);
            } else if (reading == HelloParseResult.Other.MALFORMED) {
                done = true;
                introduction.malformed();
            }
            if (done) {
                context.pipeline().remove(this);
            }
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            ByteBuf bytes = held;
            held = null;
            if (bytes != null && done) {
                context.fireChannelRead(bytes);
            } else if (bytes != null) {
                bytes.release();
            }
        }
    }
}
