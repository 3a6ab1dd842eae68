package io.weir.node.dataplane.exchange;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.weir.node.dataplane.tls.TlsConnection;
import org.jspecify.annotations.Nullable;

/**
 * Lingering close (RFC 9112 §9.6). Data arriving at a closed socket triggers a reset, which destroys response bytes
 * that the client has not read yet. So input is read and discarded for a while first.
 */
public final class LingeringClose {
    /** The maximum linger time. */
    public static final long NANOS = 2_000_000_000L;

    private LingeringClose() {}

    /**
     * Flushes and shuts down output. The client closes next, or the caller does after {@link #NANOS}.
     *
     * @param tls null for plaintext
     */
    public static void begin(ChannelHandlerContext own, @Nullable TlsConnection tls) {
        Channel channel = own.channel();
        channel.config().setAutoRead(true);
        own.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> endOutput(channel, tls));
    }

    /** Shuts down output. */
    public static void endOutput(Channel channel, @Nullable TlsConnection tls) {
        if (!(channel instanceof DuplexChannel duplex)) {
            channel.close();
        } else if (tls == null) {
            duplex.shutdownOutput();
        } else {
            tls.closeOutbound(channel).addListener(said -> duplex.shutdownOutput());
        }
    }
}
