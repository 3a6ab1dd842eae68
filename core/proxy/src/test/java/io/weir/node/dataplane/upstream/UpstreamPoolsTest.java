package io.weir.node.dataplane.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.weir.node.balancing.EndpointPickers;
import io.weir.node.dataplane.loop.IoTransport;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.Sockets;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.Snapshots;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestUpstream;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class UpstreamPoolsTest {
    private final EmbeddedChannel events = new EmbeddedChannel();
    private final UpstreamPools.ConnectionLimits limits = new UpstreamPools.ConnectionLimits();
    private final UpstreamPlan upstream = TestUpstream.weights(new int[1000]).plan();

    @Test
    void onlyEndpointsWithConnectionsKeepTheirCount() {
        UpstreamPools one = pools();
        UpstreamPools other = pools();
        EndpointPlan lasting = upstream.endpoints()[0];
        assertThat(one.tryOpen(upstream, lasting)).isTrue();

        for (EndpointPlan passing : upstream.endpoints()) {
            for (UpstreamPools pools : new UpstreamPools[] {one, other}) {
                assertThat(pools.tryOpen(upstream, passing)).isTrue();
                pools.closed(passing);
            }
        }
        Snapshots empty = new Snapshots();
        AtomicBoolean again = new AtomicBoolean();
        empty.onRemoval(one::retain);
        empty.onRemoval(other::retain);
        empty.forgetRemoved(_ -> false, () -> again.set(true));

        assertThat(again).isTrue();

        assertThat(limits.size()).isEqualTo(1);
        assertThat(limits.join(lasting.status()).hasRoom(1))
                .as("its connection still counts")
                .isFalse();
    }

    private UpstreamPools pools() {
        IoTransport unused = new IoTransport(
                "nio",
                NioIoHandler.newFactory(),
                NioServerSocketChannel.class,
                NioSocketChannel::new,
                NioSocketChannel::new,
                false);
        Sockets sockets = new Sockets(unused, new NetworkMemory(1 << 20, 1), 100, null);
        return new UpstreamPools(
                new LoopContext(
                        0,
                        events.eventLoop(),
                        sockets,
                        new Snapshots(),
                        new EndpointPickers(FakePorts.PLAIN_COOKIES, "").forLoop(0),
                        _ -> {},
                        _ -> {},
                        new TestClock()),
                limits);
    }
}
