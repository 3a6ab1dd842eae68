package io.weir.node.dataplane.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.weir.node.state.PeerSockets;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The frames of one connection: the length of the payload in four bytes, the channel in one, the count of acknowledged frames in four, and
 * the payload. Add it to a channel that is active. Confined to the peer loop.
 */
final class PeerFrames extends ByteToMessageDecoder implements PeerSockets.Socket {
    /** For TLS and the first frame. */
    static final Duration HANDSHAKE = Duration.ofSeconds(10);

    private static final int HEAD_BYTES = 9;

    private final PeerSockets.Receiver receiver;
    private final Runnable afterHandshake;
    private @Nullable Channel channel;

    /** Null once the first frame has arrived. */
    private @Nullable Future<?> deadline;

    private boolean ended;

    /** @param afterHandshake runs once, at the first frame or at the end */
    PeerFrames(PeerSockets.Receiver receiver, Runnable afterHandshake) {
        this.receiver = receiver;
        this.afterHandshake = afterHandshake;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel = context.channel();
        deadline = context.executor()
                .schedule(
                        () -> end(new IOException("no reply within " + HANDSHAKE.toSeconds() + " s")),
                        HANDSHAKE.toMillis(),
                        TimeUnit.MILLISECONDS);
        receiver.onOpen(this);
        context.channel().closeFuture().addListener(_ -> close());
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws IOException {
        while (!ended && in.readableBytes() >= HEAD_BYTES) {
            int length = in.getInt(in.readerIndex());
            int max = deadline == null ? PeerSockets.MAX_FRAME_BYTES : PeerSockets.MAX_FIRST_FRAME_BYTES;
            if (length < 0 || length > max) {
                throw new IOException("the other side does not send frames of Weir");
            }
            if (in.readableBytes() < HEAD_BYTES + length) {
                return;
            }
            int number = in.skipBytes(Integer.BYTES).readUnsignedByte();
            int acknowledged = in.readInt();
            byte[] payload = new byte[length];
            in.readBytes(payload);
            endHandshake();
            receiver.onFrame(number, acknowledged, payload);
        }
        if (ended) {
            in.skipBytes(in.readableBytes());
        }
    }

    private void endHandshake() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
            afterHandshake.run();
        }
    }

    @Override
    public void write(int number, int acknowledged, byte[] payload) {
        Channel open = Objects.requireNonNull(channel);
        open.writeAndFlush(
                open.alloc()
                        .ioBuffer(HEAD_BYTES + payload.length)
                        .writeInt(payload.length)
                        .writeByte(number)
                        .writeInt(acknowledged)
                        .writeBytes(payload),
                open.voidPromise());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        end(cause);
    }

    @Override
    public void close() {
        end("the connection was closed");
    }

    void end(Throwable cause) {
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        end(Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName()));
    }

    private void end(String reason) {
        if (ended) {
            return;
        }
        ended = true;
        endHandshake();
        if (channel != null) {
            channel.close();
        }
        receiver.onClose(reason);
    }
}
