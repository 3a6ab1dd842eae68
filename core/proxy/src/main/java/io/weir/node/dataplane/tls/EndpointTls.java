package io.weir.node.dataplane.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.weir.node.dataplane.tls.TlsConnection.HandshakeInfo;
import io.weir.node.state.EndpointPlan.BackendTls;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** TLS to one endpoint: its upstream's context and the expected server name. Thread-safe. */
public final class EndpointTls implements BackendTls {
    private final Supplier<@Nullable SslContext> upstream;
    private final String name;
    private final int sessions;

    /** @param sessions the endpoint's key in the session cache */
    EndpointTls(Supplier<@Nullable SslContext> upstream, String name, int sessions) {
        this.upstream = upstream;
        this.name = name;
        this.sessions = sessions;
    }

    /**
     * The context for new connections, or null while a certificate is missing. When the instance changes, existing
     * connections must not be reused.
     */
    public @Nullable SslContext current() {
        return upstream.get();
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
        if (!NetUtil.isValidIpV4Address(name) && !NetUtil.isValidIpV6Address(name)) {
            // Set SNI explicitly, because the library omits names without a dot.
            SSLParameters parameters = handler.engine().getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(name)));
            handler.engine().setSSLParameters(parameters);
        }
        return handler;
    }
}
