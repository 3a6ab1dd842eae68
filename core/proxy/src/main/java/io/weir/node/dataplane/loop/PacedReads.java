package io.weir.node.dataplane.loop;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.UncheckedBooleanSupplier;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.node.internals.netty.SmallBuffers;
import java.io.IOException;

/**
 * Sizes the reads of one connection by its {@link Pace}, and reads nothing while it is paused. Netty alone does not
 * guarantee that: once the peer has closed, epoll and io_uring read all that the kernel holds, which can be megabytes.
 * Confined to its loop.
 */
@SuppressWarnings("deprecation") // Netty's transports still require Handle
final class PacedReads extends RecvByteBufAllocator.DelegatingHandle
        implements RecvByteBufAllocator, RecvByteBufAllocator.ExtendedHandle {
    private static final RecvByteBufAllocator BY_MESSAGE_SIZE = new AdaptiveRecvByteBufAllocator(
                    AdaptiveRecvByteBufAllocator.DEFAULT_MINIMUM, SmallBuffers.BYTES, Pace.MAX_READ_BYTES)
            .maxMessagesPerRead(16);
    private static final ChannelHandler GATE = new Gate();

    private final Channel channel;
    private final NetworkMemory memory;
    private final Pace pace = new Pace();
    private long lastReadNanos;
    private boolean skipped;

    private PacedReads(Channel channel, NetworkMemory memory) {
        super(BY_MESSAGE_SIZE.newHandle());
        this.channel = channel;
        this.memory = memory;
    }

    /** Call before the first read. A TLS handler must be added behind the first handler of the pipeline. */
    static void install(Channel channel, NetworkMemory memory) {
        channel.config().setRecvByteBufAllocator(new PacedReads(channel, memory));
        channel.pipeline().addFirst("paced-reads", GATE);
    }

    @Override
    public Handle newHandle() {
        return this;
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
        skipped = !channel.config().isAutoRead();
        if (skipped) {
            if (channel.config().isAutoClose() && isReset()) {
                fail(new IOException("Connection reset by peer"));
            }
            return Unpooled.EMPTY_BUFFER;
        }
        try {
            return allocator.ioBuffer(size());
        } catch (OutOfMemoryError e) { // io_uring would end the event loop
            skipped = true;
            channel.config().setAutoRead(false);
            fail(e);
            return Unpooled.EMPTY_BUFFER;
        }
    }

    private int size() {
        int guess = guess();
        if (guess <= Pace.MIN_BYTES) {
            return guess;
        }
        long now = System.nanoTime();
        if (lastReadNanos != 0) {
            pace.waited(now - lastReadNanos);
        }
        lastReadNanos = now;
        return Math.min(guess, pace.readBytes(memory.level()));
    }

    /** The kernel forgets the peer after a reset, and after both directions have ended. */
    private boolean isReset() {
        return channel instanceof SocketChannel tcp
                && !tcp.isOutputShutdown()
                && channel instanceof UnixChannel unix
                && !NettyInternals.hasPeer(unix);
    }

    private void fail(Throwable cause) {
        channel.eventLoop().execute(() -> channel.pipeline().fireExceptionCaught(cause));
    }

    /** A read into an empty buffer looks like the end of the input, and is not. */
    @Override
    public void lastBytesRead(int bytes) {
        pace.moved(Math.max(0, bytes));
        super.lastBytesRead(skipped ? 0 : bytes);
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
        return ((ExtendedHandle) delegate()).continueReading(maybeMoreData);
    }

    /** Drops the reads that decoders request by themselves while the connection is paused. */
    @ChannelHandler.Sharable
    private static final class Gate extends ChannelOutboundHandlerAdapter {
        @Override
        public void read(ChannelHandlerContext context) {
            if (context.channel().config().isAutoRead()) {
                context.read();
            }
        }
    }
}
