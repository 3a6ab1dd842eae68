package io.weir.node.dataplane.http3;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.channel.unix.UnixChannelOption;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.channel.uring.IoUringDatagramChannel;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.weir.node.dataplane.decide.WaitingList;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.StreamWindow;
import io.weir.node.dataplane.tls.ListenerTlsContext;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.node.internals.netty.QuicInternals;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One loop's UDP socket of a listener, with its QUIC codec. The kernel picks the socket by the client's address, and the loop
 * that gets the first packet owns the connection. When the address changes, packets may arrive at another socket, which hands
 * them to the loop that their connection id names. Confined to its loop, unless stated otherwise.
 */
final class QuicSocket extends ChannelDuplexHandler {
    /** From this number of unfinished handshakes on a loop, a client must prove its address before it gets any state. */
    static final int MAX_UNPROVEN_HANDSHAKES = 64;

    /** What a client may send on a stream before it is read. The library widens it for fast transfers. */
    static final int STREAM_WINDOW = 64 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(QuicSocket.class);
    private static final int VERSION = 1;
    private static final int CONNECTION_WINDOW = 16 * 1024 * 1024;

    /** Fits the smallest MTU of IPv6, so no path has to fragment. */
    private static final int MAX_SENT_BYTES = 1232;

    private static final int MAX_RECEIVED_BYTES = 1500;

    /** RFC 9000 §14.1: a reply to a smaller Initial packet could amplify an attack. */
    private static final int MIN_INITIAL_BYTES = 1200;

    /** The library keeps one path for each connection id that it accepts, and drops packets from further addresses. */
    private static final int MAX_PATHS = 16;

    private static final int PACKETS_PER_READ = 16;
    private static final int MAX_SEGMENTS = 32;
    private static final int MAX_HANDED_OVER = 1024;

    /** They have no socket yet, so no other limit counts them. */
    private static final int MAX_WAITING_HANDSHAKES = 1024;

    /** All connections of the loop share the kernel's buffers. It lowers this to {@code net.core.rmem_max} and {@code wmem_max}. */
    private static final int SOCKET_BUFFER_BYTES = 4 * 1024 * 1024;

    private final Http3Listener listener;

    /** Which of the listener's addresses this socket has. */
    private final int addressIndex;

    private final LoopExchanges traffic;
    private final LoopContext loop;
    private final ConnectionIds ids;
    private final RetryTokens tokens;
    private final FieldSections sections;
    private final Set<Http3ClientConnection> connections = new HashSet<>();
    private final Queue<DatagramPacket> handedOver = NettyInternals.newFixedMpscQueue(MAX_HANDED_OVER);
    private final AtomicBoolean handOverDue = new AtomicBoolean();
    private final Segments segments = new Segments();
    private final Promise<Boolean> closed;
    private volatile @Nullable Channel channel;
    private @Nullable ChannelHandlerContext context;
    private @Nullable ChannelHandler codec;

    /** The clients of the unfinished handshakes. */
    private final Map<Http3ClientConnection, InetSocketAddress> handshakes = new HashMap<>();

    /** How many of them each client has. */
    private final Map<InetSocketAddress, Integer> handshaking = new HashMap<>();

    QuicSocket(Http3Listener listener, int addressIndex, LoopExchanges traffic, int loops, SecretKeySpec tokenKey) {
        this.listener = listener;
        this.addressIndex = addressIndex;
        this.traffic = traffic;
        this.loop = traffic.loop();
        this.closed = loop.events().newPromise();
        this.ids = new ConnectionIds(loop.index(), loops);
        this.sections = new FieldSections(traffic.fieldsReader());
        this.tokens = new RetryTokens(tokenKey, System::nanoTime, this::requiresRetry);
    }

    /** Any thread but a loop. */
    ChannelFuture bind(InetSocketAddress address) {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop.events())
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.ALLOCATOR, loop.memory())
                .option(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES)
                .option(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES)
                // Congestion control bounds the output. Netty would visit every connection at each change of
                // writability.
                .option(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(Integer.MAX_VALUE, Integer.MAX_VALUE))
                .handler(this);
        int packets = PACKETS_PER_READ;
        switch (loop.sockets().transport().name()) {
            case "io_uring" ->
                bootstrap
                        .channel(IoUringDatagramChannel.class)
                        .option(UnixChannelOption.SO_REUSEPORT, true)
                        .option(IoUringChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, MAX_RECEIVED_BYTES);
            case "epoll" ->
                bootstrap
                        .channel(EpollDatagramChannel.class)
                        .option(UnixChannelOption.SO_REUSEPORT, true)
                        .option(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, MAX_RECEIVED_BYTES);
            default -> {
                bootstrap
                        .channel(NioDatagramChannel.class)
                        .option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
                packets = 1;
                segments.usable = false;
            }
        }
        ChannelFuture bound = bootstrap
                .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(packets * MAX_RECEIVED_BYTES))
                .bind(address);
        channel = bound.channel();
        return bound;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        // No idle timeout is announced: the connections apply the listener's, which a revision may change.
        codec = new QuicServerCodecBuilder()
                .sslEngineProvider(this::accept)
                .tokenHandler(tokens)
                .connectionIdAddressGenerator(ids)
                .localConnectionIdLength(ConnectionIds.LENGTH)
                .maxSendUdpPayloadSize(MAX_SENT_BYTES)
                .maxRecvUdpPayloadSize(MAX_RECEIVED_BYTES)
                .initialMaxData(CONNECTION_WINDOW)
                .initialMaxStreamDataBidirectionalRemote(STREAM_WINDOW)
                .initialMaxStreamDataUnidirectional(StreamWindow.MIN_BYTES)
                .initialMaxStreamsUnidirectional(Http3ClientConnection.MAX_UNIDIRECTIONAL_STREAMS)
                .activeMigration(true)
                .activeConnectionIdLimit(MAX_PATHS)
                .option(ChannelOption.ALLOCATOR, loop.memory())
                .option(QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR, segments)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {} // accept() adds the handlers
                })
                .build();
        added.pipeline().addLast(codec);
    }

    /** Called for the first packet of a connection. */
    private QuicSslEngine accept(QuicChannel connection) {
        QuicInternals.setMaxStreams(
                Objects.requireNonNull(codec), listener.gate().settings().streams());
        ListenerTlsContext tls = listener.tls();
        connection.pipeline().addLast(new Http3ClientConnection(this, connection, tls));
        return Objects.requireNonNull(tls.quic()).newEngine(loop.memory());
    }

    /** A Retry costs a round trip. With limits it is always sent, or forged addresses could use up those of others. */
    private boolean requiresRetry() {
        ListenerState.Settings terms = listener.gate().settings();
        return handshakes.size() >= MAX_UNPROVEN_HANDSHAKES
                || terms.connections() != 0
                || terms.perAddress().connections() != 0
                || terms.pace() != null
                || loop.shedder().isBehind();
    }

    @Override
    public void channelRead(ChannelHandlerContext own, Object message) {
        DatagramPacket packet = (DatagramPacket) message;
        ByteBuf bytes = packet.content();
        int first = bytes.readableBytes() > ConnectionIds.LENGTH ? bytes.getUnsignedByte(bytes.readerIndex()) : -1;
        if (first >= 0x80
                && bytes.getInt(bytes.readerIndex() + 1) != VERSION
                && bytes.getInt(bytes.readerIndex() + 1) != 0) {
            // Other versions number their packet types differently. Netty negotiates only for what is an Initial in
            // version 1.
            first &= ~0x30;
            bytes.setByte(bytes.readerIndex(), first);
        }
        boolean initial = (first & 0xb0) == 0x80;
        if (first < 0 || packet.sender().getPort() == 0 || initial && bytes.readableBytes() < MIN_INITIAL_BYTES) {
            packet.release();
            return;
        }
        // Long headers are used only during the handshake, in which the address must not change (RFC 9000 §9).
        int owner = first >= 0x80 ? loop.index() : ids.loopOf(bytes.getUnsignedShort(bytes.readerIndex() + 1));
        if (owner != loop.index()) {
            listener.socket(addressIndex, owner).handOver(packet);
        } else if (initial && loop.isBehind(System.nanoTime()) && beginsHandshake(packet)) {
            await(own, packet);
        } else {
            own.fireChannelRead(packet);
        }
    }

    /** While the loop is behind, an Initial packet without a token only gets a Retry (RFC 9000 §17.2.2). */
    private boolean beginsHandshake(DatagramPacket initial) {
        ByteBuf bytes = initial.content();
        int destinationId = bytes.readerIndex() + 1 + Integer.BYTES;
        int sourceId = destinationId + 1 + bytes.getUnsignedByte(destinationId);
        int token = sourceId + 1 + bytes.getUnsignedByte(sourceId);
        return bytes.getByte(token) != 0 && !handshaking.containsKey(initial.sender());
    }

    private void await(ChannelHandlerContext own, DatagramPacket initial) {
        if (loop.shedder().waitingHandshakes() < MAX_WAITING_HANDSHAKES) {
            loop.shedder().addHandshake(new Turn(own, initial));
        } else {
            loop.recorder().connectionRefused(listener.gate().name(), ConnectionRefusal.OVERLOADED);
        }
        initial.release();
    }

    /** A copy of the packet that begins a handshake, while it waits for a loop that is behind. If it is dropped, the client sends it again. */
    private final class Turn extends WaitingList.Entry {
        private final ChannelHandlerContext own;
        private final byte[] content;
        private final InetSocketAddress recipient;
        private final InetSocketAddress sender;

        Turn(ChannelHandlerContext own, DatagramPacket initial) {
            this.own = own;
            this.content = ByteBufUtil.getBytes(initial.content());
            this.recipient = initial.recipient();
            this.sender = initial.sender();
        }

        @Override
        protected void serve() {
            if (isOpen()) {
                ByteBuf bytes = loop.memory().directBuffer(content.length).writeBytes(content);
                own.fireChannelRead(new DatagramPacket(bytes, recipient, sender))
                        .fireChannelReadComplete();
            }
        }

        @Override
        protected void reject() {
            loop.recorder().connectionRefused(listener.gate().name(), ConnectionRefusal.OVERLOADED);
        }
    }

    /** Any loop. A full queue drops the packet, as a full socket would. */
    private void handOver(DatagramPacket packet) {
        if (loop.events().isShuttingDown() || !handedOver.offer(packet)) {
            packet.release();
        } else if (!handOverDue.getAndSet(true)) {
            loop.events().execute(this::readHandedOver);
        }
    }

    private void readHandedOver() {
        handOverDue.set(false);
        ChannelHandlerContext own = isOpen() ? context : null;
        for (int left = handedOver.size(); left > 0; left--) {
            DatagramPacket packet = handedOver.poll();
            if (own == null || packet == null) {
                ReferenceCountUtil.release(packet);
            } else {
                own.fireChannelRead(packet);
            }
        }
        if (own != null) {
            own.fireChannelReadComplete();
        }
    }

    @Override
    public void write(ChannelHandlerContext own, Object message, ChannelPromise promise) {
        if (!((DatagramPacket) message).content().isReadable()) { // Netty sends an empty packet after each close
            ReferenceCountUtil.release(message);
            promise.trySuccess();
        } else {
            own.write(
                    message,
                    message instanceof SegmentedDatagramPacket
                            ? promise.unvoid().addListener(segments)
                            : promise);
        }
    }

    /** An error of a UDP socket is about one packet, which QUIC treats as lost. */
    @Override
    public void exceptionCaught(ChannelHandlerContext own, Throwable cause) {
        if (!(cause instanceof IOException)) {
            LOG.error(
                    "listener {}: a QUIC packet could not be processed",
                    listener.gate().name(),
                    cause);
        }
    }

    void opened(Http3ClientConnection connection, InetSocketAddress client) {
        connections.add(connection);
        handshakes.put(connection, client);
        handshaking.merge(client, 1, Integer::sum);
        listener.connectionOpened();
    }

    void handshakeEnded(Http3ClientConnection connection) {
        handshaking.computeIfPresent(handshakes.remove(connection), (_, count) -> count == 1 ? null : count - 1);
    }

    void closed(Http3ClientConnection connection) {
        connections.remove(connection);
        listener.connectionClosed();
    }

    /** Any thread. */
    void read() {
        Objects.requireNonNull(channel).config().setAutoRead(true);
    }

    /** Any thread. */
    void drain() {
        loop.events().execute(() -> List.copyOf(connections).forEach(Http3ClientConnection::retire));
    }

    /** Any thread. Completes when the loop has no more to do with the socket. */
    Future<?> close() {
        Channel known = channel;
        if (known == null || !known.isRegistered()) {
            closed.trySuccess(true);
        } else {
            loop.events().execute(() -> {
                List.copyOf(connections).forEach(Http3ClientConnection::abort);
                known.close();
            });
        }
        return closed;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext removed) {
        closed.trySuccess(true);
    }

    /** Any thread. */
    boolean isOpen() {
        Channel known = channel;
        return known != null && known.isOpen();
    }

    Http3Listener listener() {
        return listener;
    }

    FieldSections sections() {
        return sections;
    }

    LoopExchanges traffic() {
        return traffic;
    }

    /** Sends several packets in one system call (UDP_SEGMENT), unless the kernel or the network device rejects that. */
    private static final class Segments implements SegmentedDatagramPacketAllocator, ChannelFutureListener {
        private static final int EIO = 5;
        private static final int EINVAL = 22;

        private boolean usable = true;

        @Override
        public int maxNumSegments() {
            return usable ? MAX_SEGMENTS : 0;
        }

        @Override
        public DatagramPacket newPacket(ByteBuf packets, int segmentSize, InetSocketAddress recipient) {
            return new SegmentedDatagramPacket(packets, segmentSize, recipient);
        }

        @Override
        public void operationComplete(ChannelFuture sent) {
            int errno = NettyInternals.errno(sent.cause());
            usable &= errno != EIO && errno != EINVAL;
        }
    }
}
