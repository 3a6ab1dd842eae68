package io.weir.node.dataplane.loop;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.embedded.EmbeddedChannel;
import io.weir.node.state.EndpointPlan;
import io.weir.node.support.LogThrottle;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up and counts the connections of all loops, to clients and to endpoints. Thread-safe. */
public final class Sockets {
    private static final Logger LOG = LoggerFactory.getLogger(Sockets.class);

    /** Unsent output at which reading from the other side pauses, and resumes. The kernel buffers the rest. */
    public static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(2 * 1024, 4 * 1024);

    /** For an HTTP/2 connection whose peer keeps up, so that many streams share one write. */
    public static final WriteBufferWaterMark SHARED_WATER_MARK = new WriteBufferWaterMark(32 * 1024, 128 * 1024);

    /** An idle QUIC connection takes about 13 KiB of heap. */
    private static final int QUIC_WEIGHT = 6;

    private final IoTransport transport;
    private final NetworkMemory memory;
    private final int limit;
    private final @Nullable OwnConnections own;
    private final List<Runnable> idleClosers = new CopyOnWriteArrayList<>();
    private final AtomicInteger open = new AtomicInteger();
    private final ChannelFutureListener closed = _ -> open.decrementAndGet();
    private final LogThrottle warnings = new LogThrottle();

    /** The node could not open a socket, which is no fault of the endpoint. */
    public static final class NoSocketException extends IOException {
        NoSocketException(String reason) {
            super(reason);
        }
    }

    /** @param own null if listeners accept the connections of anyone */
    public Sockets(IoTransport transport, NetworkMemory memory, int limit, @Nullable OwnConnections own) {
        this.own = own;
        this.transport = own == null ? transport : own.track(transport);
        this.memory = memory;
        this.limit = limit;
    }

    public IoTransport transport() {
        return transport;
    }

    public NetworkMemory memory() {
        return memory;
    }

    public int open() {
        return open.get();
    }

    public int limit() {
        return limit;
    }

    /** Whether this is a private data plane, and the connection from that address is none of its own. */
    public boolean isForeign(InetSocketAddress peer) {
        return own != null && !own.contains(peer);
    }

    /** Whether another client may connect. The last eighth is left for the requests of connected clients. */
    public boolean admitsClient() {
        return isBelow(limit - limit / 8);
    }

    /** Registers a way to close idle connections, which is used from three quarters of the limit. Called on any loop. */
    public void onScarcity(Runnable closeIdle) {
        idleClosers.add(closeIdle);
    }

    private boolean isBelow(int max) {
        if (open.get() >= limit - limit / 4) {
            idleClosers.forEach(Runnable::run);
        }
        boolean below = open.get() < max;
        if (!below) {
            warn(open.get() + " of " + limit + " are open");
        }
        return below;
    }

    /** Logs that connections are rejected, at most once a minute. */
    public void warn(String reason) {
        if (warnings.tryAcquire()) {
            LOG.warn(
                    "the node is low on sockets and rejects new connections: {}. Raise the limit on open files"
                            + " (ulimit -n) or the heap (-Xmx), or add nodes",
                    reason);
        }
    }

    /** Counts a QUIC connection until it is closed. It has no descriptor, but needs the heap of several sockets. */
    public void countQuic(Channel connection) {
        open.addAndGet(QUIC_WEIGHT);
        connection.closeFuture().addListener(_ -> open.addAndGet(-QUIC_WEIGHT));
    }

    /** Call for each new connection on its loop, before it is read. */
    public void prepare(Channel channel) {
        open.incrementAndGet();
        channel.config().setAllocator(memory).setWriteBufferWaterMark(WATER_MARK);

        PacedReads.install(channel, memory);
        channel.closeFuture().addListener(closed);
    }

    /** Opens a connection to an endpoint. After a failure, the next one goes to its other loopback address, if it has one. */
    ChannelFuture connect(
            LoopContext loop, EndpointPlan endpoint, int timeoutMillis, ChannelHandler handler, boolean limited) {
        SocketAddress fallback = endpoint.origin().fallback();
        boolean second = fallback != null && endpoint.status().usesFallback();
        SocketAddress address = fallback != null && second ? fallback : endpoint.address();
        Channel channel;
        try {
            channel = create(address, limited);
        } catch (NoSocketException e) {
            Channel none = new EmbeddedChannel();
            none.close();
            ChannelPromise failed = new DefaultChannelPromise(none, loop.events());
            loop.events().execute(() -> failed.setFailure(e));
            return failed;
        }
        ChannelPromise connected = new DefaultChannelPromise(channel, loop.events());
        // Netty's own timeout would also count the time by which the loop is late.
        TimerEntry timeout = new TimerEntry() {
            @Override
            protected void onDeadline(long nowNanos) {
                connected.tryFailure(new ConnectTimeoutException("no connection after " + timeoutMillis + " ms"));
                channel.close();
            }
        };
        loop.timer().set(timeout, System.nanoTime() + timeoutMillis * 1_000_000L);
        if (fallback != null) {
            connected.addListener(done -> endpoint.status().setUsesFallback(done.isSuccess() == second));
        }
        new Bootstrap()
                .group(loop.events())
                .channelFactory((ChannelFactory<Channel>) () -> channel)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel registered) {
                        prepare(registered);
                        registered.pipeline().addLast(handler);
                    }
                })
                .connect(transport.nativeAddress(address))
                .addListener(done -> {
                    loop.timer().remove(timeout);
                    if (done.isSuccess()) {
                        connected.trySuccess();
                    } else {
                        connected.tryFailure(done.cause());
                    }
                });
        return connected;
    }

    private Channel create(SocketAddress address, boolean limited) throws NoSocketException {
        if (limited && !isBelow(limit)) {
            throw new NoSocketException("the node has reached its limit of " + limit + " sockets");
        }
        boolean unix = address instanceof UnixDomainSocketAddress;
        Channel channel;
        try {
            channel = (unix ? transport.unixClient() : transport.client()).get();
        } catch (ChannelException e) {
            String reason = String.valueOf(
                    e.getCause() == null ? e.getMessage() : e.getCause().getMessage());
            warn(reason);
            throw new NoSocketException(reason);
        }
        if (!unix) {
            IoTransport.configure(channel);
        }
        return channel;
    }
}
