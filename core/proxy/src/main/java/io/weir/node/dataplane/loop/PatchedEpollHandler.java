package io.weir.node.dataplane.loop;

import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.util.concurrent.ThreadAwareExecutor;

/**
 * Works around two bugs in the epoll handler of Netty 4.2.
 *
 * <p>A channel with no interest (for example half-closed by its peer while reads are paused) is removed from epoll but later modified as
 * if still registered. That fails ("epoll_ctl(..) failed with error(-2)") and loses the peer's data. Here it stays registered with only
 * {@code EPOLLET}, so that a hung-up connection does not spin its loop either.
 *
 * <p>Netty finds the channel of an event by its file descriptor. If one event of a batch closes a socket and the next opens another
 * with the same descriptor, a third can hand the old socket's hang-up to the new channel, and close it. Here a channel gets no events
 * of the batch in which it was registered.
 */
final class PatchedEpollHandler implements IoHandler {
    private final IoHandler epoll;

    private long batch;

    PatchedEpollHandler(IoHandler epoll) {
        this.epoll = epoll;
    }

    static IoHandlerFactory newFactory() {
        IoHandlerFactory factory = EpollIoHandler.newFactory();
        return executor -> handler(factory, executor);
    }

    private static IoHandler handler(IoHandlerFactory factory, ThreadAwareExecutor executor) {
        return new PatchedEpollHandler(factory.newHandler(executor));
    }

    @SuppressWarnings("try") // close follows Netty's signature
    private final class Registered implements EpollIoHandle {
        private final EpollIoHandle channel;
        private final long firstBatch = batch;

        Registered(EpollIoHandle channel) {
            this.channel = channel;
        }

        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            if (batch != firstBatch) {
                channel.handle(registration, event);
            }
        }

        @Override
        public FileDescriptor fd() {
            return channel.fd();
        }

        @Override
        public void registered() {
            channel.registered();
        }

        @Override
        public void unregistered() {
            channel.unregistered();
        }

        @Override
        public void close() throws Exception {
            channel.close();
        }
    }

    /** A registration whose interest set is never empty. */
    private record PersistentRegistration(IoRegistration registration) implements IoRegistration {
        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // follows Netty's signature
        public <T> T attachment() {
            return registration.attachment();
        }

        @Override
        public long submit(IoOps ops) {
            return registration.submit(ops.equals(EpollIoOps.NONE) ? EpollIoOps.EPOLLET : ops);
        }

        @Override
        public boolean isValid() {
            return registration.isValid();
        }

        @Override
        public boolean cancel() {
            return registration.cancel();
        }
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        return new PersistentRegistration(epoll.register(new Registered((EpollIoHandle) handle)));
    }

    @Override
    public void initialize() {
        epoll.initialize();
    }

    @Override
    public int run(IoHandlerContext context) {
        batch++;
        return epoll.run(context);
    }

    @Override
    public void prepareToDestroy() {
        epoll.prepareToDestroy();
    }

    @Override
    public void destroy() {
        epoll.destroy();
    }

    @Override
    public void wakeup() {
        epoll.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
        return epoll.isCompatible(type);
    }
}
