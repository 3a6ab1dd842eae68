package io.weir.node.certificates.decide;

import io.weir.node.x509.decide.CertificateRules.ChainOrder;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * Finds the trusted authorities whose clients are rejected for lack of a revocation list. A client needs only the list of its own issuer,
 * which may be an intermediate that is not among the authorities. Pure.
 *
 * @param lists by issuer
 */
public record ListCoverage(List<X509Certificate> authorities, Map<X500Principal, List<X509CRL>> lists) {
    /** @param lost issuers that had a list earlier; the list of an unknown issuer does not stand in for theirs */
    public List<X500Principal> missing(Set<X500Principal> lost, Instant now) {
        boolean unknown = !unknownIssuers().isEmpty();
        Set<X509Certificate> exempt = new HashSet<>();
        for (X509Certificate one : authorities) {
            if (lists.containsKey(clientIssuer(one))) {
                exempt.addAll(withIssuers(one));
            }
        }
        return authorities.stream()
                .filter(one ->
                        !exempt.contains(one) && !now.isAfter(one.getNotAfter().toInstant()))
                .filter(one -> !unknown || !allowsIntermediates(one) || lost.contains(clientIssuer(one)))
                .filter(one -> withIssuers(one).stream().noneMatch(this::isRevoked))
                .map(ListCoverage::clientIssuer)
                .distinct()
                .toList();
    }

    /** Those that have a list and appear in no authority. Each is an intermediate that clients send, or is unrelated. */
    public Set<X500Principal> unknownIssuers() {
        Set<X500Principal> unknown = new HashSet<>(lists.keySet());
        authorities.stream()
                .flatMap(one -> Stream.of(one.getSubjectX500Principal(), one.getIssuerX500Principal()))
                .forEach(unknown::remove);
        return unknown;
    }

    /** A client's own certificate can be trusted too. */
    private static X500Principal clientIssuer(X509Certificate trusted) {
        return trusted.getBasicConstraints() < 0 ? trusted.getIssuerX500Principal() : trusted.getSubjectX500Principal();
    }

    /** The path length limit is ignored, because it need not be enforced for a trusted authority (RFC 5280 §6.1.1). */
    private static boolean allowsIntermediates(X509Certificate trusted) {
        return trusted.getBasicConstraints() >= 0 || trusted.getVersion() == 1;
    }

    private boolean isRevoked(X509Certificate one) {
        return lists.getOrDefault(one.getIssuerX500Principal(), List.of()).stream()
                .anyMatch(list -> list.isRevoked(one));
    }

    private List<X509Certificate> withIssuers(X509Certificate first) {
        List<X509Certificate> path = new ArrayList<>(List.of(first));
        for (int i = 0; i < path.size(); i++) {
            for (X509Certificate one : authorities) {
                if (!path.contains(one) && ChainOrder.isIssuer(one, path.get(i))) {
                    path.add(one);
                }
            }
        }
        return path;
    }
}
