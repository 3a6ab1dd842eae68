package io.weir.node.dataplane.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCertificateCompressionConfig;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslCredential;
import io.netty.handler.ssl.OpenSslCredentialBuilder;
import io.netty.handler.ssl.OpenSslServerSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.weir.config.model.Listener.ListenerTls;
import io.weir.config.model.TlsProfile;
import io.weir.node.dataplane.tls.TlsEngine.TlsProfiles;
import io.weir.node.internals.netty.BoringSslInternals;
import io.weir.node.state.Certificates.CertificateMaterial;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Builds a listener's TLS contexts. All its certificates share versions, cipher suites and other settings. */
final class ServerContextFactory {
    static final String[] GROUPS = {"X25519MLKEM768", "X25519", "P-256", "P-384"};
    /** Netty passes the key through an in-memory key store. The default type runs 10,000 key derivation rounds. */
    private static final String QUICK_STORE = "JKS";

    private static final TrustManager REJECT_ALL = new RejectAllTrustManager();

    private final TlsEngine engine;
    private final TlsProfile profile;
    private final List<String> protocols;
    private final byte[] sessions;
    private final ClientAuth clientAuth;
    private final @Nullable ClientTrust trust;

    /** @param sessions the session id context, at most 32 bytes; sessions resume on all contexts and nodes that share it */
    ServerContextFactory(TlsEngine engine, ListenerTls terms, byte[] sessions, @Nullable ClientTrust trust) {
        this.engine = engine;
        this.profile = terms.profile();
        this.protocols = terms.tcpProtocols();
        this.sessions = sessions;
        this.trust = trust;
        this.clientAuth = clientAuth(terms);
    }

    static ClientAuth clientAuth(ListenerTls terms) {
        return terms.client()
                .map(client -> client.mode() == ListenerTls.Mode.REQUIRED ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL)
                .orElse(ClientAuth.NONE);
    }

    private ServerContextFactory(TlsEngine engine, String protocol) {
        this.engine = engine;
        this.profile = TlsProfile.INTERMEDIATE;
        this.protocols = List.of(protocol);
        this.sessions = new byte[0];
        this.trust = null;
        this.clientAuth = ClientAuth.NONE;
    }

    /** For ACME challenge certificates, which use their own ALPN protocol (RFC 8737). */
    static ServerContextFactory challenges(TlsEngine engine, String protocol) {
        return new ServerContextFactory(engine, protocol);
    }

    /** Takes about a millisecond; never call on an event loop. */
    ServerCertificate make(CertificateMaterial material) throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forServer(material.key(), material.chain())
                .keyStoreType(QUICK_STORE)
                .sslProvider(engine.provider())
                .protocols(TlsProfiles.protocols(profile))
                .ciphers(TlsProfiles.suites(profile), SupportedCipherSuiteFilter.INSTANCE)
                .trustManager(trust == null ? REJECT_ALL : trust)
                .clientAuth(clientAuth)
                .applicationProtocolConfig(alpn());
        SslContext context = engine == TlsEngine.BORINGSSL ? buildNative(builder, material) : builder.build();
        if (context.sessionContext() instanceof OpenSslServerSessionContext own) {
            own.setSessionIdContext(sessions);
            own.setSessionCacheEnabled(false); // tickets only, no per-client state
            if (sessions.length > 0) {
                own.setTicketKeys(new io.netty.handler.ssl.OpenSslSessionTicketKey[0]);
            }
        }
        return new ServerCertificate(material, context, trust);
    }

    private static SslContext buildNative(SslContextBuilder builder, CertificateMaterial material) throws SSLException {
        builder.option(OpenSslContextOption.GROUPS, GROUPS);
        // Tasks would run on the loop anyway, and each makes the engine leave and reenter the handshake.
        builder.option(OpenSslContextOption.USE_TASKS, false);
        // Netty would compress the certificates again in each full handshake.
        builder.option(
                OpenSslContextOption.CERTIFICATE_COMPRESSION_ALGORITHMS,
                OpenSslCertificateCompressionConfig.newBuilder().build());
        boolean staples = material.ocsp().length > 0 && OpenSsl.isOcspSupported();
        builder.enableOcsp(staples);
        if (!BoringSslInternals.isTunable()) {
            return builder.build();
        }
        SslContext context = staples ? builder.build() : buildWithCredential(builder, material);
        // Each handshake, also a resumed one, issues a ticket for the next.
        BoringSslInternals.setTickets(context, 1);
        return context;
    }

    /** Netty's callback would set certificate and key in each handshake. A credential is set once, but cannot staple. */
    private static SslContext buildWithCredential(SslContextBuilder builder, CertificateMaterial material)
            throws SSLException {
        OpenSslCredential credential;
        try {
            credential = OpenSslCredentialBuilder.forX509(
                            material.key(), material.chain().toArray(X509Certificate[]::new))
                    .build();
        } catch (IllegalStateException e) {
            throw new SSLException(e);
        }
        try {
            SslContext context = builder.addCredential(credential).build();
            BoringSslInternals.removeCertificateCallback(context);
            return context;
        } finally {
            credential.release();
        }
    }

    /** A client with no protocol in common is rejected before it reaches the engine. */
    private ApplicationProtocolConfig alpn() {
        if (protocols.isEmpty()) {
            return ApplicationProtocolConfig.DISABLED;
        }
        return new ApplicationProtocolConfig(
                Protocol.ALPN, SelectorFailureBehavior.NO_ADVERTISE, SelectedListenerFailureBehavior.ACCEPT, protocols);
    }
}
