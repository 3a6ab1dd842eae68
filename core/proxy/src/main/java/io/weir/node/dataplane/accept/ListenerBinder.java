package io.weir.node.dataplane.accept;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.unix.UnixChannelOption;
import io.netty.handler.ssl.SslContext;
import io.weir.config.model.Listener;
import io.weir.node.dataplane.accept.AddressTable.AddressLimits;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.http1.Http1ClientConnection;
import io.weir.node.dataplane.http3.Http3Listener;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.tcp.TcpConnection;
import io.weir.node.dataplane.tls.ClientHelloHandler;
import io.weir.node.dataplane.tls.ListenerTlsContext;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.node.state.AddressLists;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.policy.api.StagingException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens a listener's sockets without accepting yet. Blocks; never call on an event loop. */
final class ListenerBinder {
    private static final int BACKLOG = 4096;
    private static final int MAX_PORT_ATTEMPTS = 10;
    private static final long ACCEPT_PAUSE_MILLIS = 200;

    private final List<LoopExchanges> traffic;
    private final int portOffset;
    private final List<InetAddress> floatingAddresses;

    ListenerBinder(List<LoopExchanges> traffic, int portOffset, List<InetAddress> floatingAddresses) {
        this.traffic = traffic;
        this.portOffset = portOffset;
        this.floatingAddresses = floatingAddresses.stream().distinct().toList();
    }

    /**
     * @param overlapping whether a listener that is about to be closed has the port
     * @throws StagingException naming the port that is in use, or what else is wrong
     */
    BoundListener bind(Listener listener, AddressLists lists, @Nullable ListenerTlsContext tls, boolean overlapping) {
        for (int attempt = 1; ; attempt++) {
            BoundListener bound = bind(listener, new ListenerState(listener, lists, tls), overlapping, null);
            // The system chooses a port that is free for TCP. HTTP/3 needs it for UDP too.
            if (listener.address().port() != 0
                    || tls == null
                    || attempt == MAX_PORT_ATTEMPTS
                    || isFreeForUdp(bound.local())) {
                return bound;
            }
            bound.close();
        }
    }

    private static boolean isFreeForUdp(InetSocketAddress address) {
        try (DatagramSocket probe = new DatagramSocket(address)) {
            return probe.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    /** @param secured TLS configured outside the gate; null for none */
    BoundListener bind(
            Listener listener, ListenerState gate, boolean overlapping, @Nullable Supplier<SslContext> secured) {
        InetSocketAddress address = address(listener);
        AddressLimits limits =
                new AddressLimits(gate, new AddressTable(), traffic.getFirst().loop());
        List<Channel> sockets = new ArrayList<>();
        try {
            if (!overlapping) {
                requireFree(address);
            }
            boolean shares = traffic.getFirst().loop().sockets().transport().sharesPorts();
            InetSocketAddress target = address;
            for (LoopExchanges one : shares ? traffic : traffic.subList(0, 1)) {
                Channel socket = bind(one, new Initializer(gate, limits, secured), target, shares);
                sockets.add(socket);
                target = (InetSocketAddress) socket.localAddress(); // port 0: the others take the one chosen
            }
            return new BoundListener(address, gate, limits, sockets);
        } catch (IOException e) {
            sockets.forEach(Channel::close);
            throw new StagingException("listener " + listener.name() + ": " + reason(address, e));
        }
    }

    /** Opens the UDP sockets beside those of {@code tcp}, which share its limits. */
    Http3Listener bindHttp3(String name, BoundListener tcp, ListenerTlsContext tls) {
        List<InetAddress> floating = tcp.requested().getAddress().isAnyLocalAddress() ? floatingAddresses : List.of();
        try {
            return Http3Listener.bind(traffic, tcp.local(), floating, tcp.gate(), tcp.limits()::admit, tls);
        } catch (UdpBindException e) {
            String origin = e.address().equals(tcp.local()) ? "" : " for weir.node.floating-addresses";
            throw new StagingException("listener " + name + ": h3 on UDP" + origin + ": " + reason(e.address(), e));
        }
    }

    /** With the node's offset. */
    InetSocketAddress address(Listener listener) {
        int port = listener.address().port();
        InetSocketAddress address = new InetSocketAddress(listener.address().host(), port == 0 ? 0 : port + portOffset);
        if (address.isUnresolved()) {
            throw new StagingException("listener " + listener.name() + ": the host "
                    + listener.address().host() + " cannot be resolved");
        }
        if (port + portOffset > 65535) {
            throw new StagingException("listener " + listener.name() + ": port " + port + " with the offset "
                    + portOffset + " is above 65535");
        }
        return address;
    }

    private static String reason(InetSocketAddress address, IOException e) {
        String message = String.valueOf(e.getMessage());
        return message.contains("in use")
                ? "port " + address.getPort() + " is in use"
                : "cannot listen on " + address.getAddress().getHostAddress() + ":" + address.getPort() + ": " + message
                        + (isNotLocal(message) ? nonLocalRemedy(address.getAddress()) : "");
    }

    /** EADDRNOTAVAIL in the words of glibc and of musl. The JDK does not expose the number. */
    private static boolean isNotLocal(String message) {
        return message.contains("assign requested address") || message.contains("Address not available");
    }

    private static String nonLocalRemedy(InetAddress address) {
        return " (this machine does not have the address; if it is a floating address, set the sysctl net."
                + (address instanceof Inet6Address ? "ipv6" : "ipv4") + ".ip_nonlocal_bind = 1)";
    }

    /** With SO_REUSEPORT the port would silently be shared with another process of the same user. */
    private static void requireFree(InetSocketAddress address) throws IOException {
        if (address.getPort() == 0) {
            return;
        }
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(address, 1);
        }
    }

    /** Checks that the listener could be bound beside this node's own sockets on its port. The probe does not listen. */
    void requireShareable(Listener listener) {
        InetSocketAddress address = address(listener);
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            if (probe.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT)) {
                probe.setOption(StandardSocketOptions.SO_REUSEPORT, true);
            }
            probe.bind(address);
        } catch (IOException e) {
            throw new StagingException("listener " + listener.name() + ": " + reason(address, e));
        }
    }

    private Channel bind(LoopExchanges one, Initializer initializer, InetSocketAddress address, boolean shares)
            throws IOException {
        LoopContext loop = one.loop();
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(loop.events(), shares ? loop.events() : loop.events().parent())
                .channel(loop.sockets().transport().server())
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                // Each turn empties the backlog. Clients that waited there could not be rejected, and would not show as
                // lag.
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(BACKLOG))
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.AUTO_READ, false)
                .handler(new AcceptGuard(initializer.gate, initializer.limits, loop))
                .childHandler(initializer);
        loop.sockets().transport().configure(bootstrap);
        if (shares) {
            bootstrap.option(UnixChannelOption.SO_REUSEPORT, true);
        } else { // so that a change of the address can overlap with this socket
            bootstrap.option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
        }
        ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        return bound.channel();
    }

    /** Finds the loop that a connection was given to. */
    private final class Initializer extends ChannelInitializer<Channel> {
        private final ListenerState gate;
        private final AddressLimits limits;
        private final @Nullable Supplier<SslContext> secured;

        Initializer(ListenerState gate, AddressLimits limits, @Nullable Supplier<SslContext> secured) {
            this.secured = secured;
            this.gate = gate;
            this.limits = limits;
        }

        @Override
        protected void initChannel(Channel channel) {
            for (LoopExchanges one : traffic) {
                if (one.loop().events().inEventLoop()) {
                    addHandlers(channel, one);
                    return;
                }
            }
            throw new IllegalStateException("the connection is on no loop of this data plane");
        }

        private void addHandlers(Channel channel, LoopExchanges one) {
            one.loop().sockets().prepare(channel);
            boolean proxied = gate.settings().framing().proxied();
            if (proxied) {
                channel.pipeline().addLast(new ProxyHeaderHandler(one.loop(), gate, limits));
            }
            if (secured != null) {
                channel.pipeline().addLast(secured.get().newHandler(channel.alloc()));
            }
            ListenerTlsContext front = gate.tls();
            TlsConnection tls =
                    front == null ? null : new TlsConnection(front, one.loop().recorder());
            if (tls != null) {
                channel.pipeline()
                        .addLast(new ClientHelloHandler(
                                tls, one.loop(), (first, name) -> TcpConnection.takeOver(first, one, gate, name)));
            }
            channel.pipeline().addLast(handler(one, tls, proxied));
        }

        private ChannelHandler handler(LoopExchanges one, @Nullable TlsConnection tls, boolean proxied) {
            return gate.settings().framing().tcp()
                    ? new TcpConnection(one, gate, tls, proxied).handler()
                    : new Http1ClientConnection(one, gate, tls);
        }
    }

    /**
     * Admits or rejects each connection by address right after accept, before loop assignment, reading or TLS. One per
     * listening socket; confined to its loop.
     */
    private static final class AcceptGuard extends ChannelInboundHandlerAdapter {
        private final ListenerState gate;
        private final AddressLimits limits;
        private final LoopContext loop;

        AcceptGuard(ListenerState gate, AddressLimits limits, LoopContext loop) {
            this.gate = gate;
            this.limits = limits;
            this.loop = loop;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            Channel connection = (Channel) message;
            // With io_uring, a connection that the client has already reset has no address.
            if (!(connection.remoteAddress() instanceof InetSocketAddress peer)
                    || loop.sockets().isForeign(peer)) {
                reset(connection);
                return;
            }
            ConnectionRefusal refusal = refusal(connection, peer.getAddress());
            if (refusal != null) {
                loop.recorder().connectionRefused(gate.name(), refusal);
                reset(connection);
                return;
            }
            context.fireChannelRead(message);
        }

        /** Accepting failed, usually for lack of file descriptors. Trying again at once would spin. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            loop.sockets().warn(String.valueOf(cause.getMessage()));
            ChannelConfig config = context.channel().config();
            if (config.isAutoRead()) {
                config.setAutoRead(false);
                loop.events().schedule(() -> config.setAutoRead(true), ACCEPT_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        /** Null if admitted. */
        private @Nullable ConnectionRefusal refusal(Channel connection, InetAddress peer) {
            if (!loop.sockets().admitsClient()) {
                return ConnectionRefusal.OVERLOADED;
            }
            boolean stranger = gate.settings().framing().proxied() && !gate.trusts(peer);
            return stranger ? ConnectionRefusal.PROXY_PROTOCOL : limits.admit(connection, peer);
        }

        /** Closes with RST, sending no data and leaving no kernel state. */
        private static void reset(Channel connection) {
            connection.config().setOption(ChannelOption.SO_LINGER, 0);
            NettyInternals.closeUnregistered(connection);
        }
    }

    /**
     * A listener's sockets: one for each loop where the transport allows it.
     *
     * @param requested the configured address, resolved and with the node's offset
     */
    record BoundListener(InetSocketAddress requested, ListenerState gate, AddressLimits limits, List<Channel> sockets) {
        private static final long CLOSING_MILLIS = 1_000;

        BoundListener {
            sockets = List.copyOf(sockets);
        }

        /** The bound address. */
        InetSocketAddress local() {
            return (InetSocketAddress) sockets.getFirst().localAddress();
        }

        /** Whether a client could reach both this listener and that address by one of its own. */
        boolean overlaps(InetSocketAddress other) {
            return local().getPort() == other.getPort()
                    && (requested.getAddress().isAnyLocalAddress()
                            || other.getAddress().isAnyLocalAddress()
                            || requested.getAddress().equals(other.getAddress()));
        }

        /** Starts accepting, including connections that queued during staging. */
        void accept() {
            sockets.forEach(socket -> socket.config().setAutoRead(true));
        }

        /** Returns once the loops have closed the sockets. Blocks briefly; never call on an event loop. */
        void close() {
            List<ChannelFuture> closing = sockets.stream().map(Channel::close).toList();
            closing.forEach(one -> one.awaitUninterruptibly(CLOSING_MILLIS));
        }
    }
}
