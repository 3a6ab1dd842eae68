package io.weir.node.dataplane.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.testkit.EveryTransport;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IoTransportTest {
    @EveryTransport
    void acceptedConnectionsHaveTheOptionsOfTheListener(Transport wanted) throws Exception {
        IoTransport.Loops loops =
                IoTransport.start(wanted, transport -> new EventLoops(1, EventLoops.NAME, transport.handlers()));
        CompletableFuture<List<Boolean>> options = new CompletableFuture<>();
        ServerBootstrap listener = new ServerBootstrap()
                .group(loops.group())
                .channel(loops.transport().server())
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel accepted) {
                        options.complete(List.of(
                                accepted.config().getOption(ChannelOption.TCP_NODELAY),
                                accepted.config().getOption(ChannelOption.SO_KEEPALIVE)));
                    }
                });
        loops.transport().configure(listener);
        try (Socket client = new Socket()) {
            client.connect(listener.bind("127.0.0.1", 0).sync().channel().localAddress());

            assertThat(options.get()).containsExactly(true, true);
        } finally {
            loops.group().shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    private final List<String> tried = new ArrayList<>();

    /** As where the memory that a process may lock is used up. */
    private MultiThreadIoEventLoopGroup onlyNio(IoTransport transport) {
        tried.add(transport.name());
        if (!transport.name().equals("nio")) {
            throw new IllegalStateException("failed to create a child event loop", new RuntimeException("ENOMEM"));
        }
        return new MultiThreadIoEventLoopGroup(1, transport.handlers());
    }

    @Test
    void whatTheKernelHasButDoesNotGiveIsPassedOver() {
        IoTransport.Loops loops = IoTransport.start(Transport.AUTO, this::onlyNio);
        loops.group().shutdownGracefully();
        assertThat(loops.transport().name()).isEqualTo("nio");
        assertThat(tried).endsWith("nio").doesNotHaveDuplicates();
    }

    @Test
    void whatIsAskedForIsNotReplaced() {
        assertThatThrownBy(() -> IoTransport.start(Transport.EPOLL, this::onlyNio))
                .isInstanceOf(IllegalStateException.class);
        assertThat(tried).doesNotContain("nio");
    }
}
