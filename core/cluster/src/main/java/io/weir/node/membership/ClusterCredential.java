package io.weir.node.membership;

import io.weir.config.parse.NamedFiles;
import io.weir.node.state.TlsContexts;
import io.weir.node.state.TrustAnchors;
import io.weir.node.x509.PemKeys;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.node.x509.decide.CertificatePurpose;
import io.weir.node.x509.decide.CertificateRules;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * A snapshot of the node's cluster certificate, key and trusted CAs. Immutable.
 *
 * @param context accepts only trusted peers that share a name with the leaf
 * @param trust that of the context
 * @param chain leaf first
 * @param authority the trusted one that has issued a certificate of the chain; of several, the last to expire
 * @param names the leaf's alternative names, in lower case
 * @param authorities all that are trusted
 */
record ClusterCredential(
        SSLContext context,
        NamesakesTrust trust,
        List<X509Certificate> chain,
        Optional<X509Certificate> authority,
        Set<String> names,
        PrivateKey key,
        List<X509Certificate> authorities) {
    private static final String FOREIGN = "is not issued by an authority in weir.cluster.tls.trust";
    private static final byte[] SAMPLE = "weir".getBytes(StandardCharsets.US_ASCII);

    /**
     * The file contents. Compared before loading, so that unchanged files keep TLS sessions resumable.
     *
     * @param key unencrypted PKCS#8, PKCS#1 or SEC1; EC, RSA or Ed25519
     * @param trust one or more CAs; both old and new during rotation
     */
    record Texts(String certificate, String key, String trust) {
        static Texts read(Path certificate, Path key, Path trust) throws IOException {
            return new Texts(text("certificate", certificate), text("key", key), text("trust", trust));
        }

        static String text(String setting, Path file) throws IOException {
            return NamedFiles.text("weir.cluster.tls." + setting, file);
        }

        /** Does not show the key. */
        @Override
        public String toString() {
            return "PEM texts";
        }
    }

    /**
     * @param onServer see {@link NamesakesTrust#of}
     * @throws IOException naming the unusable part, never quoting its content
     */
    static ClusterCredential of(Texts texts, Consumer<Optional<String>> onServer, Supplier<RevokedNodes> revoked)
            throws IOException {
        List<X509Certificate> chain = certificates(texts.certificate(), "certificate");
        List<X509Certificate> authorities = certificates(texts.trust(), "trust");
        PrivateKey key = key(texts.key());
        try {
            KeyManager[] keys = TlsContexts.presenting(key, chain);
            checkKeyMatches(key, chain.getFirst());
            Set<String> names = names(chain.getFirst());
            NamesakesTrust trust = NamesakesTrust.of(TlsContexts.trusting(authorities), names, onServer, revoked);
            return new ClusterCredential(
                    TlsContexts.of(NodeKeys.of(keys, chain, onServer), new TrustManager[] {trust}),
                    trust,
                    chain,
                    authority(chain, authorities),
                    names,
                    key,
                    authorities);
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    "the node's certificate, key and trust cannot be used together: " + e.getMessage(), e);
        }
    }

    private static Optional<X509Certificate> authority(List<X509Certificate> chain, List<X509Certificate> authorities) {
        return authorities.stream()
                .filter(authority -> chain.stream()
                        .anyMatch(one -> one.equals(authority) || CertificateRules.ChainOrder.isIssuer(authority, one)))
                .max(Comparator.comparing(authority -> authority.getNotAfter().toInstant()));
    }

    /** Does not show the key. */
    @Override
    public String toString() {
        return "the credential of " + chain.getFirst().getSubjectX500Principal();
    }

    /** Why other nodes reject the certificate at this time. */
    Optional<String> problem(Instant now) {
        return CertificateRules.validityProblem(chain, now)
                .or(this::usageProblem)
                .or(() -> authority
                        .filter(own -> TrustAnchors.isExpired(own, now))
                        .map(own -> "has an authority in weir.cluster.tls.trust that expired at "
                                + own.getNotAfter().toInstant()));
    }

    /** A node is both a server and a client of the others. Java ignores the extended key usage of issuers. */
    Optional<String> usageProblem() {
        return CertificatePurpose.problem(List.of(CertificatePurpose.values()), chain.subList(0, 1))
                .or(() -> names.isEmpty()
                        ? Optional.of("has no subject alternative name (expected one that all nodes have)")
                        : Optional.empty());
    }

    /**
     * Why {@code next} must not replace this one. A change of the trusted authorities alone is always accepted.
     *
     * @param needed the names of which it must keep one; empty if it need not
     */
    Optional<String> objection(ClusterCredential next, Set<String> needed, Instant now) {
        if (next.chain.equals(chain) || problem(now).isPresent()) {
            return Optional.empty();
        }
        if (authority.isPresent() && next.authority.isEmpty()) {
            return Optional.of(FOREIGN);
        }
        return next.problem(now)
                .or(() -> needed.isEmpty() || !Collections.disjoint(needed, next.names)
                        ? Optional.empty()
                        : Optional.of(
                                "shares no name with the other nodes (expected one of these subject alternative names: "
                                        + String.join(", ", new TreeSet<>(needed)) + ")"));
    }

    /** Nodes that trust only each other's authorities still work, so a missing issuer is a warning. */
    CertificateFault fault() {
        return usageProblem()
                .map(CertificateFault::unfit)
                .orElse(CertificateFault.NONE)
                .and(CertificateFault.warning(authority.isEmpty() ? FOREIGN : ""));
    }

    /** Whether a verified peer belongs to this cluster, whose nodes share a name. */
    boolean sharesNameWith(X509Certificate peer) {
        return !Collections.disjoint(names, names(peer));
    }

    static Set<String> names(X509Certificate certificate) {
        Set<String> names = new HashSet<>();
        try {
            if (certificate.getSubjectAlternativeNames() != null) {
                for (List<?> name : certificate.getSubjectAlternativeNames()) {
                    names.add(String.valueOf(name.get(1)).toLowerCase(Locale.ROOT));
                }
            }
        } catch (CertificateParsingException _) {
            return Set.of();
        }
        return names;
    }

    static List<X509Certificate> certificates(String pem, String setting) throws IOException {
        return TlsContexts.certificates(pem.getBytes(StandardCharsets.UTF_8), "weir.cluster.tls." + setting);
    }

    private static PrivateKey key(String pem) throws IOException {
        try {
            return PemKeys.privateKeys(pem).stream()
                    .findFirst()
                    .orElseThrow(() -> new IOException("has no private key (expected PEM, not encrypted)"));
        } catch (IOException e) {
            throw new IOException("weir.cluster.tls.key " + e.getMessage(), e);
        }
    }

    /** Checks that a key matches a certificate by signing and verifying a sample. */
    private static void checkKeyMatches(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        String algorithm = switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> key.getAlgorithm();
        };
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(key);
        signer.update(SAMPLE);
        Signature verifier = Signature.getInstance(algorithm);
        verifier.initVerify(certificate.getPublicKey());
        verifier.update(SAMPLE);
        if (!verifier.verify(signer.sign())) {
            throw new InvalidKeyException("the key does not match the certificate");
        }
    }
}
