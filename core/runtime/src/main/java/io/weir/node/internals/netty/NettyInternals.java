package io.weir.node.internals.netty;

import static io.weir.node.internals.Library.method;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.unix.Errors;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.internal.CleanableDirectBuffer;
import io.netty.util.internal.PlatformDependent;
import io.weir.node.internals.Library;
import java.io.IOException;
import java.lang.reflect.Member;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SelectableChannel;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Memory, queues and sockets: what Netty marks as internal, and every node needs. */
public final class NettyInternals {
    private NettyInternals() {}

    /**
     * Call at the start. Loads no native library.
     *
     * @throws IllegalStateException naming the tested version, if a member is missing
     */
    public static void check() {
        Library.NETTY.logIfUntested(ByteBuf.class.getPackage().getImplementationVersion());
        Library.NETTY.require(NettyInternals::members);
    }

    /** The JVM would link each of them only at its first use. */
    public static List<Member> members() throws ReflectiveOperationException {
        return List.of(
                method(PlatformDependent.class, boolean.class, "hasUnsafe"),
                method(PlatformDependent.class, long.class, "usedDirectMemory"),
                method(PlatformDependent.class, Queue.class, "newFixedMpscQueue", int.class),
                method(PlatformDependent.class, CleanableDirectBuffer.class, "allocateDirect", int.class),
                method(CleanableDirectBuffer.class, ByteBuffer.class, "buffer"),
                method(CleanableDirectBuffer.class, void.class, "clean"),
                method(Channel.class, Channel.Unsafe.class, "unsafe"),
                method(Channel.Unsafe.class, void.class, "closeForcibly"),
                method(Channel.Unsafe.class, void.class, "write", Object.class, ChannelPromise.class),
                method(Channel.Unsafe.class, ChannelOutboundBuffer.class, "outboundBuffer"),
                method(ChannelOutboundBuffer.class, boolean.class, "isEmpty"),
                method(ChannelOutboundBuffer.class, Object.class, "current"),
                method(ChannelOutboundBuffer.class, long.class, "totalPendingWriteBytes"),
                method(AbstractNioChannel.class, AbstractNioChannel.NioUnsafe.class, "unsafe"),
                method(AbstractNioChannel.NioUnsafe.class, SelectableChannel.class, "ch"),
                method(Socket.class, InetSocketAddress.class, "remoteAddress"),
                method(Socket.class, Socket.class, "newSocketDomainDgram"),
                method(Socket.class, boolean.class, "connect", SocketAddress.class),
                method(Socket.class, int.class, "write", ByteBuffer.class, int.class, int.class),
                method(Socket.class, void.class, "close"),
                method(Errors.NativeIoException.class, int.class, "expectedErr"));
    }

    /** The bytes of all direct buffers that Netty has allocated, whether in use or pooled. */
    public static long usedDirectMemory() {
        return PlatformDependent.usedDirectMemory();
    }

    /** A queue without locks for many producers and one consumer. */
    public static <T> Queue<T> newFixedMpscQueue(int capacity) {
        return PlatformDependent.newFixedMpscQueue(capacity);
    }

    /** Closes the socket of a channel that no event loop has registered. */
    public static void closeUnregistered(Channel channel) {
        channel.unsafe().closeForcibly();
    }

    /** Writes without passing the channel's pipeline. */
    public static void writeDirectly(Channel channel, Object message, ChannelPromise promise) {
        channel.unsafe().write(message, promise);
    }

    /** A measure of unsent data that changes whenever the peer reads some. */
    public static long unsent(Channel channel) {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        if (buffer == null || buffer.isEmpty()) {
            return 0;
        }
        int first = buffer.current() instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        return buffer.totalPendingWriteBytes() + first;
    }

    /** Reads from the socket without passing the channel's pipeline. Returns -1 at its end. */
    public static int readDirectly(AbstractNioChannel channel, ByteBuffer target) throws IOException {
        return ((ReadableByteChannel) channel.unsafe().ch()).read(target);
    }

    /** Whether the kernel still has a peer for the socket. The channel itself caches the address. */
    public static boolean hasPeer(UnixChannel channel) {
        return ((Socket) channel.fd()).remoteAddress() != null;
    }

    /** Sends a datagram to a Unix socket without an event loop. A native transport must be loaded. */
    public static boolean sendDatagram(SocketAddress address, byte[] message) throws IOException {
        Socket socket = Socket.newSocketDomainDgram();
        try {
            socket.connect(address);
            return socket.write(ByteBuffer.allocateDirect(message.length).put(message), 0, message.length) > 0;
        } finally {
            socket.close();
        }
    }

    /** The {@code errno} of a failed system call of a native transport, otherwise 0. */
    public static int errno(@Nullable Throwable failure) {
        return failure instanceof Errors.NativeIoException call ? -call.expectedErr() : 0;
    }

    /** Memory outside of the heap that counts towards {@link #usedDirectMemory}, and is freed without the collector. */
    public static final class DirectMemory {
        private final CleanableDirectBuffer memory;

        public DirectMemory(int bytes) {
            memory = PlatformDependent.allocateDirect(bytes);
        }

        public ByteBuffer buffer() {
            return memory.buffer();
        }

        public void free() {
            memory.clean();
        }
    }
}
