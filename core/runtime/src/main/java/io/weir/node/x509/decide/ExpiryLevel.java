package io.weir.node.x509.decide;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;

/** How close a chain is to expiry, in increasing severity. */
public enum ExpiryLevel {
    FINE,
    WITHIN_30_DAYS,
    WITHIN_7_DAYS,
    WITHIN_A_DAY,
    EXPIRED;

    /** @param end of the chain: see {@link #end} */
    public static ExpiryLevel of(Instant end, Instant now) {
        Duration left = Duration.between(now, end);
        if (left.isNegative()) {
            return EXPIRED;
        }
        if (left.compareTo(Duration.ofDays(1)) <= 0) {
            return WITHIN_A_DAY;
        }
        if (left.compareTo(Duration.ofDays(7)) <= 0) {
            return WITHIN_7_DAYS;
        }
        return left.compareTo(Duration.ofDays(30)) <= 0 ? WITHIN_30_DAYS : FINE;
    }

    /** The earliest expiry in the chain, after which clients reject all of it. */
    public static Instant end(List<X509Certificate> chain) {
        Instant end = Instant.MAX;
        for (X509Certificate one : chain) {
            Instant until = one.getNotAfter().toInstant();
            end = until.isBefore(end) && !CertificateRules.isRoot(chain, one) ? until : end;
        }
        return end;
    }

    /**
     * The authorities whose expiry matters. One that has expired is ignored, unless all have. So is one whose subject and key also
     * have a later certificate.
     */
    public static List<X509Certificate> relevant(List<X509Certificate> authorities, Instant now) {
        Comparator<X509Certificate> byEnd =
                Comparator.comparing(one -> one.getNotAfter().toInstant());
        Map<List<Object>, X509Certificate> latest = new HashMap<>();
        for (X509Certificate one : authorities) {
            latest.merge(List.of(one.getSubjectX500Principal(), one.getPublicKey()), one, BinaryOperator.maxBy(byEnd));
        }
        List<X509Certificate> valid = latest.values().stream()
                .filter(one -> !now.isAfter(one.getNotAfter().toInstant()))
                .sorted(byEnd)
                .toList();
        return valid.isEmpty() ? authorities.stream().max(byEnd).stream().toList() : valid;
    }

    /** Fractional days until {@code end}; negative once expired. */
    public static double daysLeft(Instant end, Instant now) {
        return Duration.between(now, end).toMillis()
                / (double) Duration.ofDays(1).toMillis();
    }
}
