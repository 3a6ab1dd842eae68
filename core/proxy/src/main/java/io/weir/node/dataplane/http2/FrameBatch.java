package io.weir.node.dataplane.http2;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lets the small frames of a connection share a buffer, which TLS would otherwise have to join. Netty's own frames and each flush pass
 * through this handler, so the order of all frames stays the same. Confined to its loop.
 */
final class FrameBatch extends ChannelOutboundHandlerAdapter {
    /** The channel's writability does not count the batch, so it stays small. */
    static final int MAX_HELD_BYTES = 1536;

    private @Nullable ChannelHandlerContext context;
    private @Nullable ByteBuf held;

    @Override
    public void handlerAdded(ChannelHandlerContext own) {
        context = own;
    }

    /** Takes out the buffer to append about so many bytes to. The caller must {@link #put} it back. */
    ByteBuf take(int bytes) {
        if (held != null && !held.isWritable(bytes)) {
            pass();
        }
        ByteBuf frames = held;
        held = null;
        return frames == null ? Objects.requireNonNull(context).alloc().buffer(bytes) : frames;
    }

    void put(ByteBuf frames) {
        held = frames;
        if (frames.readableBytes() > MAX_HELD_BYTES
                || Objects.requireNonNull(context).isRemoved()) {
            pass();
        }
    }

    /** Writes the batch, without a flush. */
    void pass() {
        ByteBuf frames = held;
        if (frames != null) {
            held = null;
            ChannelHandlerContext own = Objects.requireNonNull(context);
            own.write(frames, own.voidPromise());
        }
    }

    @Override
    public void write(ChannelHandlerContext own, Object message, ChannelPromise promise) {
        pass();
        own.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext own) {
        pass();
        own.flush();
    }

    @Override
    public void close(ChannelHandlerContext own, ChannelPromise promise) {
        pass();
        own.close(promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext own) {
        if (held != null) {
            held.release();
            held = null;
        }
    }
}
