package io.weir.node.x509.decide;

import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * When one certificate or revocation list expires. Each one of a file is judged separately, so a short-lived one hides no other. Pure.
 *
 * @param part names it within its file, such as {@code its issuer "CN=R3"}; empty if that is not needed
 * @param notice how long before its end it is reported; less than {@link #NOTICE} if it is short-lived
 */
public record Deadline(String part, Instant end, Duration notice) {
    public static final Duration NOTICE = Duration.ofDays(14);

    private static final Comparator<Deadline> BY_END = Comparator.comparing(Deadline::end);

    /** RFC 5280 §4.1.2.5. */
    private static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

    /** A short-lived certificate is reported in the last quarter of its lifetime. */
    public static Deadline of(String part, X509Certificate certificate) {
        return inLast(
                4,
                part,
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** Lists often last only days and are renewed late, so they are reported in the last tenth of their time. */
    public static Deadline of(X509CRL list) {
        return inLast(
                10,
                "the revocation list of " + list.getIssuerX500Principal() + ", without which its clients are rejected",
                list.getThisUpdate().toInstant(),
                list.getNextUpdate() == null ? NEVER : list.getNextUpdate().toInstant());
    }

    private static Deadline inLast(int divisor, String part, Instant start, Instant end) {
        Duration share = Duration.between(start, end).abs().dividedBy(divisor);
        return new Deadline(part, end, share.compareTo(NOTICE) < 0 ? share : NOTICE);
    }

    /** Those of the leaf and its intermediates. */
    public static List<Deadline> ofChain(List<X509Certificate> chain) {
        return chain.stream()
                .filter(one -> !CertificateRules.isRoot(chain, one))
                .map(one -> of(CertificateRules.describe(chain, one).strip(), one))
                .toList();
    }

    /** The earliest of those that are due, or else the earliest of all. */
    public static Optional<Deadline> next(List<Deadline> all, Instant now) {
        return all.stream()
                .filter(one -> one.isDue(now))
                .min(BY_END)
                .or(() -> all.stream().min(BY_END));
    }

    /** The earliest that an alert watches, whatever its threshold is. */
    public static Optional<Deadline> nextUnscheduled(List<Deadline> all, Instant now) {
        return all.stream().filter(one -> !one.isOnSchedule(now)).min(BY_END);
    }

    /** For a certificate that no other program is expected to replace. */
    public Deadline withFullNotice() {
        return new Deadline(part, end, NOTICE);
    }

    public boolean isDue(Instant now) {
        return now.isAfter(end.minus(notice));
    }

    /** Whether it is short-lived, and its replacement is not overdue. */
    public boolean isOnSchedule(Instant now) {
        return notice.compareTo(NOTICE) < 0 && !isDue(now);
    }

    public double daysLeft(Instant now) {
        return ExpiryLevel.daysLeft(end, now);
    }
}
