package io.weir.node.dataplane.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.weir.node.dataplane.loop.EventLoops;
import io.weir.node.dataplane.loop.Sockets;
import io.weir.node.dataplane.tls.PeerTls;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.node.state.JoinHandler;
import io.weir.node.state.PeerSockets;
import io.weir.node.support.Daemons;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The event loop of the {@link PeerSockets}. It outlasts the other loops, because limits are handed over after the last request. */
public final class PeerLoop implements PeerSockets {
    /** The first byte of a connection, before TLS. Neither HTTP nor TLS can begin with it. */
    static final byte MARK = 1;

    /** Of accepted connections that have not yet had a reply. A cluster of 200 nodes opens that many at once. */
    private static final int MAX_UNANSWERED = 512;

    /** Clients of the {@link JoinHandler} have a limit of their own, so that they cannot keep members out. */
    private static final int MAX_JOINING = 256;

    private final Sockets sockets;
    private final @Nullable PeerTls tls;

    private final EventLoops group;
    private final EventLoop loop;
    /** The signatures of TLS handshakes would delay the limits. */
    private final Executor handshakes = threadOnDemand("weir-peer-tls");

    private final Executor joinHandshakes = threadOnDemand("weir-join-tls");

    private final AtomicInteger unanswered = new AtomicInteger();
    private final AtomicInteger joining = new AtomicInteger();
    private volatile @Nullable Supplier<Receiver> acceptor;
    private volatile @Nullable JoinHandler joins;

    /**
     * @param tls null for plaintext
     * @throws IllegalStateException if the system has no resources for another loop
     */
    public PeerLoop(Sockets sockets, @Nullable PeerTls tls) {
        this.sockets = sockets;
        this.tls = tls;
        group = new EventLoops(1, "weir-peers", sockets.transport().handlers());
        loop = group.next();
    }

    private static Executor threadOnDemand(String name) {
        return new ThreadPoolExecutor(0, 1, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Daemons.named(name));
    }

    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException closed) {
            // The node has stopped.
        }
    }

    @Override
    public Runnable schedule(Runnable task, Duration delay) {
        try {
            Future<?> scheduled = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> scheduled.cancel(false);
        } catch (RejectedExecutionException closed) {
            return () -> {};
        }
    }

    @Override
    public boolean inLoop() {
        return loop.inEventLoop();
    }

    @Override
    public void onAccept(Supplier<Receiver> receivers) {
        acceptor = receivers;
    }

    @Override
    public void connect(InetSocketAddress address, Receiver receiver) {
        PeerFrames frames = new PeerFrames(receiver, () -> {});
        Channel channel;
        try {
            channel = sockets.transport().client().get();
        } catch (ChannelException noSocket) {
            frames.end(noSocket);
            return;
        }
        new Bootstrap()
                .group(loop)
                .channelFactory((ChannelFactory<Channel>) () -> channel)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.ALLOCATOR, sockets.memory())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) PeerFrames.HANDSHAKE.toMillis())
                .handler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelActive(ChannelHandlerContext context) {
                        context.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {MARK}));
                        begin(channel, tls == null ? null : tls.client(), frames);
                        context.pipeline().remove(this);
                    }
                })
                .connect(address)
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        frames.end(done.cause());
                    }
                });
    }

    /** For the peer listener: takes the connections that begin with {@link #MARK} or {@link JoinHandler#MARK}, and passes the others on. */
    public ChannelHandler portSwitch() {
        return new PeerPortSwitch(this::accept, this::acceptJoin);
    }

    /** No loop has registered the connection. */
    private void accept(Channel channel) {
        Supplier<Receiver> receivers = acceptor;
        if (unanswered.incrementAndGet() > MAX_UNANSWERED || receivers == null) {
            unanswered.decrementAndGet();
            NettyInternals.closeUnregistered(channel);
            return;
        }
        channel.config().setAllocator(sockets.memory()).setAutoRead(false);
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        loop.register(channel).addListener(done -> {
            if (done.isSuccess()) {
                begin(
                        channel,
                        tls == null ? null : tls.server(),
                        new PeerFrames(receivers.get(), unanswered::decrementAndGet));
                channel.config().setAutoRead(true);
            } else {
                unanswered.decrementAndGet();
            }
        });
    }

    public void onJoin(JoinHandler handler) {
        joins = handler;
    }

    /** No loop has registered the connection. */
    private void acceptJoin(Channel channel) {
        JoinHandler handler = joins;
        if (joining.incrementAndGet() > MAX_JOINING || handler == null) {
            joining.decrementAndGet();
            NettyInternals.closeUnregistered(channel);
            return;
        }
        channel.config().setAllocator(sockets.memory()).setAutoRead(false);
        loop.register(channel).addListener(done -> {
            if (!done.isSuccess()) {
                joining.decrementAndGet();
            } else {
                channel.closeFuture().addListener(_ -> joining.decrementAndGet());
                handler.context()
                        .ifPresentOrElse(
                                context -> JoinConnection.begin(channel, handler, context, joinHandshakes),
                                channel::close);
                channel.config().setAutoRead(true);
            }
        });
    }

    private void begin(Channel channel, @Nullable SslContext secured, PeerFrames frames) {
        if (secured != null) {
            channel.pipeline().addLast(secured.newHandler(channel.alloc(), handshakes));
        }
        channel.pipeline().addLast(frames);
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
