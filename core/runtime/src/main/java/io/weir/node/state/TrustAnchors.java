package io.weir.node.state;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** The certificates of a {@code trust} file at one time. The JDK does not check the dates of trust anchors, so it gets only the valid ones. */
public record TrustAnchors(List<X509Certificate> all, List<X509Certificate> valid) {
    public static final TrustAnchors NONE = new TrustAnchors(List.of(), List.of());

    public static TrustAnchors of(List<X509Certificate> all, Instant now) {
        return new TrustAnchors(
                all, all.stream().filter(one -> !isExpired(one, now)).toList());
    }

    public static boolean isExpired(X509Certificate certificate, Instant now) {
        return now.isAfter(certificate.getNotAfter().toInstant());
    }

    /** When the next of these certificates expires, in Unix milliseconds; {@code Long.MAX_VALUE} if all have expired. */
    public static long nextExpiryMillis(List<? extends Certificate> certificates, long nowMillis) {
        return certificates.stream()
                .mapToLong(
                        one -> ((X509Certificate) one).getNotAfter().toInstant().toEpochMilli())
                .filter(end -> end >= nowMillis)
                .reduce(Long.MAX_VALUE, Math::min);
    }

    public TrustAnchors at(Instant now) {
        return of(all, now);
    }

    /** For {@code weir status}. One line at most, because a system's bundle has many expired roots. */
    public List<String> problems() {
        List<X509Certificate> expired =
                all.stream().filter(one -> !valid.contains(one)).toList();
        String further = expired.size() < 2 ? "" : " (" + expired.size() + " in that file have expired)";
        return expired.stream()
                .max(Comparator.comparing(one -> one.getNotAfter().toInstant()))
                .map(one -> "the certificate " + one.getSubjectX500Principal() + " in trust expired at "
                        + one.getNotAfter().toInstant() + " and is ignored; replace or remove it" + further)
                .stream()
                .toList();
    }
}
