package io.weir.node.dataplane.http3;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3GoAwayFrame;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamResetException;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.weir.node.internals.netty.QuicInternals;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A client of HTTP/3 that sends what it is told, unchecked. Netty's codec reads the responses. */
final class Http3Client implements AutoCloseable {
    private static final EventLoopGroup LOOP = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("http3-client", true), NioIoHandler.newFactory());

    private final Channel socket;
    private final QuicChannel connection;
    private final List<Long> goAways = new CopyOnWriteArrayList<>();
    private volatile long closeCode = -1;

    static QuicSslContext trusting(TestCa ca, @Nullable TestCertificate own) {
        QuicSslContextBuilder builder = QuicSslContextBuilder.forClient()
                .trustManager(ca.certificate())
                .endpointIdentificationAlgorithm("")
                .applicationProtocols("h3")
                .earlyData(true);
        return (own == null
                        ? builder
                        : builder.keyManager(own.key(), null, own.chain().toArray(X509Certificate[]::new)))
                .build();
    }

    /** @throws java.util.concurrent.CompletionException if the handshake fails */
    Http3Client(InetSocketAddress address, QuicSslContext tls, String serverName) {
        socket = bind(tls, serverName);
        Future<QuicChannel> connecting = QuicChannel.newBootstrap(socket)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Await.MILLIS)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(
                                        new Http3ClientConnectionHandler(new Events(), null, null, null, true),
                                        new Events());
                    }
                })
                .remoteAddress(address)
                .connect()
                .awaitUninterruptibly();
        if (!connecting.isSuccess()) {
            socket.close();
            throw new java.util.concurrent.CompletionException(connecting.cause());
        }
        connection = connecting.getNow();
        Future<?> sending =
                LOOP.scheduleWithFixedDelay(() -> QuicInternals.sendOverdue(connection), 1, 1, TimeUnit.SECONDS);
        connection.closeFuture().addListener(_ -> sending.cancel(false));
    }

    private static Channel bind(QuicSslContext tls, String serverName) {
        return new Bootstrap()
                .group(LOOP)
                .channel(NioDatagramChannel.class)
                .handler(Http3.newQuicClientCodecBuilder()
                        .sslEngineProvider(channel -> tls.newEngine(channel.alloc(), serverName, 443))
                        .initialMaxData(16 << 20)
                        .initialMaxStreamDataBidirectionalLocal(64 << 10)
                        .build())
                .bind(new InetSocketAddress("127.0.0.1", 0))
                .syncUninterruptibly()
                .channel();
    }

    /** The first packet of a connection that goes no further. */
    static byte[] initialPacket(QuicSslContext tls) throws IOException {
        Channel from = bind(tls, "example.com");
        try (DatagramSocket to = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0))) {
            var _ = QuicChannel.newBootstrap(from)
                    .handler(new ChannelInboundHandlerAdapter())
                    .remoteAddress(to.getLocalSocketAddress())
                    .connect();
            java.net.DatagramPacket packet = new java.net.DatagramPacket(new byte[2048], 2048);
            to.receive(packet);
            return Arrays.copyOf(packet.getData(), packet.getLength());
        } finally {
            from.close();
        }
    }

    /** A stream on which nothing has been sent. */
    Request open() {
        Request request = new Request();
        request.channel = Http3.newRequestStream(connection, request)
                .syncUninterruptibly()
                .getNow();
        return request;
    }

    /** Sends a head, and leaves the stream open. */
    Request request(String method, String path, String... headers) {
        return open().headers(Stream.concat(
                        Stream.of(":method", method, ":scheme", "https", ":authority", "example.com", ":path", path),
                        Stream.of(headers))
                .toArray(String[]::new));
    }

    WireMessage get(String path, String... headers) {
        return request("GET", path, headers).end().response();
    }

    X509Certificate certificate() throws IOException {
        return (X509Certificate)
                Objects.requireNonNull(connection.sslEngine()).getSession().getPeerCertificates()[0];
    }

    long allowedStreams() {
        return Objects.requireNonNull(connection.peerTransportParameters()).initialMaxStreamsBidi();
    }

    List<Long> goAways() {
        return goAways;
    }

    boolean isOpen() {
        return connection.isOpen() && closeCode < 0;
    }

    /** Waits until the gateway closes the connection, and returns its error code. */
    long closeCode() {
        Await.until(() -> "CONNECTION_CLOSE", () -> closeCode >= 0);
        return closeCode;
    }

    @Override
    public void close() {
        connection.close().awaitUninterruptibly();
        socket.close().awaitUninterruptibly();
    }

    private final class Events extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof Http3GoAwayFrame frame) {
                goAways.add(frame.id());
            }
            context.fireChannelRead(message);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof QuicConnectionCloseEvent close) {
                closeCode = close.error();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {}
    }

    /** One request stream. */
    static final class Request extends ChannelInboundHandlerAdapter {
        final List<List<String>> heads = new CopyOnWriteArrayList<>();

        @SuppressWarnings("JdkObsolete") // written by the loop, read by the test
        final StringBuffer body = new StringBuffer();

        /** Bytes that the QUIC library has taken. */
        final AtomicLong sent = new AtomicLong();

        private @Nullable QuicStreamChannel channel;
        private volatile boolean ended;
        private volatile long resetCode = -1;

        QuicStreamChannel channel() {
            return Objects.requireNonNull(channel);
        }

        /** Names and values, as literals. */
        Request headers(String... headers) {
            ByteBuf section = Unpooled.buffer().writeShort(0);
            for (int i = 0; i < headers.length; i++) {
                int max = i % 2 == 0 ? 7 : 127;
                int rest = headers[i].length() - max;
                section.writeByte((i % 2 == 0 ? 0x20 : 0) | Math.min(max, headers[i].length()));
                for (; rest >= 0; rest = rest < 128 ? -1 : rest / 128) {
                    section.writeByte(rest < 128 ? rest : 128 + rest % 128);
                }
                section.writeCharSequence(headers[i], StandardCharsets.ISO_8859_1);
            }
            return frame(Http3Frames.HEADERS, section, false);
        }

        Request data(String text) {
            return frame(Http3Frames.DATA, Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1), false);
        }

        /** Ends the stream together with its last bytes. */
        Request end(String text) {
            return frame(Http3Frames.DATA, Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1), true);
        }

        private Request frame(int type, ByteBuf payload, boolean last) {
            return write(
                    Http3Frames.begin(Unpooled.buffer(), type, payload.readableBytes())
                            .writeBytes(payload),
                    last);
        }

        Request bytes(String hex) {
            return write(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)), false);
        }

        Request end() {
            return write(Unpooled.EMPTY_BUFFER, true);
        }

        private Request write(ByteBuf bytes, boolean last) {
            int length = bytes.readableBytes();
            channel()
                    .eventLoop()
                    .execute(() -> channel()
                            .unsafe()
                            .write(
                                    new DefaultQuicStreamFrame(bytes, last),
                                    channel()
                                            .newPromise()
                                            .addListener(done -> sent.addAndGet(done.isSuccess() ? length : 0))));
            return this;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object frame) {
            if (frame instanceof Http3HeadersFrame head) {
                List<String> lines = new ArrayList<>();
                head.headers().forEach(header -> lines.add(header.getKey() + ": " + header.getValue()));
                heads.add(lines);
            } else if (frame instanceof Http3DataFrame data) {
                body.append(data.content().toString(StandardCharsets.ISO_8859_1));
            }
            ReferenceCountUtil.release(frame);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            ended |= event instanceof ChannelInputShutdownEvent;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof QuicStreamResetException reset) {
                resetCode = reset.applicationProtocolCode();
            }
        }

        /** Waits for the end of the stream, and tells whether the response is complete. */
        boolean completes() {
            Await.until(
                    () -> "the end of " + heads,
                    () -> ended || resetCode >= 0 || !channel().parent().isOpen());
            return ended && resetCode < 0;
        }

        WireMessage response() {
            assertThat(completes())
                    .as("a response instead of the reset %x", resetCode)
                    .isTrue();
            List<List<String>> last = heads.stream()
                    .dropWhile(head -> head.get(0).startsWith(":status: 1"))
                    .toList();
            List<String> head = last.get(0);
            return new WireMessage(
                    "HTTP/1.1 " + head.get(0).substring(":status: ".length()) + " ",
                    head.subList(1, head.size()),
                    body.toString(),
                    last.size() > 1 ? last.get(1) : List.of());
        }

        void assertReset(Http3ErrorCode code) {
            assertThat(completes()).as("a reset instead of %s", heads).isFalse();
            assertThat(resetCode).isEqualTo(code.code());
        }
    }
}
