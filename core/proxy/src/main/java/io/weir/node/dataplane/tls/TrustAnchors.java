package io.weir.node.dataplane.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** The certificates of a {@code trust} file at one time. The JDK does not check the dates of trust anchors, so it gets only the valid ones. */
record TrustAnchors(List<X509Certificate> all, List<X509Certificate> valid) {
    static final TrustAnchors NONE = new TrustAnchors(List.of(), List.of());

    static TrustAnchors of(List<X509Certificate> all, Instant now) {
        return new TrustAnchors(
                all, all.stream().filter(one -> !isExpired(one, now)).toList());
    }

    static boolean isExpired(X509Certificate certificate, Instant now) {
        return now.isAfter(certificate.getNotAfter().toInstant());
    }

    TrustAnchors at(Instant now) {
        return of(all, now);
    }

    /** For {@code weir status}. */
    List<String> problems() {
        return all.stream()
                .filter(one -> !valid.contains(one))
                .map(one -> "the certificate " + one.getSubjectX500Principal() + " in trust expired at "
                        + one.getNotAfter().toInstant() + " and is ignored; replace or remove it")
                .toList();
    }
}
