package io.weir.node.certificates.decide;

import io.weir.node.x509.decide.ExpiryLevel;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A chain's validity period. */
public record ValidityPeriod(Instant from, Instant until) {
    public static ValidityPeriod of(List<X509Certificate> chain) {
        return new ValidityPeriod(chain.getFirst().getNotBefore().toInstant(), ExpiryLevel.end(chain));
    }

    /** When the last certificate of the chain becomes valid; {@link Instant#MAX} if all have. */
    public static Instant nextStart(List<X509Certificate> chain, Instant now) {
        return chain.stream()
                .map(one -> one.getNotBefore().toInstant())
                .filter(now::isBefore)
                .max(Instant::compareTo)
                .orElse(Instant.MAX);
    }

    /** Not negative. */
    Duration lifetime() {
        Duration lifetime = Duration.between(from, until);
        return lifetime.isNegative() ? Duration.ZERO : lifetime;
    }

    /** The renewal time, when a third of the lifetime remains. */
    public Instant renewal() {
        return until.minus(lifetime().dividedBy(3));
    }

    /** When renewal is overdue, allowing for a failure or two: a quarter of the lifetime remains. */
    public Instant overdue() {
        return until.minus(lifetime().dividedBy(4));
    }
}
