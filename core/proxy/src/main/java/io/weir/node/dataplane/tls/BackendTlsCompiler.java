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
import io.weir.node.state.TlsContexts;
import io.weir.node.state.TrustAnchors;
import io.weir.policy.api.StagingException;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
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
    private final Map<Key, WeakReference<UpstreamTlsContext>> byUpstream = new ConcurrentHashMap<>();

    /** @param irregular for the endpoints whose names {@link EndpointTls#isIrregular are irregular} */
    private record Key(String upstream, boolean irregular) {}

    /** @param blocking reloads changed certificates */
    public BackendTlsCompiler(TlsResources ports, Executor blocking) {
        this.ports = ports;
        ports.certificates().onChange(_ -> blocking.execute(this::refresh));
    }

    @Override
    public synchronized @Nullable BackendTls of(Upstream upstream, Endpoint endpoint) {
        if (upstream.tls().isEmpty()) {
            return null;
        }
        UpstreamTls settings = upstream.tls().get();
        String name = upstream.serverName(endpoint);
        Key key = new Key(upstream.name(), EndpointTls.isIrregular(name));
        return new EndpointTls(context(key, settings, upstream.protocol()), name, sessionKey(endpoint));
    }

    /** Keeps the sessions of endpoints with the same name apart. A collision only costs a full handshake. */
    private static int sessionKey(Endpoint endpoint) {
        return 1 + Math.floorMod(endpoint.id().hashCode(), Integer.MAX_VALUE - 1);
    }

    /** Files that have become unusable do not reject a change that leaves the settings alone. */
    private UpstreamTlsContext context(Key key, UpstreamTls settings, UpstreamProtocol protocol) {
        WeakReference<UpstreamTlsContext> known = byUpstream.get(key);
        UpstreamTlsContext context = known == null ? null : known.get();
        if (context != null && context.settings().equals(settings) && context.protocol() == protocol) {
            refresh(key.upstream, context);
            return context;
        }
        context = new UpstreamTlsContext(settings, protocol, key.irregular, ports);
        try {
            context.refresh();
        } catch (IOException e) {
            throw new StagingException("upstream " + key.upstream + ": tls: " + e.getMessage());
        }
        byUpstream.put(key, new WeakReference<>(context));
        return context;
    }

    /**
     * For {@code weir status}. Does not block.
     *
     * @param live the upstreams in use; the contexts of others remain until they are collected
     */
    public List<String> problems(Collection<Upstream> live) {
        Set<String> secured = live.stream()
                .flatMap(upstream -> Stream.of(upstream, upstream.forProbes()))
                .filter(upstream -> upstream.tls().isPresent())
                .map(Upstream::name)
                .collect(Collectors.toSet());
        List<String> problems = new ArrayList<>();
        byUpstream.forEach((key, known) -> {
            UpstreamTlsContext context = secured.contains(key.upstream) ? known.get() : null;
            String problem = context == null ? null : context.problem;
            if (problem != null) {
                problems.add("upstream " + key.upstream
                        + ": the TLS files cannot be used, and their previous contents stay in use: " + problem);
            }
            if (context != null) {
                context.anchors.problems().forEach(one -> problems.add("upstream " + key.upstream + ": " + one));
            }
        });
        return problems.stream().distinct().sorted().toList();
    }

    /** Reloads changed files and certificates. Blocks. Failures are logged and change nothing. Returns whether TLS is in use. */
    public synchronized boolean refresh() {
        for (Iterator<Map.Entry<Key, WeakReference<UpstreamTlsContext>>> all =
                        byUpstream.entrySet().iterator();
                all.hasNext(); ) {
            Map.Entry<Key, WeakReference<UpstreamTlsContext>> one = all.next();
            UpstreamTlsContext context = one.getValue().get();
            if (context == null) {
                all.remove();
            } else {
                refresh(one.getKey().upstream, context);
            }
        }
        return !byUpstream.isEmpty();
    }

    private static void refresh(String upstream, UpstreamTlsContext context) {
        try {
            if (context.refresh()) {
                LOG.info(
                        "upstream {}: its TLS files have changed or a certificate has expired, so its connections are replaced",
                        upstream);
            }
            context.problem = null;
        } catch (IOException e) {
            if (!Objects.equals(context.problem, e.getMessage())) {
                LOG.warn(
                        "upstream {}: the TLS files cannot be reloaded, the previous ones stay in use: {}",
                        upstream,
                        e.getMessage());
            }
            context.problem = e.getMessage();
            context.dropExpired();
        }
    }

    /**
     * The client TLS context of one upstream. Rebuilt with an empty session cache when its trust or certificate changes, or
     * when a certificate expires that it trusts or has accepted. So neither pooled connections nor sessions outlive what admitted them. Thread-safe.
     */
    private static final class UpstreamTlsContext implements EndpointTls.Contexts {
        private final UpstreamTls settings;
        private final UpstreamProtocol protocol;
        private final TlsResources ports;

        private byte[] trustRead = new byte[0];
        private volatile TrustAnchors anchors = TrustAnchors.NONE;
        private @Nullable CertificateMaterial shown;
        private volatile @Nullable SslContext context;
        private volatile @Nullable SslContext http1;
        private final boolean irregular;
        /** When the first certificate expires that the current context has accepted, in Unix milliseconds. */
        private final AtomicLong firstExpiry = new AtomicLong(Long.MAX_VALUE);
        /** Why the files cannot be read again; null if they can. */
        volatile @Nullable String problem;

        /** Unusable until the first {@link #refresh}. */
        UpstreamTlsContext(UpstreamTls settings, UpstreamProtocol protocol, boolean irregular, TlsResources ports) {
            this.irregular = irregular;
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
        @Override
        public @Nullable SslContext current() {
            return context;
        }

        @Override
        public @Nullable SslContext forHttp1() {
            return http1;
        }

        /** Certificates that have expired already were not needed for the chain. */
        @Override
        public void onHandshake(SSLSession session) {
            if (!settings.verify()) {
                return;
            }
            try {
                long end = TrustAnchors.nextExpiryMillis(
                        List.of(session.getPeerCertificates()), ports.clock().millis());
                firstExpiry.accumulateAndGet(end, Math::min);
            } catch (SSLPeerUnverifiedException resumed) {
                // The full handshake of this session has been seen.
            }
        }

        /**
         * Rebuilds the context if its inputs changed. Blocks. A failure changes nothing.
         *
         * @return whether the context changed
         * @throws IOException if a file is unusable
         */
        synchronized boolean refresh() throws IOException {
            byte[] trust = settings.trust().isPresent()
                    ? ports.secrets().read(settings.trust().get())
                    : new byte[0];
            CertificateMaterial own =
                    settings.certificate().map(ports.certificates()::current).orElse(null);
            return rebuild(trust, own);
        }

        /** Certificates also expire while the files are unusable. */
        synchronized void dropExpired() {
            try {
                rebuild(trustRead, shown);
            } catch (IOException e) {
                LOG.warn("the previous TLS files of an upstream cannot be used again: {}", e.getMessage());
            }
        }

        @SuppressWarnings("ReferenceEquality") // a certificate that was replaced is another object
        private boolean rebuild(byte[] trust, @Nullable CertificateMaterial own) throws IOException {
            boolean expired = ports.clock().millis() > firstExpiry.get()
                    || !anchors.at(ports.clock().instant()).equals(anchors);
            if (context != null && Arrays.equals(trust, trustRead) && own == shown && !expired) {
                return false;
            }
            boolean waits = settings.certificate().isPresent() && own == null;
            TrustAnchors trusted =
                    !waits && settings.verify() && settings.trust().isPresent()
                            ? TrustAnchors.of(parseAnchors(trust), ports.clock().instant())
                            : TrustAnchors.NONE;
            SslContext next = waits ? null : build(trusted.valid(), Optional.ofNullable(own), protocol);
            http1 = waits || protocol != UpstreamProtocol.AUTO
                    ? next
                    : build(trusted.valid(), Optional.ofNullable(own), UpstreamProtocol.HTTP_1_1);
            firstExpiry.set(Long.MAX_VALUE);
            boolean changed = context != next;
            trustRead = trust;
            anchors = trusted;
            shown = own;
            context = next;
            return changed;
        }

        private SslContext build(
                List<X509Certificate> trusted, Optional<CertificateMaterial> own, UpstreamProtocol offered)
                throws IOException {
            SslContextBuilder builder = SslContextBuilder.forClient()
                    // Contexts are few and engines long-lived, so the garbage collector frees them.
                    .sslProvider(ports.engine() == TlsEngine.BORINGSSL ? SslProvider.OPENSSL : SslProvider.JDK)
                    .protocols(TlsProfiles.protocols(settings.profile()))
                    .ciphers(TlsProfiles.suites(settings.profile()), SupportedCipherSuiteFilter.INSTANCE)
                    .applicationProtocolConfig(alpn(offered))
                    .endpointIdentificationAlgorithm(
                            settings.verify() && settings.names().isEmpty() && !irregular ? "HTTPS" : null);
            if (!settings.verify()) {
                builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
            } else if (settings.trust().isPresent() && trusted.isEmpty()) {
                // An empty list would select the system's authorities.
                builder.trustManager(new RejectAllTrustManager());
            } else if (settings.names().isPresent() || irregular) {
                builder.trustManager(BackendNamesTrust.of(settings.names().orElse(null), trusted));
            } else if (settings.trust().isPresent()) {
                builder.trustManager(trusted);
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

        private List<X509Certificate> parseAnchors(byte[] trust) throws IOException {
            try {
                return TlsContexts.certificates(trust);
            } catch (IOException e) {
                throw new IOException(
                        settings.trust().map(Object::toString).orElse("trust") + ": " + e.getMessage(), e);
            }
        }
    }
}
