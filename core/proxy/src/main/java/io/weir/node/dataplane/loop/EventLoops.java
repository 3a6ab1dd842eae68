package io.weir.node.dataplane.loop;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.weir.node.support.EssentialThreads;
import java.util.concurrent.Executor;

/** The event loops of a node. Netty only logs the error that ends a loop; here it ends the process. */
public final class EventLoops extends MultiThreadIoEventLoopGroup {
    public static final String NAME = "weir-loop";

    /** @param name of the threads */
    public EventLoops(int loops, String name, IoHandlerFactory handlers) {
        super(loops, new DefaultThreadFactory(name), handlers);
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... args) {
        return new SingleThreadIoEventLoop(this, executor, handlers) {
            @Override
            protected void run() {
                EssentialThreads.run(super::run);
            }
        };
    }
}
