package io.weir.node.testkit;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.ReferenceCountUtil;
import io.weir.node.support.NodeEnvironment;
import io.weir.policy.api.testkit.Await;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The network between the nodes of a {@link NodeCluster}: a TCP relay on the cluster port of each, and one for each connection with frames to a peer
 * port. A node is known by the loopback address that it connects from. Thread-safe; the state belongs to the one event loop.
 */
public final class Relays implements AutoCloseable {
    private static final int FIRST_SOURCE = 10;
    private static final Object END = new Object();

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Map<Integer, Channel> listeners = new HashMap<>();
    private final Set<Link> links = new HashSet<>();
    private final List<Cut> cuts = new ArrayList<>();

    private final Map<Integer, Integer> nodesByPort = new HashMap<>();

    private BiPredicate<Integer, Integer> distant = (_, _) -> false;
    private Duration delay = Duration.ZERO;

    public enum Port {
        CLUSTER,
        PEER
    }

    private record Cut(Port port, BiPredicate<Integer, Integer> link) {
        /** TCP needs both directions, so a cut in one of them stops both. */
        boolean stops(Link one) {
            return port == one.port && (link.test(one.from, one.to) || link.test(one.to, one.from));
        }
    }

    private static String source(int node) {
        return "127.0.0." + (FIRST_SOURCE + node);
    }

    /**
     * Returns the options with which the node has to start.
     *
     * @param target where the node listens
     */
    List<String> open(int node, InetSocketAddress address, int target) {
        ServerBootstrap server = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel client) {
                        int from = client.remoteAddress().getAddress().getAddress()[3] - FIRST_SOURCE;
                        new Link(client, Port.CLUSTER, from, node, new InetSocketAddress("127.0.0.1", target)).begin();
                    }
                });
        // The JDK releases the port of a relay that was just closed only when its selector runs the next time.
        Channel listener = Await.result(
                        bound -> "listening at " + address + ": " + bound.cause(),
                        () -> server.bind(address).awaitUninterruptibly(),
                        ChannelFuture::isSuccess)
                .channel();
        onLoop(() -> {
            listeners.put(node, listener);
            nodesByPort.put(address.getPort(), node);
        });
        return Stream.of(
                        "bind.hostname=127.0.0.1",
                        "bind.port=" + target,
                        "advanced.tcp.outbound-client-hostname=" + source(node))
                .flatMap(setting -> Stream.of("--set", "pekko.remote.artery." + setting))
                .toList();
    }

    /** Leads each connection of this node to a peer port through a relay of its own. */
    NodeEnvironment.PeerRoutes peerRoutes(int from) {
        return (clusterPort, target) -> (InetSocketAddress) new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel client) {
                        client.parent().close();
                        new Link(client, Port.PEER, from, nodesByPort.getOrDefault(clusterPort, -1), target).begin();
                    }
                })
                .bind(new InetSocketAddress("127.0.0.1", 0))
                .syncUninterruptibly()
                .channel()
                .localAddress();
    }

    /** The node's port refuses connections from now on, and nothing that it sends arrives. */
    void close(int node) {
        onLoop(() -> {
            Channel listener = listeners.remove(node);
            if (listener != null) {
                listener.close();
            }
            List.copyOf(links).stream()
                    .filter(link -> link.from == node || link.to == node)
                    .forEach(Link::close);
        });
    }

    /** Holds back the bytes of these links, as TCP does with packets that are lost. The predicate gets the sender and the receiver. */
    public void cut(BiPredicate<Integer, Integer> link) {
        for (Port port : Port.values()) {
            cut(port, link);
        }
    }

    /** The same for only one kind of connection. */
    public void cut(Port port, BiPredicate<Integer, Integer> link) {
        onLoop(() -> cuts.add(new Cut(port, link)));
    }

    /** Ends the connections to all peer ports. */
    public void resetPeerConnections() {
        onLoop(() -> List.copyOf(links).stream()
                .filter(link -> link.port == Port.PEER)
                .forEach(Link::close));
    }

    /** Delays the bytes of later connections between these nodes in each direction, also after {@link #heal}. */
    public void delay(BiPredicate<Integer, Integer> link, Duration oneWay) {
        onLoop(() -> {
            distant = link;
            delay = oneWay;
        });
    }

    /** Cuts all links of this node. */
    public void isolate(int node) {
        cut((from, to) -> from == node || to == node);
    }

    public void heal() {
        onLoop(() -> {
            cuts.clear();
            List.copyOf(links).forEach(Link::flush);
        });
    }

    /** Repairs only these links. */
    public void heal(BiPredicate<Integer, Integer> link) {
        onLoop(() -> {
            cuts.replaceAll(cut -> new Cut(cut.port, cut.link.and(link.negate())));
            List.copyOf(links).forEach(Link::flush);
        });
    }

    private void onLoop(Runnable task) {
        loop.submit(task).syncUninterruptibly();
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /** One connection. On a cluster port, only those of Pekko name their node, so the others are never cut. */
    private final class Link {
        private final SocketChannel client;
        private final int from;
        private final int to;
        private final Port port;
        private final InetSocketAddress target;
        private final long delayNanos;
        private final Queue<Object> toServer = new ArrayDeque<>();
        private final Queue<Object> toClient = new ArrayDeque<>();
        private @Nullable Channel server;

        Link(SocketChannel client, Port port, int from, int to, InetSocketAddress target) {
            this.port = port;
            this.client = client;
            this.from = from;
            this.to = to;
            this.target = target;
            this.delayNanos = from >= 0 && distant.test(from, to) ? delay.toNanos() : 0;
        }

        void begin() {
            if (from >= 0 && !listeners.containsKey(from) || !listeners.containsKey(to)) {
                client.close();
                return;
            }
            links.add(this);
            client.pipeline().addLast(new Reader(toServer));
            var connecting = new Bootstrap()
                    .group(loop)
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                    .handler(new Reader(toClient))
                    .connect(target);
            connecting.addListener(done -> {
                if (done.isSuccess() && links.contains(this)) {
                    server = connecting.channel();
                    flush();
                } else {
                    connecting.channel().close();
                    close();
                }
            });
        }

        void flush() {
            Channel connected = server;
            if (connected != null && (from < 0 || cuts.stream().noneMatch(cut -> cut.stops(this)))) {
                send(toServer, connected);
                send(toClient, client);
            }
        }

        private void send(Queue<Object> held, Channel receiver) {
            for (Object next = held.poll(); next != null; next = held.poll()) {
                if (next.equals(END)) {
                    receiver.writeAndFlush(receiver.alloc().buffer(0)).addListener(_ -> close());
                } else {
                    receiver.writeAndFlush(next);
                }
            }
        }

        void close() {
            links.remove(this);
            client.close();
            if (server != null) {
                server.close();
            }
            for (Queue<Object> held : List.of(toServer, toClient)) {
                held.forEach(ReferenceCountUtil::release);
                held.clear();
            }
        }

        private final class Reader extends ChannelInboundHandlerAdapter {
            private final Queue<Object> held;

            Reader(Queue<Object> held) {
                this.held = held;
            }

            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                if (delayNanos == 0) {
                    arrive(bytes);
                } else {
                    context.executor().schedule(() -> arrive(bytes), delayNanos, TimeUnit.NANOSECONDS);
                }
            }

            private void arrive(Object bytes) {
                if (links.contains(Link.this)) {
                    held.add(bytes);
                    flush();
                } else {
                    ReferenceCountUtil.release(bytes);
                }
            }

            @Override
            public void channelInactive(ChannelHandlerContext context) {
                channelRead(context, END);
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable reset) {
                context.close();
            }
        }
    }
}
