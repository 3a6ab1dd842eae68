package io.weir.node.dataplane.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.quic.BoringSSLContextOption;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.netty.handler.codec.quic.SslSessionTicketKey;
import io.netty.handler.ssl.OpenSslSessionTicketKey;
import io.weir.config.model.Listener;
import io.weir.node.dataplane.decide.ClientHello;
import io.weir.node.internals.netty.QuicInternals;
import io.weir.protocol.hash.Sha256;
import java.net.Socket;
import java.security.MessageDigest;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context of a listener for QUIC (RFC 9001), whose library has its own copy of BoringSSL. Each handshake takes its
 * certificate from the listener's current table, so only a change of the trusted CAs needs a new context. Thread-safe.
 */
public final class QuicTlsContext {
    private static final Logger LOG = LoggerFactory.getLogger(QuicTlsContext.class);
    private static final String CERTIFICATE = "weir.certificate";

    /** The library does not report the client's signature schemes. Browsers support these, and not Ed25519. */
    private static final Set<ClientHello.KeyType> USUAL_KEYS =
            Set.of(ClientHello.KeyType.ECDSA_P256, ClientHello.KeyType.ECDSA_P384, ClientHello.KeyType.RSA);

    private final QuicSslContext context;
    private final byte[] sessions;

    /** @param sessions the session id context of the listener */
    QuicTlsContext(
            Listener.ListenerTls terms, @Nullable ClientTrust trust, byte[] sessions, OpenSslSessionTicketKey[] keys) {
        this.sessions = sessions;
        this.context = QuicSslContextBuilder.forServer(new ChosenCertificate(), null)
                .applicationProtocols(Listener.ListenerTls.HTTP3)
                .earlyData(false) // requests in early data can be replayed (RFC 9001 §9.2)
                .option(BoringSSLContextOption.GROUPS, ServerContextFactory.GROUPS)
                .trustManager(trust == null ? new RejectAllTrustManager() : trust)
                .clientAuth(ServerContextFactory.clientAuth(terms))
                .sni(this::forAnyName) // without a mapping the server name is not reported
                .build();
        QuicInternals.setSessionIdContext(context, sessions);
        setTicketKeys(keys);
    }

    private QuicSslContext forAnyName(@Nullable String name) {
        return context;
    }

    /** Loads the native library and resolves Netty's internals. Logs a warning if either fails. */
    static boolean isAvailable(String listener) {
        if (!Quic.isAvailable()) {
            LOG.warn(
                    "listener {}: HTTP/3 is off on this node, because the QUIC library cannot be loaded on {} {}: {}. The other protocols are served",
                    listener,
                    System.getProperty("os.name"),
                    System.getProperty("os.arch"),
                    String.valueOf(Quic.unavailabilityCause()));
            return false;
        }
        QuicInternals.problem()
                .ifPresent(problem -> LOG.warn(
                        "listener {}: HTTP/3 is off on this node, because {}. The other protocols are served",
                        listener,
                        problem));
        return QuicInternals.problem().isEmpty();
    }

    public QuicSslEngine newEngine(ByteBufAllocator allocator) {
        return context.newEngine(allocator);
    }

    /** Selects the certificate that the engine presents; null if the client must be rejected. */
    static @Nullable ServerCertificate choose(ListenerTlsContext front, SSLEngine engine, String serverName) {
        ServerCertificate chosen = front.choose(new ClientHello(serverName, Set.of(), USUAL_KEYS));
        if (chosen != null) {
            engine.getSession().putValue(CERTIFICATE, chosen);
        }
        return chosen;
    }

    /**
     * A ticket must not be valid on a listener that requires other client certificates. Keys that are derived from the session id
     * context ensure that, also where the library's own context cannot be set.
     */
    void setTicketKeys(OpenSslSessionTicketKey[] keys) {
        context.sessionContext()
                .setTicketKeys(Arrays.stream(keys).map(this::derive).toArray(SslSessionTicketKey[]::new));
    }

    private SslSessionTicketKey derive(OpenSslSessionTicketKey key) {
        MessageDigest digest = Sha256.digest();
        digest.update(key.hmacKey());
        digest.update(key.aesKey());
        byte[] both = digest.digest(sessions);
        int half = SslSessionTicketKey.HMAC_KEY_SIZE;
        return new SslSessionTicketKey(
                key.name(), Arrays.copyOf(both, half), Arrays.copyOfRange(both, half, both.length));
    }

    /** Presents what {@link #choose} has selected. The library asks for alias, chain and key in one step on one thread. */
    private static final class ChosenCertificate extends X509ExtendedKeyManager {
        private static final ThreadLocal<ServerCertificate> CURRENT = new ThreadLocal<>();

        @Override
        public @Nullable String chooseEngineServerAlias(String type, Principal @Nullable [] issuers, SSLEngine engine) {
            if (engine.getSession().getValue(CERTIFICATE) instanceof ServerCertificate chosen) {
                CURRENT.set(chosen);
                return CERTIFICATE;
            }
            return null;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return CURRENT.get().material().chain().toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            PrivateKey key = CURRENT.get().material().key();
            CURRENT.remove();
            return key;
        }

        @Override
        public String @Nullable [] getServerAliases(String type, Principal[] issuers) {
            return null;
        }

        @Override
        public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public String @Nullable [] getClientAliases(String type, Principal[] issuers) {
            return null;
        }

        @Override
        public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return null;
        }
    }
}
