package io.weir.node.dataplane.loop;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The local addresses of the TCP connections that a private data plane has opened to itself. Every user of the machine can connect to a
 * port on loopback, but none can do so from an address and port that this process has bound. Thread-safe.
 */
public final class OwnConnections {
    private final Set<SocketAddress> bound = ConcurrentHashMap.newKeySet();

    boolean contains(InetSocketAddress peer) {
        return bound.contains(peer);
    }

    /** The same transport, whose TCP connections are among these. */
    IoTransport track(IoTransport transport) {
        return new IoTransport(
                transport.name(),
                transport.handlers(),
                transport.server(),
                () -> {
                    Channel channel = transport.client().get();
                    channel.pipeline().addLast(new BindFirst());
                    return channel;
                },
                transport.unixClient(),
                transport.sharesPorts());
    }

    /** A listener may accept a connection before its client learns which port the system has chosen. */
    private final class BindFirst extends ChannelOutboundHandlerAdapter {
        @Override
        public void connect(
                ChannelHandlerContext context,
                SocketAddress remote,
                @Nullable SocketAddress local,
                ChannelPromise connected) {
            Channel channel = context.channel();
            context.pipeline().remove(this);
            channel.bind(new InetSocketAddress("127.0.0.1", 0)).addListener(done -> {
                if (!done.isSuccess()) {
                    connected.tryFailure(done.cause());
                    return;
                }
                SocketAddress own = channel.localAddress();
                bound.add(own);
                channel.closeFuture().addListener(_ -> bound.remove(own));
                context.connect(remote, connected);
            });
        }
    }
}
