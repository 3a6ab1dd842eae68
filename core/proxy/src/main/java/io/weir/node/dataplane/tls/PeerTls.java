package io.weir.node.dataplane.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.weir.node.state.EndpointPlan.BackendTls;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS 1.3 between data planes, using the cluster credentials. Both ends verify the peer during the handshake.
 * Thread-safe.
 */
public final class PeerTls {
    private static final String[] PROTOCOLS = {"TLSv1.3"};

    private final Supplier<SSLContext> credential;
    private final Predicate<SSLSession> accepts;
    private volatile @Nullable Held held;

    private record Held(SSLContext of, SslContext client, SslContext server) {}

    /**
     * @param credential called per connection; returns a new instance when the certificate or trust changes
     * @param accepts checks each client after its handshake, also one that has resumed a session
     */
    public PeerTls(Supplier<SSLContext> credential, Predicate<SSLSession> accepts) {
        this.accepts = accepts;
        this.credential = credential;
    }

    /** Client TLS for connecting to another node. */
    public BackendTls to(String host) {
        return new EndpointTls(() -> current().client, host, 0);
    }

    /** The current context for connections to other nodes. */
    public SslContext client() {
        return current().client;
    }

    /** The current context for connections from other nodes. */
    public SslContext server() {
        return current().server;
    }

    @SuppressWarnings("ReferenceEquality") // a new instance means a new credential
    private Held current() {
        Held known = held;
        SSLContext now = credential.get();
        if (known == null || known.of != now) {
            known = new Held(now, context(now, true), checking(context(now, false)));
            held = known;
        }
        return known;
    }

    private SslContext checking(SslContext server) {
        return new DelegatingSslContext(server) {
            @Override
            protected void initEngine(SSLEngine engine) {}

            @Override
            protected void initHandler(SslHandler handler) {
                Future<Channel> handshake = handler.handshakeFuture();
                handshake.addListener(done -> {
                    if (done.isSuccess() && !accepts.test(handler.engine().getSession())) {
                        handshake.getNow().close();
                    }
                });
            }
        };
    }

    private static SslContext context(SSLContext of, boolean client) {
        return new JdkSslContext(
                of,
                client,
                null,
                (_, usual, _) -> usual.toArray(new String[0]),
                ApplicationProtocolConfig.DISABLED,
                ClientAuth.REQUIRE,
                PROTOCOLS,
                false);
    }
}
