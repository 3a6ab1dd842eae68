package io.weir.node.dataplane.exchange;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The addresses from a trusted peer's PROXY header.
 *
 * @param client used in place of the remote address
 * @param server the address the client connected to
 */
public record ProxiedAddresses(InetSocketAddress client, InetSocketAddress server) {
    private static final AttributeKey<ProxiedAddresses> KEY = AttributeKey.valueOf(ProxiedAddresses.class, "of");

    /** The pipeline event fired once the header has been read, with or without addresses. */
    public enum HeaderRead {
        TOLD
    }

    /** Attaches these addresses to the channel. */
    public void attachTo(Channel channel) {
        channel.attr(KEY).set(this);
    }

    /** Null if no addresses were announced. */
    private static @Nullable ProxiedAddresses of(Channel channel) {
        return channel.hasAttr(KEY) ? channel.attr(KEY).get() : null;
    }

    /** The announced client address, or else the remote address; null if disconnected. */
    public static @Nullable SocketAddress client(Channel channel) {
        ProxiedAddresses announced = of(channel);
        return announced == null ? channel.remoteAddress() : announced.client;
    }

    /** The announced server address, or else the local address; null if disconnected. */
    public static @Nullable SocketAddress server(Channel channel) {
        ProxiedAddresses announced = of(channel);
        return announced == null ? channel.localAddress() : announced.server;
    }
}
