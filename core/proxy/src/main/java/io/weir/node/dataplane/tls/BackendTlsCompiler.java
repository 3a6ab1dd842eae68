package io.weir.node.dataplane.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.OpenSslSessionTicketKey;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.weir.config.model.Endpoint;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.config.model.Upstream.UpstreamTls;
import io.weir.node.dataplane.tls.TlsEngine.TlsProfiles;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.state.EndpointPlan.BackendTls;
import io.weir.policy.api.StagingException;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds upstream TLS contexts. Revisions with the same settings share a context and its sessions; unused contexts are
 * dropped. Thread-safe.
 */
public final class BackendTlsCompiler implements BackendTls.Compiler {
    private static final Logger LOG = LoggerFactory.getLogger(BackendTlsCompiler.class);

    private final TlsResources ports;
    private final Map<String, WeakReference<UpstreamTlsContext>> byUpstream = new HashMap<>();

    /** @param blocking reloads changed certificates */
    public BackendTlsCompiler(TlsResources ports, Executor blocking) {
        this.ports = ports;
        ports.certificates().onChange(name -> blocking.execute(this::refresh));
    }

    @Override
    public synchronized @Nullable BackendTls of(Upstream upstream, Endpoint endpoint) {
        if (upstream.tls().isEmpty()) {
            return null;
        }
        UpstreamTls settings = upstream.tls().get();
        UpstreamTlsContext context = context(upstream.name(), settings, upstream.protocol());

        return new EndpointTls(context::current, upstream.serverName(endpoint), sessionKey(endpoint));
    }

    /** Keeps the sessions of endpoints with the same name apart. A collision only costs a full handshake. */
    private static int sessionKey(Endpoint endpoint) {
        return 1 + Math.floorMod(endpoint.id().hashCode(), Integer.MAX_VALUE - 1);
    }

    private UpstreamTlsContext context(String upstream, UpstreamTls settings, UpstreamProtocol protocol) {
        WeakReference<UpstreamTlsContext> known = byUpstream.get(upstream);
        UpstreamTlsContext context = known == null ? null : known.get();
        if (context == null || !context.settings().equals(settings) || context.protocol() != protocol) {
            context = new UpstreamTlsContext(settings, protocol, ports);
        }
        try {
            context.refresh();
        } catch (IOException e) {
            throw new StagingException("upstream " + upstream + ": tls: " + e.getMessage());
        }
        byUpstream.put(upstream, new WeakReference<>(context));
        return context;
    }

    /** Reloads changed files and certificates. Blocks. Failures are logged and change nothing. Returns whether TLS is in use. */
    public synchronized boolean refresh() {
        for (Iterator<Map.Entry<String, WeakReference<UpstreamTlsContext>>> all =
                        byUpstream.entrySet().iterator();
                all.hasNext(); ) {
            Map.Entry<String, WeakReference<UpstreamTlsContext>> one = all.next();
            UpstreamTlsContext context = one.getValue().get();
            if (context == null) {
                all.remove();
            } else {
                refresh(one.getKey(), context);
            }
        }
        return !byUpstream.isEmpty();
    }

    private static void refresh(String upstream, UpstreamTlsContext context) {
        try {
            if (context.refresh()) {
                LOG.info("upstream {}: the TLS files were reloaded for new connections", upstream);
            }
        } catch (IOException e) {
            LOG.warn(
                    "upstream {}: the TLS files cannot be reloaded, the previous ones stay in use: {}",
                    upstream,
                    e.getMessage());
        }
    }

    /**
     * The client TLS context of one upstream. Rebuilt with an empty session cache when its trust or certificate changes, so
     * that old sessions are not resumed. Thread-safe.
     */
    private static final class UpstreamTlsContext {
        private final UpstreamTls settings;
        private final UpstreamProtocol protocol;
        private final TlsResources ports;

        private byte[] trustRead = new byte[0];
        private @Nullable CertificateMaterial shown;
        private volatile @Nullable SslContext context;

        /** Unusable until the first {@link #refresh}. */
        UpstreamTlsContext(UpstreamTls settings, UpstreamProtocol protocol, TlsResources ports) {
            this.settings = settings;
            this.protocol = protocol;
            this.ports = ports;
        }

        UpstreamTls settings() {
            return settings;
        }

        UpstreamProtocol protocol() {
            return protocol;
        }

        /** Null while the client certificate is unavailable. */
        @Nullable
        SslContext current() {
            return context;
        }

        /**
         * Rebuilds the context if its inputs changed. Blocks. A failure changes nothing.
         *
         * @return whether the context changed
         * @throws IOException if a file is unusable
         */
        @SuppressWarnings("ReferenceEquality") // a certificate that was replaced is another object
        synchronized boolean refresh() throws IOException {
            byte[] trust = settings.trust().isPresent()
                    ? ports.secrets().read(settings.trust().get())
                    : new byte[0];
            CertificateMaterial own =
                    settings.certificate().map(ports.certificates()::current).orElse(null);
            if (context != null && Arrays.equals(trust, trustRead) && own == shown) {
                return false;
            }
            boolean waits = settings.certificate().isPresent() && own == null;
            SslContext next = waits ? null : build(trust, Optional.ofNullable(own));
            boolean changed = context != next;
            trustRead = trust;
            shown = own;
            context = next;
            return changed;
        }

        private SslContext build(byte[] trust, Optional<CertificateMaterial> own) throws IOException {
            SslContextBuilder builder = SslContextBuilder.forClient()
                    // Contexts are few and engines long-lived, so the garbage collector frees them.
                    .sslProvider(ports.engine() == TlsEngine.BORINGSSL ? SslProvider.OPENSSL : SslProvider.JDK)
                    .protocols(TlsProfiles.protocols(settings.profile()))
                    .ciphers(TlsProfiles.suites(settings.profile()), SupportedCipherSuiteFilter.INSTANCE)
                    .applicationProtocolConfig(alpn(protocol))
                    .endpointIdentificationAlgorithm(
                            settings.verify() && settings.names().isEmpty() ? "HTTPS" : null);
            if (!settings.verify()) {
                builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
            } else if (settings.names().isPresent()) {
                builder.trustManager(BackendNamesTrust.of(
                        settings.names().get(), settings.trust().isPresent() ? anchors(trust) : List.of()));
            } else if (settings.trust().isPresent()) {
                builder.trustManager(anchors(trust));
            }
            own.ifPresent(material -> builder.keyManager(material.key(), material.chain()));
            try {
                SslContext built = builder.build();
                if (built.sessionContext() instanceof OpenSslSessionContext sessions) {
                    // Enables TLS 1.2 session tickets; by default the library uses tickets only with TLS 1.3.
                    sessions.setTicketKeys(new OpenSslSessionTicketKey[0]);
                }
                return built;
            } catch (SSLException e) {
                throw new IOException("cannot be used: " + e.getMessage(), e);
            }
        }

        /** An endpoint without ALPN support is accepted and uses HTTP/1.1. */
        private static ApplicationProtocolConfig alpn(UpstreamProtocol protocol) {
            return new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    switch (protocol) {
                        case HTTP_1_1 -> List.of(ApplicationProtocolNames.HTTP_1_1);
                        case H2 -> List.of(ApplicationProtocolNames.HTTP_2);
                        case AUTO -> List.of(ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1);
                    });
        }

        private List<java.security.cert.X509Certificate> anchors(byte[] trust) throws IOException {
            try {
                return ClientTrust.parseAnchors(trust);
            } catch (IOException e) {
                throw new IOException(
                        settings.trust().map(Object::toString).orElse("trust") + ": " + e.getMessage(), e);
            }
        }
    }
}
