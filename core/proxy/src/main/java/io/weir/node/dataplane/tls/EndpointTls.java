package io.weir.node.dataplane.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.weir.node.dataplane.tls.TlsConnection.HandshakeInfo;
import io.weir.node.state.EndpointPlan.BackendTls;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** TLS to one endpoint: its upstream's context and the expected server name. Thread-safe. */
public final class EndpointTls implements BackendTls {
    private final Contexts upstream;
    private final String name;
    private final int sessions;

    /** Those of an upstream. */
    interface Contexts {
        @Nullable
        SslContext current();

        /** One that offers only HTTP/1.1. */
        default @Nullable SslContext forHttp1() {
            return current();
        }

        /** Called on a loop after each handshake. */
        default void onHandshake(SSLSession session) {}
    }

    /** @param sessions the endpoint's key in the session cache */
    EndpointTls(Contexts upstream, String name, int sessions) {
        this.upstream = upstream;
        this.name = name;
        this.sessions = sessions;
    }

    /**
     * The context for new connections, or null while a certificate is missing. When the instance changes, existing
     * connections must not be reused.
     */
    public @Nullable SslContext current() {
        return upstream.current();
    }

    /** As {@link #current}, for a request that an endpoint with {@code protocol: auto} cannot take over HTTP/2. */
    public @Nullable SslContext forHttp1() {
        return upstream.forHttp1();
    }

    private static boolean isAddress(String name) {
        return NetUtil.isValidIpV4Address(name) || NetUtil.isValidIpV6Address(name);
    }

    /** Whether DNS allows the name, but the JDK neither sends nor verifies it, as those of Compose that have an underscore. */
    static boolean isIrregular(String name) {
        try {
            return !isAddress(name) && new SNIHostName(name).getAsciiName().isEmpty();
        } catch (IllegalArgumentException _) {
            return true;
        }
    }

    /** @param begunMillis the connection's wall-clock start time */
    public static boolean isResumed(SslHandler handler, long begunMillis) {
        return new HandshakeInfo(handler.engine()).isResumed(begunMillis);
    }

    /** Whether ALPN selected HTTP/2. No selection means HTTP/1.1. */
    public static boolean isHttp2(SslHandler handler) {
        return ApplicationProtocolNames.HTTP_2.equals(handler.applicationProtocol());
    }

    /** Creates a handler for one connection. The handshake starts on connect and has no timeout. */
    public SslHandler handler(SslContext context, ByteBufAllocator allocator) {
        // The library finds sessions by name and port; the port is not used for anything else.
        SslHandler handler = context.newHandler(allocator, name, sessions);
        handler.setHandshakeTimeoutMillis(0);
        handler.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                upstream.onHandshake(handler.engine().getSession());
            }
        });
        if (!isAddress(name) && !isIrregular(name)) {
            // Set SNI explicitly, because the library omits names without a dot.
            SSLParameters parameters = handler.engine().getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(name)));
            handler.engine().setSSLParameters(parameters);
        }
        return handler;
    }
}
