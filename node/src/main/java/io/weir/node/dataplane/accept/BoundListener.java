package io.weir.node.dataplane.accept;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.weir.config.model.HostPort;
import io.weir.node.dataplane.exchange.ListenerGate;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * A listener's sockets: one for each loop where the transport allows it.
 *
 * @param address as configured, without the node's offset
 */
record BoundListener(HostPort address, ListenerGate gate, List<Channel> sockets) {
    private static final long CLOSING_MILLIS = 1_000;

    BoundListener {
        sockets = List.copyOf(sockets);
    }

    /** The bound address. */
    InetSocketAddress local() {
        return (InetSocketAddress) sockets.get(0).localAddress();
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
