package io.weir.node.dataplane.tls;

import io.weir.config.model.Listener.ListenerTls;
import io.weir.config.parse.NamedFiles;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.protocol.hash.Sha256;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;

/**
 * Accepts client certificates that chain to a CA in the trust file, permit client authentication, are within their
 * validity period and are not revoked. Immutable.
 */
final class ClientTrust extends RejectAllTrustManager {
    private final X509ExtendedTrustManager chains;
    private final InstantSource clock;
    private final RevokedCertificates revoked;
    private final byte[] digest;

    /** Whether handshakes succeed with any certificate, which is then checked by {@link #ignores}. */
    private final boolean lenient;

    private ClientTrust(
            X509ExtendedTrustManager chains,
            RevokedCertificates revoked,
            byte[] digest,
            boolean lenient,
            InstantSource clock) {
        this.clock = clock;
        this.lenient = lenient;
        this.chains = chains;
        this.revoked = revoked;
        this.digest = digest;
    }

    /**
     * Blocks while files are read.
     *
     * @throws IOException naming the file, and what is wrong with it
     */
    static ClientTrust read(ListenerTls.Client terms, Secrets secrets, InstantSource clock) throws IOException {
        byte[] anchorText = secrets.read(terms.trust());
        byte[] crlText = terms.crl().isPresent() ? secrets.read(terms.crl().get()) : new byte[0];
        List<X509Certificate> anchors = named(terms.trust(), () -> parseAnchors(anchorText));
        RevokedCertificates revoked = terms.crl().isPresent()
                ? named(terms.crl().get(), () -> RevokedCertificates.parse(crlText, anchors))
                : RevokedCertificates.UNKNOWN;
        return new ClientTrust(
                chains(anchors),
                revoked,
                digest(anchorText, crlText),
                terms.mode() == ListenerTls.Mode.OPTIONAL_UNVERIFIED,
                clock);
    }

    private interface Step<T> {
        T make() throws IOException;
    }

    private static <T> T named(Object file, Step<T> step) throws IOException {
        try {
            return step.make();
        } catch (IOException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    private static X509ExtendedTrustManager chains(List<X509Certificate> anchors) {
        try {
            return (X509ExtendedTrustManager) TlsContexts.trusting(anchors)[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this Java cannot verify certificates", e);
        }
    }

    private static byte[] digest(byte[]... texts) {
        MessageDigest digest = Sha256.digest();
        for (byte[] text : texts) {
            digest.update(Integer.toString(text.length).getBytes(java.nio.charset.StandardCharsets.US_ASCII));
            digest.update((byte) ':');
            digest.update(text);
        }
        return digest.digest();
    }

    /** A digest of the trust files, equal on all nodes. Sessions established under other files are not resumed. */
    byte[] digest() {
        return digest.clone();
    }

    boolean sameAs(ClientTrust other) {
        return Arrays.equals(digest, other.digest);
    }

    /** Whether the handshake has let an invalid chain through, which must not identify the client. */
    boolean ignores(List<X509Certificate> chain) {
        try {
            if (lenient) {
                checkClientTrusted(
                        chain.toArray(X509Certificate[]::new),
                        chain.get(0).getPublicKey().getAlgorithm());
            }
            return false;
        } catch (CertificateException invalid) {
            return true;
        }
    }

    /** Revalidates the chain of a resumed session. */
    boolean stillAccepts(List<X509Certificate> chain) {
        Instant now = clock.instant();
        try {
            requireInDate(chain.get(0), now);
            revoked.check(chain, now);
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    private static void requireInDate(X509Certificate certificate, Instant now) throws CertificateException {
        if (now.isAfter(certificate.getNotAfter().toInstant())) {
            throw new CertificateException("has expired");
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        if (lenient) {
            return;
        }
        chains.checkClientTrusted(chain, type, engine);
        revoked.check(Arrays.asList(chain), clock.instant());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        chains.checkClientTrusted(chain, type);
        revoked.check(Arrays.asList(chain), clock.instant());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return chains.getAcceptedIssuers();
    }

    /**
     * Parses trusted CA certificates from PEM.
     *
     * @throws IOException describing the error in the PEM text
     */
    static List<X509Certificate> parseAnchors(byte[] pem) throws IOException {
        List<X509Certificate> anchors = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Certificate one : factory.generateCertificates(new ByteArrayInputStream(NamedFiles.pem(pem)))) {
                anchors.add((X509Certificate) one);
            }
        } catch (CertificateException e) {
            throw new IOException("is not a list of certificates in PEM form", e);
        }
        if (anchors.isEmpty()) {
            throw new IOException("has no certificate in PEM form");
        }
        return anchors;
    }

    /**
     * CRLs by issuer (RFC 5280 §5). Fails closed: if any are configured, a certificate whose issuer has no current CRL
     * is rejected. Immutable.
     */
    private static final class RevokedCertificates {
        /** Disables revocation checks. */
        static final RevokedCertificates UNKNOWN = new RevokedCertificates(Map.of());

        private final Map<X500Principal, List<X509CRL>> byIssuer;

        private RevokedCertificates(Map<X500Principal, List<X509CRL>> byIssuer) {
            this.byIssuer = byIssuer;
        }

        /** @throws IOException if the text is malformed, or a CRL issued by a trust anchor has an invalid signature */
        static RevokedCertificates parse(byte[] pem, List<X509Certificate> anchors) throws IOException {
            Map<X500Principal, List<X509CRL>> byIssuer = new HashMap<>();
            try {
                for (CRL one : CertificateFactory.getInstance("X.509")
                        .generateCRLs(new ByteArrayInputStream(NamedFiles.pem(pem)))) {
                    X509CRL list = (X509CRL) one;
                    requireSignature(list, anchors);
                    byIssuer.computeIfAbsent(list.getIssuerX500Principal(), any -> new ArrayList<>())
                            .add(list);
                }
            } catch (CRLException | CertificateException e) {
                throw new IOException("is not a certificate revocation list in PEM form", e);
            }
            if (byIssuer.isEmpty()) {
                throw new IOException("has no certificate revocation list in PEM form");
            }
            return new RevokedCertificates(byIssuer);
        }

        private static void requireSignature(X509CRL list, List<X509Certificate> anchors) throws IOException {
            List<X509Certificate> issuers = anchors.stream()
                    .filter(anchor -> anchor.getSubjectX500Principal().equals(list.getIssuerX500Principal()))
                    .toList();
            if (!issuers.isEmpty() && issuers.stream().noneMatch(issuer -> signed(list, issuer))) {
                throw new IOException("the list of " + list.getIssuerX500Principal() + " is not signed by it");
            }
        }

        private static boolean signed(X509CRL list, X509Certificate issuer) {
            try {
                list.verify(issuer.getPublicKey());
                return true;
            } catch (GeneralSecurityException e) {
                return false;
            }
        }

        /**
         * @param chain the client's certificate first; the others are checked if their issuer has a CRL
         * @throws CertificateException if one is revoked or its status is unknown
         */
        void check(List<X509Certificate> chain, Instant now) throws CertificateException {
            if (byIssuer.isEmpty()) {
                return;
            }
            for (int i = 0; i < chain.size(); i++) {
                X509Certificate one = chain.get(i);
                List<X509CRL> lists = byIssuer.getOrDefault(one.getIssuerX500Principal(), List.of());
                if (lists.isEmpty() && i == 0) {
                    throw new CertificateException("its issuer has no certificate revocation list");
                }
                boolean current = lists.isEmpty();
                for (X509CRL list : lists) {
                    if (list.isRevoked(one)) {
                        throw new CertificateException("is revoked");
                    }
                    current |= list.getNextUpdate() == null
                            || now.isBefore(list.getNextUpdate().toInstant());
                }
                if (!current) {
                    throw new CertificateException("its issuer's certificate revocation list is out of date");
                }
            }
        }
    }
}
