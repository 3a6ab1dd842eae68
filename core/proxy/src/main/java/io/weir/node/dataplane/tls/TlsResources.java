package io.weir.node.dataplane.tls;

import io.weir.node.state.Certificates;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.state.Secrets;
import io.weir.node.state.TicketKeys;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The dependencies of data plane TLS. Thread-safe. */
public final class TlsResources {

    private final Supplier<TlsEngine> engine;
    private final InstantSource clock;
    private final Certificates certificates;
    private final TicketKeys tickets;
    private final Secrets secrets;
    private volatile @Nullable ChallengeCertificates challenges;

    /**
     * @param engine asked only if the configuration uses TLS, because it may load a native library
     * @param secrets reads trust stores and CRLs
     */
    public TlsResources(
            Supplier<TlsEngine> engine,
            Certificates certificates,
            TicketKeys tickets,
            Secrets secrets,
            InstantSource clock) {
        this.clock = clock;
        this.engine = engine;
        this.certificates = certificates;
        this.tickets = tickets;
        this.secrets = secrets;
    }

    public TlsEngine engine() {
        return engine.get();
    }

    public Certificates certificates() {
        return certificates;
    }

    public Secrets secrets() {
        return secrets;
    }

    InstantSource clock() {
        return clock;
    }

    TicketKeys tickets() {
        return tickets;
    }

    ChallengeCertificates challenges() {
        ChallengeCertificates known = challenges;
        if (known == null) {
            known = new ChallengeCertificates(engine());
            challenges = known; // a second one from another thread is only a second cache
        }
        return known;
    }

    /**
     * Caches the few, rarely used contexts for ACME challenge certificates (RFC 8737). They are built on first use, on an
     * event loop, which takes a fraction of a millisecond. Thread-safe.
     */
    static final class ChallengeCertificates {
        /** RFC 8737 §3. */
        static final String PROTOCOL = "acme-tls/1";

        private static final Logger LOG = LoggerFactory.getLogger(ChallengeCertificates.class);
        private static final int MAX = 16;

        private final ServerContextFactory contexts;
        private final Map<CertificateMaterial, ServerCertificate> made = new LinkedHashMap<>();

        ChallengeCertificates(TlsEngine engine) {
            contexts = ServerContextFactory.challenges(engine, PROTOCOL);
        }

        synchronized @Nullable ServerCertificate of(CertificateMaterial material) {
            ServerCertificate known = made.get(material);
            if (known != null) {
                return known;
            }
            try {
                if (made.size() >= MAX) {
                    made.clear();
                }
                ServerCertificate one = contexts.make(material);
                made.put(material, one);
                return one;
            } catch (SSLException | IllegalArgumentException e) {
                LOG.warn("{}: the challenge cannot be served: {}", material, e.getMessage());
                return null;
            }
        }
    }
}
