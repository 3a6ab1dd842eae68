package io.weir.node.dataplane.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PatchedEpollHandlerTest {
    private static <T> T fake(Class<T> type, InvocationHandler calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }

    private static <T> T unused(Class<T> type) {
        return fake(type, (_, method, _) -> {
            throw new UnsupportedOperationException(method.getName());
        });
    }

    @Test
    void aChannelGetsNoEventOfTheBatchInWhichItWasRegistered() throws Exception {
        List<IoHandle> registered = new ArrayList<>();
        List<String> calls = new ArrayList<>();
        IoHandler handler = new PatchedEpollHandler(fake(IoHandler.class, (_, method, arguments) -> {
            if (method.getName().equals("register")) {
                registered.add((IoHandle) arguments[0]);
                return unused(IoRegistration.class);
            }
            return 0;
        }));
        Runnable event = () -> registered.getFirst().handle(unused(IoRegistration.class), unused(EpollIoEvent.class));

        handler.register(fake(EpollIoHandle.class, (_, method, _) -> calls.add(method.getName())));
        event.run();
        assertThat(calls).isEmpty();

        handler.run(unused(IoHandlerContext.class));
        event.run();
        assertThat(calls).containsExactly("handle");
    }
}
