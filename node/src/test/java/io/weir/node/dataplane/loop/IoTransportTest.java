package io.weir.node.dataplane.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.weir.config.formation.NodeSettings.Transport;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IoTransportTest {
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
