package io.weir.node.certificates.decide;

import io.weir.config.model.CertificateUses;
import io.weir.node.x509.decide.CertificatePurpose;
import io.weir.node.x509.decide.ExpiryLevel;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a configuration uses one of its certificates for. Pure. */
public record Purposes(Set<CertificatePurpose> all) {
    private static final Duration LAST_DAY = Duration.ofDays(1);

    public static Purposes of(CertificateUses uses, String certificate) {
        Set<CertificatePurpose> all = EnumSet.noneOf(CertificatePurpose.class);
        if (uses.asServer().containsKey(certificate)) {
            all.add(CertificatePurpose.SERVER);
        }
        if (uses.asClient().containsKey(certificate)) {
            all.add(CertificatePurpose.CLIENT);
        }
        return new Purposes(all);
    }

    public Optional<String> problem(List<X509Certificate> chain) {
        return CertificatePurpose.problem(all, chain);
    }

    /**
     * Why {@code next} must not replace {@code current} now. A replacement that still fits one of two purposes is used on the last day of the current certificate. Otherwise a listener would
     * expire because its certificate is also that of an upstream.
     */
    public Optional<String> objection(List<X509Certificate> current, List<X509Certificate> next, Instant now) {
        boolean due = !now.isBefore(ExpiryLevel.end(current).minus(LAST_DAY));
        return due && all.stream().anyMatch(purpose -> purpose.fits(next))
                ? Optional.empty()
                : CertificatePurpose.loss(all, current, next);
    }
}
