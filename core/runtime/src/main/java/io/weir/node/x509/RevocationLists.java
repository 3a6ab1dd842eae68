package io.weir.node.x509;

import io.weir.node.x509.decide.Deadline;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/** Reads a file of certificate revocation lists (RFC 5280 §5), for the listeners that apply it and for the status. */
public final class RevocationLists {
    private static final String AUTHORITY_KEY = "2.5.29.35";
    private static final String DISTRIBUTION_POINT = "2.5.29.28";

    /** Times have whole seconds, and within one of them a list only grows. */
    private static final Comparator<X509CRL> ORDER = Comparator.comparing(
                    (X509CRL list) -> list.getThisUpdate().toInstant())
            .thenComparingInt(list -> list.getRevokedCertificates() == null
                    ? 0
                    : list.getRevokedCertificates().size());

    private RevocationLists() {}

    /**
     * Returns the lists by issuer.
     *
     * @throws IOException if the text is malformed, or a list issued by a trust anchor has an invalid signature
     */
    public static Map<X500Principal, List<X509CRL>> parse(byte[] pem, List<X509Certificate> anchors)
            throws IOException {
        Map<X500Principal, List<X509CRL>> byIssuer = new HashMap<>();
        for (X509CRL list : Pem.revocationLists(pem)) {
            requireSignature(list, anchors);
            byIssuer.computeIfAbsent(list.getIssuerX500Principal(), _ -> new ArrayList<>())
                    .add(list);
        }
        if (byIssuer.isEmpty()) {
            throw new IOException("has no certificate revocation list in PEM form");
        }
        return byIssuer;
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
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** The lists of {@code text}, with those of {@code other} where their signer has issued a later one. Empty if there is none, or a text is malformed. */
    public static Optional<byte[]> withNewer(byte[] text, byte[] other) {
        try {
            Map<X500Principal, List<X509CRL>> others = parse(other, List.of());
            List<X509CRL> own = parse(text, List.of()).values().stream()
                    .flatMap(List::stream)
                    .toList();
            List<X509CRL> newest = own.stream()
                    .map(list -> others.getOrDefault(list.getIssuerX500Principal(), List.of()).stream()
                            .filter(candidate -> isSameSeries(list, candidate))
                            .reduce(list, (one, candidate) -> ORDER.compare(candidate, one) > 0 ? candidate : one))
                    .toList();
            if (newest.equals(own)) {
                return Optional.empty();
            }
            boolean isOther = Set.copyOf(newest)
                    .equals(others.values().stream().flatMap(List::stream).collect(Collectors.toSet()));
            return Optional.of(isOther ? other : pem(newest));
        } catch (IOException | CRLException malformed) {
            return Optional.empty();
        }
    }

    /** An authority can get a new key under its name, and can divide its certificates among several lists. */
    private static boolean isSameSeries(X509CRL one, X509CRL other) {
        return Stream.of(AUTHORITY_KEY, DISTRIBUTION_POINT)
                .allMatch(id -> Arrays.equals(one.getExtensionValue(id), other.getExtensionValue(id)));
    }

    private static byte[] pem(List<X509CRL> lists) throws CRLException {
        StringBuilder text = new StringBuilder();
        for (X509CRL list : lists) {
            text.append(Pem.of("X509 CRL", list.getEncoded()));
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** For each issuer, that of the list that lasts longest. */
    public static List<Deadline> deadlines(Map<X500Principal, List<X509CRL>> byIssuer) {
        return byIssuer.values().stream()
                .flatMap(lists -> lists.stream().map(Deadline::of).max(Comparator.comparing(Deadline::end)).stream())
                .toList();
    }
}
