package io.weir.node.internals.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http3.QpackException;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.weir.node.internals.Library;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.WrongMethodTypeException;
import java.util.Optional;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLEngine;
import org.slf4j.LoggerFactory;

/** What Netty 4.2 can do with QUIC and QPACK but has no public method for. Use it only if there is no {@link #problem}. */
public final class QuicInternals {
    private static final String QUIC = "io.netty.handler.codec.quic.";
    private static final String HTTP3 = "io.netty.handler.codec.http3.";

    /** QUICHE_ERR_DONE, the only negative capacity that is no error. */
    private static final long DONE = -1;

    /** {@code :method: GET}, from the static table (RFC 9204, appendix A). */
    private static final byte[] VALID_SECTION = {0, 0, (byte) 0xd1};

    private static final Optional<String> PROBLEM = Library.NETTY.problem(QuicInternals::tryDecoder);

    private QuicInternals() {}

    /** Why HTTP/3 cannot be served with this version of Netty. */
    public static Optional<String> problem() {
        return PROBLEM;
    }

    /** Resolves all handles. A decoder that fails on valid input would make each request look like the client's mistake. */
    private static void tryDecoder() throws NoSuchMethodException {
        if (!decode(newQpackDecoder(), Unpooled.wrappedBuffer(VALID_SECTION), (_, _) -> {})) {
            throw new NoSuchMethodException("a QpackDecoder that works without a connection");
        }
    }

    /** Constants, so that the compiler inlines their calls. Types that are not public are erased. */
    private static final class Handles {
        static final MethodHandle HOLD;
        static final MethodHandle SEND;
        static final MethodHandle CAPACITY;
        static final MethodHandle FORGET;
        static final MethodHandle REUSED;
        static final MethodHandle CONFIG;
        static final MethodHandle ADDRESS;
        static final MethodHandle SET_STREAMS;
        static final MethodHandle SET_FIN_SENT;
        static final MethodHandle NEW_DECODER;
        static final MethodHandle DECODE;

        static {
            try {
                Lookup lookup = MethodHandles.lookup();
                Class<?> connection = type(QUIC + "QuicheQuicChannel");
                Class<?> config = type(QUIC + "QuicheConfig");
                Class<?> decoder = type(HTTP3 + "QpackDecoder");
                HOLD = method(connection, boolean.class, "markInFireChannelReadCompleteQueue");
                SEND = method(connection, void.class, "recvComplete");
                CAPACITY = method(connection, long.class, "streamCapacity", long.class);
                FORGET = method(connection, void.class, "streamClosed", long.class);
                REUSED = method(type(QUIC + "QuicheQuicSslEngine"), boolean.class, "isSessionReused");
                CONFIG =
                        erased(lookup.unreflectGetter(Library.field(type(QUIC + "QuicheQuicCodec"), config, "config")));
                ADDRESS = method(config, long.class, "nativeAddress");
                SET_STREAMS = method(
                        type(QUIC + "Quiche"),
                        void.class,
                        "quiche_config_set_initial_max_streams_bidi",
                        long.class,
                        long.class);
                SET_FIN_SENT = erased(lookup.unreflectSetter(
                        Library.field(type(QUIC + "QuicheQuicStreamChannel"), boolean.class, "finSent")));
                NEW_DECODER = erased(lookup.unreflectConstructor(Library.constructor(decoder, long.class, int.class)));
                DECODE = method(
                        decoder,
                        boolean.class,
                        "decode",
                        type(HTTP3 + "QpackAttributes"),
                        long.class,
                        ByteBuf.class,
                        int.class,
                        BiConsumer.class,
                        Runnable.class);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(e.getMessage(), e);
            }
        }

        private static Class<?> type(String name) throws ClassNotFoundException {
            return Class.forName(name, false, QuicChannel.class.getClassLoader());
        }

        private static MethodHandle method(Class<?> owner, Class<?> result, String name, Class<?>... parameters)
                throws ReflectiveOperationException {
            return erased(MethodHandles.lookup().unreflect(Library.method(owner, result, name, parameters)));
        }

        private static MethodHandle erased(MethodHandle handle) {
            return handle.asType(handle.type().erase());
        }
    }

    /**
     * Runs writes to several streams, and then sends them together. Outside of a read, Netty would send a packet for each
     * write.
     */
    public static void sendTogether(QuicChannel connection, Runnable writes) {
        try {
            boolean held = (boolean) Handles.HOLD.invokeExact((Object) connection);
            try {
                writes.run();
            } finally {
                if (held) {
                    Handles.SEND.invokeExact((Object) connection);
                }
            }
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Sends what the library holds back. If Netty finds its timer overdue while it sends, it marks packets as lost and does not
     * repeat them. With no other packet on its way, nothing would make it send again.
     */
    public static void sendOverdue(QuicChannel connection) {
        if (connection.isOpen()) {
            sendTogether(connection, () -> {});
        }
    }

    /** Whether the client has sent STOP_SENDING, or has acknowledged the whole stream. The connection must be open. */
    public static boolean isOver(QuicChannel connection, long stream) {
        try {
            return (long) Handles.CAPACITY.invokeExact((Object) connection, stream) < DONE;
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Closes a stream that was reset or is no longer read. Netty would send a FIN, which could make a part of a response look
     * complete, and would keep the stream until the client sends one.
     */
    public static void discard(QuicStreamChannel stream) {
        try {
            Handles.SET_FIN_SENT.invokeExact((Object) stream, true);
            stream.close();
            Handles.FORGET.invokeExact((Object) stream.parent(), stream.streamId());
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** One without a dynamic table. */
    public static Object newQpackDecoder() {
        try {
            return (Object) Handles.NEW_DECODER.invokeExact(0L, 0);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Returns false if the section is not valid QPACK. Netty has no one exception for input that ends too early. */
    public static boolean decode(Object decoder, ByteBuf section, BiConsumer<CharSequence, CharSequence> sink) {
        try {
            return (boolean) Handles.DECODE.invokeExact(
                    decoder, (Object) null, 0L, (Object) section, section.readableBytes(), (Object) sink, (Object)
                            null);
        } catch (WrongMethodTypeException | ClassCastException e) {
            throw e; // a mistake in the call, which no input can cause
        } catch (QpackException | RuntimeException | AssertionError _) {
            return false;
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    public static boolean isResumed(SSLEngine engine) {
        try {
            return (boolean) Handles.REUSED.invokeExact((Object) engine);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /** Sets the limit on concurrent requests for the next connections of a codec. */
    public static void setMaxStreams(ChannelHandler codec, long streams) {
        try {
            Handles.SET_STREAMS.invokeExact(
                    (long) Handles.ADDRESS.invokeExact((Object) Handles.CONFIG.invokeExact((Object) codec)), streams);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Replaces the session id context, which Netty derives from a random seed of the process. With that one, a ticket would resume only
     * on the node that issued it. Logs a warning if Netty lacks a member.
     */
    public static void setSessionIdContext(QuicSslContext context, byte[] id) {
        Library.Lookup set = () -> {
            Class<?> handle = Handles.type(QUIC + "QuicheQuicSslContext$NativeSslContext");
            Object address = Library.method(handle, long.class, "address")
                    .invoke(Library.field(context.getClass(), handle, "nativeSslContext")
                            .get(context));
            Library.method(
                            Handles.type(QUIC + "BoringSSL"),
                            boolean.class,
                            "SSLContext_setSessionIdContext",
                            long.class,
                            byte[].class)
                    .invoke(null, address, id);
        };
        Library.NETTY
                .problem(set)
                .ifPresent(problem -> LoggerFactory.getLogger(QuicInternals.class)
                        .warn("Sessions of HTTP/3 may resume only on the node that began them: {}", problem));
    }

    private static RuntimeException unchecked(Throwable e) {
        if (e instanceof Error error) {
            throw error;
        }
        return e instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
    }
}
