package io.weir.node.dataplane.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.weir.node.dataplane.decide.ClientHello;
import io.weir.node.dataplane.decide.ClientHelloParser;
import io.weir.node.dataplane.decide.ClientHelloParser.HelloParseResult;
import io.weir.node.dataplane.decide.WaitingList;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.tls.TlsResources.ChallengeCertificates;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.state.TrafficRecorder.TlsHandshakeOutcome;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The first handler on a TLS connection. Waits for the ClientHello, selects the certificate and replaces itself with
 * the engine, which rereads the same bytes. Confined to its loop.
 */
public final class ClientHelloHandler extends ChannelInboundHandlerAdapter {
    private static final byte[] PLAIN =
            ("HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: 47\r\n"
                            + "Connection: close\r\n\r\nThis port speaks TLS: use https instead of http")
                    .getBytes(StandardCharsets.US_ASCII);

    private final TlsConnection connection;
    private final LoopContext loop;
    private final BiConsumer<ChannelHandlerContext, String> passthrough;
    private @Nullable ByteBuf held;
    private @Nullable Turn turn;
    private boolean refused;

    /**
     * @param connection receives the selection
     * @param passthrough takes over a connection for a server name whose TLS is not terminated here
     */
    public ClientHelloHandler(
            TlsConnection connection, LoopContext loop, BiConsumer<ChannelHandlerContext, String> passthrough) {
        this.loop = loop;
        this.passthrough = passthrough;
        this.connection = connection;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (refused) {
            in.release();
            return;
        }
        ByteBuf before = held;
        held = before == null ? in : NetworkMemory.join(before, in);
        if (turn != null) {
            turn.pauseReading();
            return;
        }
        HelloParseResult reading = ClientHelloParser.read(ByteBufUtil.getBytes(held));
        if (reading instanceof HelloParseResult.Complete complete) {
            onHello(context, complete.hello());
        } else if (reading == HelloParseResult.Other.NOT_TLS) {
            reject(context, TlsHandshakeOutcome.NOT_TLS, looksLikeHttp(held) ? PLAIN : new byte[0]);
        } else if (reading == HelloParseResult.Other.MALFORMED) {
            reject(context, TlsHandshakeOutcome.FAILED, TlsAlert.DECODE_ERROR.bytes());
        }
    }

    private void onHello(ChannelHandlerContext context, ClientHello hello) {
        if (loop.isBehind(System.nanoTime()) && !connection.front().passesThrough(hello.serverName())) {
            turn = new Turn(context, hello);
            loop.shedder().addHandshake(turn);
        } else {
            choose(context, hello);
        }
    }

    /** The handshake while it waits for a loop that is behind. */
    private final class Turn extends WaitingList.Entry {
        private final ChannelHandlerContext context;
        private final ClientHello hello;
        private boolean paused;

        Turn(ChannelHandlerContext context, ClientHello hello) {
            this.context = context;
            this.hello = hello;
        }

        /** Until a client sends more than its hello, reading goes on, to notice that it leaves. */
        void pauseReading() {
            paused = true;
            context.channel().config().setAutoRead(false);
        }

        @Override
        protected void serve() {
            if (!context.channel().isActive()) {
                return;
            }
            try {
                choose(context, hello);
                if (paused) {
                    context.channel().config().setAutoRead(true);
                }
            } catch (RuntimeException e) {
                context.fireExceptionCaught(e);
            }
        }

        @Override
        protected void reject() {
            if (context.channel().isActive()) {
                connection.omitHandshake();
                loop.recorder().connectionRefused(connection.front().listener(), ConnectionRefusal.OVERLOADED);
                context.channel().config().setOption(ChannelOption.SO_LINGER, 0);
                context.close();
            }
        }
    }

    private void choose(ChannelHandlerContext context, ClientHello hello) {
        ListenerTlsContext front = connection.front();
        if (front.passesThrough(hello.serverName()) && context.channel().isActive()) {
            ByteBuf bytes = held;
            held = null;
            connection.omitHandshake();
            passthrough.accept(context, hello.serverName());
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
            return;
        }
        if (hello.protocols().contains(ChallengeCertificates.PROTOCOL)) {
            ServerCertificate challenge = front.challenge(hello.serverName());
            if (challenge != null) {
                begin(context, challenge, hello, true);
                return;
            }
        }
        if (!isServed(hello.protocols(), front.settings().tcpProtocols())) {
            reject(context, TlsHandshakeOutcome.NO_PROTOCOL, TlsAlert.NO_APPLICATION_PROTOCOL.bytes());
            return;
        }
        ServerCertificate shown = connection.enterSite(hello.serverName()).choose(hello);
        if (shown == null) {
            reject(context, TlsHandshakeOutcome.UNKNOWN_NAME, TlsAlert.UNRECOGNIZED_NAME.bytes());
        } else {
            begin(context, shown, hello, false);
        }
    }

    /**
     * A client without ALPN uses HTTP/1.1, or any protocol on a {@code tcp} listener. One that offers only HTTP/1.0 is
     * served like it, with no protocol selected.
     */
    private static boolean isServed(Set<String> offered, List<String> ours) {
        if (ours.isEmpty()) {
            return true;
        }
        boolean http1 = offered.isEmpty() || offered.contains("http/1.0");
        return http1 && ours.contains("http/1.1") || ours.stream().anyMatch(offered::contains);
    }

    private void begin(ChannelHandlerContext context, ServerCertificate shown, ClientHello hello, boolean challenge) {
        SslHandler handler = shown.newHandler(context.alloc());
        connection.chosen(handler, shown, hello.serverName(), challenge);
        ByteBuf bytes = held;
        held = null;
        context.pipeline().replace(this, "tls", handler);
        if (bytes != null) {
            context.fireChannelRead(bytes);
            context.fireChannelReadComplete();
        }
    }

    private void reject(ChannelHandlerContext context, TlsHandshakeOutcome how, byte[] response) {
        refused = true;
        drop();
        connection.end(how);
        context.writeAndFlush(Unpooled.wrappedBuffer(response)).addListener(ChannelFutureListener.CLOSE);
    }

    /** Checks for the first letter of an HTTP method. */
    private static boolean looksLikeHttp(ByteBuf bytes) {
        byte first = bytes.getByte(bytes.readerIndex());
        return first >= 'A' && first <= 'Z';
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (turn != null) {
            turn.leave();
        }
        drop();
    }

    private void drop() {
        if (held != null) {
            held.release();
            held = null;
        }
    }

    /** A fatal alert for a hello rejected before any engine sees it (RFC 8446 §6). Sent unencrypted, as there are no keys yet. */
    public enum TlsAlert {
        DECODE_ERROR(50),
        UNRECOGNIZED_NAME(112),
        NO_APPLICATION_PROTOCOL(120);

        private final int number;

        TlsAlert(int number) {
            this.number = number;
        }

        /** The alert as a TLS record. */
        public byte[] bytes() {
            return new byte[] {21, 3, 3, 0, 2, 2, (byte) number};
        }
    }
}
