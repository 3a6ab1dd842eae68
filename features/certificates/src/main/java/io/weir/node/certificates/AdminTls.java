package io.weir.node.certificates;

import io.weir.config.formation.NodeSettings;
import io.weir.config.parse.NamedFiles;
import io.weir.node.certificates.AdminTls.AdminTlsContext.Texts;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.NodeClock;
import io.weir.node.x509.ExpiryLog;
import io.weir.node.x509.UsedCertificate;
import io.weir.node.x509.decide.CertificatePurpose;
import io.weir.node.x509.decide.CertificateRules;
import io.weir.node.x509.decide.ExpiryLevel;
import io.weir.node.x509.decide.KeyMatch;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS for the admin API. A new connection triggers a file reload at most every few seconds. Unusable files are reported
 * and the last valid ones stay in use. Thread-safe.
 */
public final class AdminTls implements Supplier<SSLEngine> {
    private static final Logger LOG = LoggerFactory.getLogger(AdminTls.class);

    private static final Set<CertificatePurpose> PURPOSE = Set.of(CertificatePurpose.SERVER);
    private static final List<String> USED_BY = List.of("admin API");

    private final NodeSettings.AdminTls settings;
    private final NodeClock clock;
    private final long reloadIntervalNanos;
    private final ExpiryLog expiry;
    private volatile Held held;
    private volatile Consumer<X509Certificate> listener = _ -> {};

    /**
     * @param lookedNanos when the files were last compared with it
     * @param rejection why the files are not in use; empty if they are
     */
    private record Held(AdminTlsContext credential, long lookedNanos, String rejection) {}

    private AdminTls(NodeSettings.AdminTls settings, Duration lookAgain, AdminTlsContext credential, NodeClock clock) {
        this.clock = clock;
        this.settings = settings;
        this.expiry = new ExpiryLog(LOG, "weir.admin.tls.certificate (" + settings.certificate() + ")");
        this.reloadIntervalNanos = lookAgain.toNanos();
        this.held = new Held(credential, clock.nanos(), "");
    }

    /**
     * Reads the files.
     *
     * @param lookAgain the minimum interval between reloads
     * @throws IOException naming the unusable file and the cause
     */
    public static AdminTls of(NodeSettings.AdminTls settings, Duration lookAgain, NodeClock clock) throws IOException {
        return new AdminTls(settings, lookAgain, AdminTlsContext.of(Texts.read(settings)), clock);
    }

    /** Calls the listener with the certificate in use, and with each replacement. */
    public void watch(Consumer<X509Certificate> onUse) {
        listener = onUse;
        onUse.accept(held.credential.chain().getFirst());
    }

    /** Creates an engine for a new connection. */
    @Override
    public SSLEngine get() {
        Held now = held;
        if (clock.nanos() - now.lookedNanos >= reloadIntervalNanos) {
            // Concurrent connections may reload the same files; the last write wins.
            held = now = reload(now);
        }
        return now.credential.engine();
    }

    /** Reloads the files and checks certificate expiry. Blocks; one thread at a time. */
    public void refresh() {
        held = reload(held);
        expiry.check(ExpiryLevel.end(held.credential.chain()), clock.instant());
    }

    /** Reloads the files, and returns the certificate and the authorities in use. Blocks. */
    public List<UsedCertificate> inUse(Instant now) {
        Held latest = reload(held);
        held = latest;
        List<X509Certificate> chain = latest.credential.chain();
        List<UsedCertificate> all = new ArrayList<>();
        all.add(UsedCertificate.ofChain("weir.admin.tls.certificate", "file:" + settings.certificate(), USED_BY, chain)
                .with(CertificatePurpose.SERVER.fault(chain)));
        settings.trust()
                .ifPresent(file -> all.add(UsedCertificate.ofTrust(
                        "weir.admin.tls.trust", "file:" + file, USED_BY, latest.credential.authorities(), now)));
        return UsedCertificate.withRejection(all, latest.rejection);
    }

    private Held reload(Held before) {
        try {
            return new Held(replacement(before.credential), clock.nanos(), "");
        } catch (IOException e) {
            String rejection = String.valueOf(e.getMessage());
            if (!rejection.equals(before.rejection)) {
                LOG.warn(
                        "the certificate of the admin API cannot be reloaded, the previous one stays in use: {}",
                        rejection);
            }
            return new Held(before.credential, clock.nanos(), rejection);
        }
    }

    private AdminTlsContext replacement(AdminTlsContext current) throws IOException {
        Texts texts = Texts.read(settings);
        if (current.texts().equals(texts)) {
            return current;
        }
        AdminTlsContext next = AdminTlsContext.of(texts);
        Instant now = clock.instant();
        Optional<String> objection = CertificateRules.validityProblem(next.chain(), now)
                .filter(_ ->
                        CertificateRules.validityProblem(current.chain(), now).isEmpty())
                .or(() -> CertificatePurpose.loss(PURPOSE, current.chain(), next.chain()));
        if (objection.isPresent()) {
            throw new IOException("the new certificate " + objection.get());
        }
        LOG.info("the certificate of the admin API was reloaded for new connections");
        listener.accept(next.chain().getFirst());
        return next;
    }

    /** A snapshot of the admin API's certificate, key and trusted CAs. Immutable. */
    record AdminTlsContext(
            Texts texts, SSLContext context, List<X509Certificate> chain, List<X509Certificate> authorities) {
        private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

        /** The file contents. */
        record Texts(String certificate, String key, Optional<String> trust) {
            static Texts read(NodeSettings.AdminTls settings) throws IOException {
                Optional<Path> trust = settings.trust();
                return new Texts(
                        text("certificate", settings.certificate()),
                        text("key", settings.key()),
                        trust.isPresent() ? Optional.of(text("trust", trust.get())) : Optional.empty());
            }

            private static String text(String setting, Path file) throws IOException {
                return NamedFiles.text("weir.admin.tls." + setting, file);
            }

            /** Does not show the key. */
            @Override
            public String toString() {
                return "PEM texts";
            }
        }

        /** @throws IOException naming the unusable file, never quoting its content */
        static AdminTlsContext of(Texts texts) throws IOException {
            try {
                List<X509Certificate> chain = certificates(texts.certificate(), "certificate");
                PemText own = PemText.read(texts.key(), "weir.admin.tls.key");
                if (own.key() == null) {
                    throw new IOException("weir.admin.tls.key has no private key (expected PEM, not encrypted)");
                }
                if (!KeyMatch.isPair(own.key(), chain.getFirst().getPublicKey())) {
                    throw new IOException("weir.admin.tls.key is not the key of weir.admin.tls.certificate");
                }
                KeyManager[] keys = TlsContexts.presenting(own.key(), chain);
                List<X509Certificate> authorities =
                        texts.trust().isPresent() ? certificates(texts.trust().get(), "trust") : List.of();
                return new AdminTlsContext(
                        texts, TlsContexts.of(keys, TlsContexts.trusting(authorities)), chain, authorities);
            } catch (UnusableCertificateException e) {
                throw new IOException(e.reason());
            } catch (GeneralSecurityException e) {
                throw new IOException("weir.admin.tls cannot be used: " + e.getMessage(), e);
            }
        }

        private static List<X509Certificate> certificates(String pem, String setting)
                throws IOException, UnusableCertificateException {
            List<X509Certificate> certificates =
                    PemText.read(pem, "weir.admin.tls." + setting).certificates();
            if (certificates.isEmpty()) {
                throw new IOException("weir.admin.tls." + setting + " has no certificate (expected PEM)");
            }
            return certificates;
        }

        /** Creates an engine for one connection. Client certificates are optional, because probes have none. */
        SSLEngine engine() {
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(false);
            engine.setWantClientAuth(texts.trust().isPresent());
            engine.setEnabledProtocols(PROTOCOLS);
            engine.setEnabledCipherSuites(modern(engine.getSupportedCipherSuites()));
            return engine;
        }

        /** Keeps TLS 1.3 suites, and TLS 1.2 suites with forward secrecy and authenticated encryption. */
        private static String[] modern(String[] suites) {
            return Arrays.stream(suites)
                    .filter(suite -> suite.startsWith("TLS_AES_")
                            || suite.startsWith("TLS_CHACHA20_")
                            || suite.startsWith("TLS_ECDHE_")
                                    && (suite.contains("_GCM_") || suite.contains("_CHACHA20_")))
                    .toArray(String[]::new);
        }
    }
}
