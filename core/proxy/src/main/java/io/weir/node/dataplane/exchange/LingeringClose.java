package io.weir.node.dataplane.exchange;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import io.weir.node.dataplane.tls.TlsConnection;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lingering close (RFC 9112 §9.6). Data arriving at a closed socket triggers a reset, which destroys response bytes
 * that the client has not read yet. So input is read and discarded for a while first, in front of TLS, whose engine
 * accepts nothing after close_notify. Confined to its loop.
 */
public final class LingeringClose extends ChannelInboundHandlerAdapter {
    /** How long a client may be silent before its connection is closed. */
    public static final long NANOS = 2_000_000_000L;

    /** For a client that still sends its request or reads the response; as nginx's {@code lingering_time}. */
    public static final long MAX_NANOS = 30_000_000_000L;

    private final long quietNanos;
    private final LongConsumer deadline;
    private long lastNanos;

    private LingeringClose(long quietNanos, LongConsumer deadline) {
        this.quietNanos = quietNanos;
        this.deadline = deadline;
    }

    /**
     * Flushes and shuts down output. The client closes next, or the caller does at its deadline.
     *
     * @param tls null for plaintext
     * @param quietNanos how long the client may be silent
     * @param maxNanos how long input is discarded at most, once all is sent
     * @param deadline moves the caller's deadline, which at first limits the flush
     */
    public static void begin(
            ChannelHandlerContext own,
            @Nullable TlsConnection tls,
            long quietNanos,
            long maxNanos,
            LongConsumer deadline) {
        Channel channel = own.channel();
        LingeringClose lingering = new LingeringClose(quietNanos, deadline);
        channel.pipeline().addFirst(lingering);
        channel.config().setAutoRead(true);
        own.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> {
            if (channel instanceof DuplexChannel duplex && duplex.isInputShutdown()) {
                channel.close(); // the client of a tunnel has closed already
            } else if (channel.isActive()) {
                lingering.lastNanos = System.nanoTime() + maxNanos;
                lingering.awaitMore();
                endOutput(channel, tls);
            }
        });
    }

    private void awaitMore() {
        deadline.accept(Math.min(System.nanoTime() + quietNanos, lastNanos));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ReferenceCountUtil.release(message);
        if (lastNanos != 0) {
            awaitMore();
        }
    }

    /** Shuts down output. */
    public static void endOutput(Channel channel, @Nullable TlsConnection tls) {
        if (!(channel instanceof DuplexChannel duplex)) {
            channel.close();
        } else if (tls == null) {
            duplex.shutdownOutput();
        } else {
            tls.closeOutbound(channel).addListener(_ -> duplex.shutdownOutput());
        }
    }
}
