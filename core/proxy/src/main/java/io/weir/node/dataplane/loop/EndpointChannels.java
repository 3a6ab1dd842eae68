package io.weir.node.dataplane.loop;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.weir.node.state.EndpointStatus;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One loop's connections to endpoints, whatever they carry. Confined to that loop. */
public final class EndpointChannels {
    private final Map<Channel, EndpointStatus> open = new HashMap<>();

    /** Passed through the pipeline of a connection before it is reset. */
    public static final class UnhealthyException extends IOException {
        UnhealthyException() {
            super("the endpoint is unhealthy");
        }
    }

    void add(Channel channel, EndpointStatus endpoint) {
        if (channel.isOpen()) {
            open.put(channel, endpoint);
            channel.closeFuture().addListener(_ -> open.remove(channel));
        }
    }

    /** Resets the connections to these endpoints. Their users see a failure, so no response is taken for complete. */
    public void reset(Set<EndpointStatus> endpoints) {
        List<Channel> doomed = open.entrySet().stream()
                .filter(entry -> endpoints.contains(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        doomed.forEach(EndpointChannels::reset);
    }

    private static void reset(Channel channel) {
        if (channel.isActive()) {
            channel.config().setAutoRead(false); // with io_uring, a pending read keeps the socket open
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            channel.pipeline().fireExceptionCaught(new UnhealthyException());
        }
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            first.close(); // bypasses TLS and HTTP/2, which would wait for the peer
        }
    }
}
