package io.weir.node.dataplane.loop;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.channel.uring.IoUringDomainSocketChannel;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringIoHandlerConfig;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.internals.netty.IoUringInternals;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.node.support.Parallelism;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Netty I/O transport.
 *
 * @param name {@code io_uring}, {@code epoll} or {@code nio}
 * @param sharesPorts whether each loop can have its own listening socket on one port (SO_REUSEPORT)
 */
public record IoTransport(
        String name,
        IoHandlerFactory handlers,
        Class<? extends ServerChannel> server,
        Supplier<Channel> client,
        Supplier<Channel> unixClient,
        boolean sharesPorts) {

    private static final Logger LOG = LoggerFactory.getLogger(IoTransport.class);

    /** A full queue is submitted at once, in the middle of a turn. */
    private static final int MAX_SUBMISSIONS = 512;

    private static final int MAX_UNSENT_BYTES = 64 * 1024;
    private static final int NIO_SEND_BUFFER_BYTES = 256 * 1024;

    /** Socket options by their numbers on Linux. Netty has no names for them on a listening socket. */
    private static final Map<ChannelOption<Integer>, Integer> INHERITED_OPTIONS = Map.of(
            new IntegerUnixChannelOption("weir.TCP_NODELAY", 6, 1), 1,
            new IntegerUnixChannelOption("weir.SO_KEEPALIVE", 1, 9), 1,
            new IntegerUnixChannelOption("weir.TCP_NOTSENT_LOWAT", 6, 25), MAX_UNSENT_BYTES);

    /** Sets the options of accepted connections. On Linux they inherit them, which saves three system calls for each. */
    public void configure(ServerBootstrap listener) {
        if (server == NioServerSocketChannel.class) {
            listener.childOption(ChannelOption.TCP_NODELAY, true)
                    .childOption(ChannelOption.SO_KEEPALIVE, true)
                    .childOption(ChannelOption.SO_SNDBUF, NIO_SEND_BUFFER_BYTES);
        } else {
            INHERITED_OPTIONS.forEach(listener::option);
        }
    }

    /** Sets the options of a TCP connection to an endpoint. */
    static void configure(Channel channel) {
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        limitUnsent(channel);
    }

    /** Holds back the last partial packet until the connection is closed, so that it carries the FIN. At most for 200 ms. */
    public static void cork(Channel channel) {
        try {
            if (channel instanceof IoUringSocketChannel) {
                channel.config().setOption(IoUringChannelOption.TCP_CORK, true);
            } else if (channel instanceof EpollSocketChannel) {
                channel.config().setOption(EpollChannelOption.TCP_CORK, true);
            }
        } catch (ChannelException closed) {
            // The write fails too, and reports it.
        }
    }

    /**
     * Limits what the kernel buffers for a slow peer. By default that is megabytes, and the socket only becomes writable
     * when a third is gone, so a peer that reads slowly would time out. NIO can only limit the whole send buffer.
     */
    private static void limitUnsent(Channel channel) {
        switch (channel) {
            case IoUringSocketChannel _ ->
                channel.config().setOption(IoUringChannelOption.TCP_NOTSENT_LOWAT, (long) MAX_UNSENT_BYTES);
            case EpollSocketChannel _ ->
                channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, (long) MAX_UNSENT_BYTES);
            case NioSocketChannel _ -> channel.config().setOption(ChannelOption.SO_SNDBUF, NIO_SEND_BUFFER_BYTES);
            default -> {}
        }
    }

    /** The native transports have their own type for Unix addresses. */
    SocketAddress nativeAddress(SocketAddress address) {
        return address instanceof UnixDomainSocketAddress unix && server != NioServerSocketChannel.class
                ? new DomainSocketAddress(unix.getPath().toString())
                : address;
    }

    /**
     * Asks the kernel whether an idle connection has ended, before the event loop has noticed. Unexpected data counts as an end
     * too, and is consumed.
     *
     * @param scratch a direct buffer
     */
    public static boolean hasEnded(Channel channel, ByteBuffer scratch) {
        try {
            if (channel instanceof UnixChannel unix) {
                return unix.fd().read(scratch, 0, 1) != 0;
            }
            return channel instanceof AbstractNioChannel nio && NettyInternals.readDirectly(nio, scratch.clear()) != 0;
        } catch (IOException reset) {
            return true;
        }
    }

    /** Event loops and their transport. */
    public record Loops(IoTransport transport, MultiThreadIoEventLoopGroup group) {}

    /**
     * Starts loops on the requested transport, or on the best working one if automatic.
     *
     * @throws IllegalStateException with the reason, if the requested one is unavailable
     */
    public static Loops start(Transport wanted, Function<IoTransport, MultiThreadIoEventLoopGroup> loops) {
        return switch (wanted) {
            case AUTO -> best(loops);
            case IO_URING -> required(ioUring(), IoUring.unavailabilityCause(), loops);
            case EPOLL -> required(epoll(), Epoll.unavailabilityCause(), loops);
            case NIO -> new Loops(nio(), loops.apply(nio()));
        };
    }

    /** Tries each in turn. Kernel support is not enough: io_uring rings can exceed the locked-memory limit. */
    private static Loops best(Function<IoTransport, MultiThreadIoEventLoopGroup> loops) {
        Loops started = IoUring.isAvailable() ? tryStart(ioUring(), loops) : null;
        if (started == null && Epoll.isAvailable()) {
            started = tryStart(epoll(), loops);
        }
        return started == null ? new Loops(nio(), loops.apply(nio())) : started;
    }

    private static @Nullable Loops tryStart(
            IoTransport transport, Function<IoTransport, MultiThreadIoEventLoopGroup> loops) {
        try {
            return new Loops(transport, loops.apply(transport));
        } catch (RuntimeException e) {
            LOG.warn(
                    "the transport {} is not available, trying the next one: {}",
                    transport.name,
                    rootOf(e).toString());
            return null;
        }
    }

    /** Loads the native library that {@link #start} will use. Returns whether there is one. */
    public static synchronized boolean preload(Transport wanted) {
        return wanted != Transport.NIO && (wanted != Transport.EPOLL && IoUring.isAvailable() || Epoll.isAvailable());
    }

    private static Loops required(
            IoTransport transport,
            @Nullable Throwable missing,
            Function<IoTransport, MultiThreadIoEventLoopGroup> loops) {
        if (missing != null) {
            throw new IllegalStateException("the transport " + transport.name + " does not work here: " + missing);
        }
        return new Loops(transport, loops.apply(transport));
    }

    private static Throwable rootOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    private static IoTransport ioUring() {
        IoUringIoHandlerConfig config = new IoUringIoHandlerConfig();
        if (IoUring.isAvailable()) {
            config.setRingSize(MAX_SUBMISSIONS)
                    .setCqSize(Parallelism.ofProcess().completions());
        }
        return new IoTransport(
                "io_uring",
                IoUringInternals.keepingWakeupBuffers(IoUringIoHandler.newFactory(config)),
                IoUringServerSocketChannel.class,
                IoUringSocketChannel::new,
                IoUringDomainSocketChannel::new,
                true);
    }

    private static IoTransport epoll() {
        return new IoTransport(
                "epoll",
                PatchedEpollHandler.newFactory(),
                EpollServerSocketChannel.class,
                EpollSocketChannel::new,
                EpollDomainSocketChannel::new,
                true);
    }

    private static IoTransport nio() {
        return new IoTransport(
                "nio",
                NioIoHandler.newFactory(),
                NioServerSocketChannel.class,
                NioSocketChannel::new,
                NioDomainSocketChannel::new,
                false);
    }
}
