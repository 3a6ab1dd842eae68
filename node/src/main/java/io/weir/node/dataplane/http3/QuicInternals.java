package io.weir.node.dataplane.http3;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http3.QpackException;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLEngine;

/**
 * What Netty 4.2 can do with QUIC and QPACK but has no public method for. All lookups happen when a socket opens, so
 * every test of HTTP/3 fails if a new version renames a member.
 */
final class QuicInternals {
    private static final String QUIC = "io.netty.handler.codec.quic.";
    private static final String HTTP3 = "io.netty.handler.codec.http3.";

    /** QUICHE_ERR_DONE, the only negative capacity that is no error. */
    private static final long DONE = -1;

    private static final MethodHandle HOLD = method(QUIC + "QuicheQuicChannel", "markInFireChannelReadCompleteQueue");
    private static final MethodHandle SEND = method(QUIC + "QuicheQuicChannel", "recvComplete");
    private static final MethodHandle CAPACITY = method(QUIC + "QuicheQuicChannel", "streamCapacity");
    private static final MethodHandle FORGET = method(QUIC + "QuicheQuicChannel", "streamClosed");
    private static final MethodHandle REUSED = method(QUIC + "QuicheQuicSslEngine", "isSessionReused");
    private static final MethodHandle ADDRESS = method(QUIC + "QuicheConfig", "nativeAddress");
    private static final MethodHandle SET_STREAMS =
            method(QUIC + "Quiche", "quiche_config_set_initial_max_streams_bidi");
    private static final MethodHandle DECODE = method(HTTP3 + "QpackDecoder", "decode");
    private static final VarHandle CONFIG = field(QUIC + "QuicheQuicCodec", "config");
    private static final VarHandle FIN_SENT = field(QUIC + "QuicheQuicStreamChannel", "finSent");

    private QuicInternals() {}

    private static MethodHandle method(String owner, String name) {
        try {
            Method method = Arrays.stream(Class.forName(owner).getDeclaredMethods())
                    .filter(one -> one.getName().equals(name))
                    .findFirst()
                    .orElseThrow(NoSuchMethodException::new);
            method.setAccessible(true);
            MethodHandle handle = MethodHandles.lookup().unreflect(method);
            return handle.asType(handle.type().erase());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Netty has no " + owner + "." + name, e);
        }
    }

    private static VarHandle field(String owner, String name) {
        try {
            Class<?> type = Class.forName(owner);
            return MethodHandles.privateLookupIn(type, MethodHandles.lookup())
                    .unreflectVarHandle(type.getDeclaredField(name));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Netty has no " + owner + "." + name, e);
        }
    }

    /**
     * Runs writes to several streams, and then sends them together. Outside of a read, Netty would send a packet for each
     * write.
     */
    static void sendTogether(QuicChannel connection, Runnable writes) {
        try {
            boolean held = (boolean) HOLD.invokeExact((Object) connection);
            try {
                writes.run();
            } finally {
                if (held) {
                    SEND.invokeExact((Object) connection);
                }
            }
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Whether the client has sent STOP_SENDING, or has acknowledged the whole stream. The connection must be open. */
    static boolean isOver(QuicChannel connection, long stream) {
        try {
            return (long) CAPACITY.invokeExact((Object) connection, stream) < DONE;
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Closes a stream that was reset or is no longer read. Netty would send a FIN, which could make a part of a response look
     * complete, and would keep the stream until the client sends one.
     */
    static void discard(QuicStreamChannel stream) {
        FIN_SENT.set(stream, true);
        stream.close();
        try {
            FORGET.invokeExact((Object) stream.parent(), stream.streamId());
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** One without a dynamic table. */
    static Object newQpackDecoder() {
        try {
            var constructor = Class.forName(HTTP3 + "QpackDecoder").getDeclaredConstructor(long.class, int.class);
            constructor.setAccessible(true);
            return constructor.newInstance(0L, 0);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Netty has another QpackDecoder", e);
        }
    }

    /** Returns false if the section is not valid QPACK. Netty has no one exception for input that ends too early. */
    static boolean decode(Object decoder, ByteBuf section, BiConsumer<CharSequence, CharSequence> sink) {
        try {
            return (boolean) DECODE.invokeExact(
                    decoder, (Object) null, 0L, (Object) section, section.readableBytes(), (Object) sink, (Object)
                            null);
        } catch (QpackException | RuntimeException | AssertionError e) {
            return false;
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    static boolean isResumed(SSLEngine engine) {
        try {
            return (boolean) REUSED.invokeExact((Object) engine);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Sets the limit on concurrent requests for the next connections of a codec. */
    static void setMaxStreams(ChannelHandler codec, long streams) {
        try {
            SET_STREAMS.invokeExact((long) ADDRESS.invokeExact((Object) CONFIG.get(codec)), streams);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    private static RuntimeException unchecked(Throwable e) {
        if (e instanceof Error error) {
            throw error;
        }
        return e instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
    }
}
