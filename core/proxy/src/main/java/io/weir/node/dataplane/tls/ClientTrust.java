package io.weir.node.dataplane.tls;

import io.weir.config.model.Listener.ListenerTls;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.node.state.TrustAnchors;
import io.weir.node.x509.RevocationLists;
import io.weir.node.x509.decide.CertificateRules.ChainOrder;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Accepts client certificates that chain to an unexpired CA in the trust file, permit client authentication, are within their
 * validity period and are not revoked. Thread-safe.
 */
final class ClientTrust extends RejectAllTrustManager {
    private final X509ExtendedTrustManager chains;
    private final TrustAnchors authorities;
    private final Set<X509Certificate> anchors;
    private final InstantSource clock;
    private final RevokedCertificates revoked;
    private final byte[] filesDigest;
    private final byte[] digest;

    /** Whether handshakes succeed with any certificate, which is then checked by {@link #ignores}. */
    private final boolean lenient;

    /** The issuer of the first valid chain that had no revocation list. The files do not show intermediates that only clients send. */
    private volatile @Nullable X500Principal unlisted;

    private ClientTrust(
            TrustAnchors authorities,
            RevokedCertificates revoked,
            byte[] filesDigest,
            boolean lenient,
            InstantSource clock) {
        this.clock = clock;
        this.lenient = lenient;
        this.authorities = authorities;
        this.chains = chains(authorities.valid());
        this.anchors = new HashSet<>(Arrays.asList(chains.getAcceptedIssuers()));
        this.revoked = revoked;
        this.filesDigest = filesDigest;
        int expired = authorities.all().size() - authorities.valid().size();
        this.digest = expired == 0
                ? filesDigest
                : digest(filesDigest, Integer.toString(expired).getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Blocks while files are read.
     *
     * @throws IOException naming the file, and what is wrong with it
     */
    static ClientTrust read(ListenerTls.Client terms, Secrets secrets, InstantSource clock) throws IOException {
        byte[] anchorText = secrets.read(terms.trust());
        byte[] crlText = terms.crl().isPresent() ? secrets.read(terms.crl().get()) : new byte[0];
        List<X509Certificate> anchors = named(terms.trust(), () -> TlsContexts.certificates(anchorText));
        RevokedCertificates revoked = terms.crl().isPresent()
                ? named(terms.crl().get(), () -> new RevokedCertificates(RevocationLists.parse(crlText, anchors)))
                : RevokedCertificates.UNKNOWN;
        return new ClientTrust(
                TrustAnchors.of(revoked.remaining(anchors), clock.instant()),
                revoked,
                digest(anchorText, crlText),
                terms.mode() == ListenerTls.Mode.OPTIONAL_UNVERIFIED,
                clock);
    }

    /** With the same contents of the files, and without the authorities that have expired since. */
    ClientTrust withoutExpired() {
        TrustAnchors now = authorities.at(clock.instant());
        return now.equals(authorities) ? this : new ClientTrust(now, revoked, filesDigest, lenient, clock);
    }

    /** Expired authorities count, so that an expiry does not change the listener's engine. */
    boolean hasEd25519Authority() {
        return authorities.all().stream().anyMatch(authority -> authority.getPublicKey() instanceof EdECKey);
    }

    boolean isLenient() {
        return lenient;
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
        if (anchors.isEmpty()) {
            return new RejectAllTrustManager();
        }
        try {
            return (X509ExtendedTrustManager) TlsContexts.trusting(anchors)[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this Java cannot verify certificates", e);
        }
    }

    private static byte[] digest(byte[]... texts) {
        MessageDigest digest = Sha256.digest();
        for (byte[] text : texts) {
            digest.update(Integer.toString(text.length).getBytes(StandardCharsets.US_ASCII));
            digest.update((byte) ':');
            digest.update(text);
        }
        return digest.digest();
    }

    /** A digest of the trust files and the number of expired authorities, equal on all nodes. Sessions established under another are not resumed. */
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
                        chain.getFirst().getPublicKey().getAlgorithm());
            }
            return false;
        } catch (CertificateException invalid) {
            return true;
        }
    }

    /** Revalidates the chain of a resumed session. Its signatures are verified only if one of its certificates has expired. */
    boolean stillAccepts(List<X509Certificate> chain) {
        Instant now = clock.instant();
        try {
            checkLists(chain, now);
        } catch (CertificateException _) {
            return false;
        }
        return !TrustAnchors.isExpired(chain.getFirst(), now)
                && (chain.stream().noneMatch(one -> TrustAnchors.isExpired(one, now)) || isValid(chain));
    }

    /** Whether a chain that {@code before} has accepted still has its authority, and is on no revocation list. */
    boolean stillTrusts(List<X509Certificate> chain, @Nullable ClientTrust before) {
        boolean anchored = before != null && anchors.containsAll(before.anchors) || isValid(chain);
        return anchored && !revoked.hasAnyOf(chain);
    }

    private boolean isValid(List<X509Certificate> chain) {
        try {
            chains.checkClientTrusted(
                    chain.toArray(X509Certificate[]::new),
                    chain.getFirst().getPublicKey().getAlgorithm());
            return true;
        } catch (CertificateException invalid) {
            return false;
        }
    }

    /** When a chain that was just accepted expires, in Unix milliseconds. Issuers that have expired already were not needed for it. */
    long endMillis(List<X509Certificate> chain) {
        long leafEnd = chain.getFirst().getNotAfter().toInstant().toEpochMilli();
        return Math.min(leafEnd, TrustAnchors.nextExpiryMillis(chain, clock.millis()));
    }

    /** Until when the revocation lists vouch for the chain, in Unix milliseconds. */
    long listEndMillis(List<X509Certificate> chain) {
        return revoked.endMillis(chain, authorities.valid());
    }

    private void checkLists(List<X509Certificate> chain, Instant now) throws CertificateException {
        if (revoked.hasAnyOf(chain)) {
            throw new CertificateException("is revoked");
        }
        if (now.toEpochMilli() >= listEndMillis(chain)) {
            if (unlisted == null && revoked.listsFor(chain.getFirst()).isEmpty()) {
                unlisted = chain.getFirst().getIssuerX500Principal();
            }
            throw new CertificateException("its issuer has no current certificate revocation list");
        }
    }

    /** For {@code weir status}: the authorities that have expired, and an issuer of clients that has no list. */
    List<String> problems() {
        return Stream.concat(
                        authorities.problems().stream(),
                        Stream.ofNullable(unlisted)
                                .map(issuer -> "a client certificate of " + issuer
                                        + " was rejected, because crl has no list of that authority"))
                .toList();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        if (lenient) {
            return;
        }
        chains.checkClientTrusted(chain, type, engine);
        checkLists(Arrays.asList(chain), clock.instant());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        chains.checkClientTrusted(chain, type);
        checkLists(Arrays.asList(chain), clock.instant());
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

        /** The authorities that are neither revoked nor below a revoked one. Clients need not send those, so chains do not show them. */
        List<X509Certificate> remaining(List<X509Certificate> anchors) {
            List<X509Certificate> left = new ArrayList<>(anchors);
            List<X509Certificate> gone = anchors.stream()
                    .filter(one -> !one.getSubjectX500Principal().equals(one.getIssuerX500Principal()))
                    .filter(one -> hasAnyOf(List.of(one)))
                    .toList();
            while (left.removeAll(gone)) {
                List<X509Certificate> issuers = gone;
                gone = left.stream()
                        .filter(one -> hasIssuer(one, issuers) && !hasIssuer(one, left))
                        .toList();
            }
            return left;
        }

        private static boolean hasIssuer(X509Certificate certificate, List<X509Certificate> candidates) {
            return candidates.stream().anyMatch(issuer -> ChainOrder.isIssuer(issuer, certificate));
        }

        boolean hasAnyOf(List<X509Certificate> chain) {
            return !byIssuer.isEmpty()
                    && chain.stream().anyMatch(one -> listsFor(one).stream().anyMatch(list -> list.isRevoked(one)));
        }

        /** @param chain the client's certificate first; the authorities above it count if their issuer has a CRL */
        long endMillis(List<X509Certificate> chain, List<X509Certificate> anchors) {
            if (byIssuer.isEmpty()) {
                return Long.MAX_VALUE;
            }
            return withIssuers(chain, anchors).stream()
                    .map(this::listsFor)
                    .filter(lists -> !lists.isEmpty())
                    .mapToLong(RevokedCertificates::endOf)
                    .reduce(endOf(listsFor(chain.getFirst())), Math::min);
        }

        /** Adds the trusted authorities above the chain, which clients need not send. */
        private static List<X509Certificate> withIssuers(List<X509Certificate> chain, List<X509Certificate> anchors) {
            List<X509Certificate> path = new ArrayList<>(chain);
            for (int i = 0; i < path.size(); i++) {
                X500Principal issuer = path.get(i).getIssuerX500Principal();
                for (X509Certificate anchor : anchors) {
                    if (anchor.getSubjectX500Principal().equals(issuer) && !path.contains(anchor)) {
                        path.add(anchor);
                    }
                }
            }
            return path;
        }

        private List<X509CRL> listsFor(X509Certificate certificate) {
            return byIssuer.getOrDefault(certificate.getIssuerX500Principal(), List.of());
        }

        /** That of the newest list; 0 if there is none. */
        static long endOf(List<X509CRL> lists) {
            return lists.stream()
                    .map(X509CRL::getNextUpdate)
                    .mapToLong(next ->
                            next == null ? Long.MAX_VALUE : next.toInstant().toEpochMilli())
                    .max()
                    .orElse(0);
        }
    }
}
