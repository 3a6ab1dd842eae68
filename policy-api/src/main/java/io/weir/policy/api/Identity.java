package io.weir.policy.api;

import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * An authenticated caller. Immutable; authenticators reuse one per consumer or token.
 *
 * @param consumer never null: a token without a configured consumer gets one named after its subject
 * @param method the credential type: {@code api-key}, {@code jwt}, {@code basic}, …
 * @param scopes the token's scopes (RFC 8693 §4.2); may be empty
 * @param claims the token's claims as JSON values; may be empty
 * @param tenure how long the credential is valid
 * @param requestLines header lines ({@code Name: value\r\n}) that identify the caller upstream; must not be modified
 */
public record Identity(
        ConsumerPlan consumer,
        String method,
        Set<String> scopes,
        Map<String, Object> claims,
        byte[] requestLines,
        Tenure tenure) {
    /** An identity that never expires. */
    public Identity(
            ConsumerPlan consumer, String method, Set<String> scopes, Map<String, Object> claims, byte[] requestLines) {
        this(consumer, method, scopes, claims, requestLines, Tenure.ENDLESS);
    }

    /** A copy with these scopes. */
    public Identity allowing(Collection<String> allowed) {
        return new Identity(consumer, method, Set.copyOf(allowed), claims, requestLines, tenure);
    }

    /** A copy that is valid no longer than {@code other}. */
    public Identity during(Tenure other) {
        return new Identity(consumer, method, scopes, claims, requestLines, tenure.and(other));
    }

    /**
     * How long a credential stays valid. Requests are checked on arrival, and long-lived exchanges are ended when it
     * expires or is revoked. Thread-safe; never blocks or allocates.
     */
    public interface Tenure {
        /** Never expires. */
        Tenure ENDLESS = new Tenure() {};

        /** The expiry in Unix milliseconds; session activity extends it. */
        default long endMillis() {
            return Long.MAX_VALUE;
        }

        default boolean isRevoked() {
            return false;
        }

        /** {@link #isRevoked} cannot become true while this is unchanged. */
        default long version() {
            return 0;
        }

        /** Valid while both are. Both must use the same revocations. */
        default Tenure and(Tenure other) {
            Tenure one = this;
            return new Tenure() {
                @Override
                public long endMillis() {
                    return Math.min(one.endMillis(), other.endMillis());
                }

                @Override
                public boolean isRevoked() {
                    return one.isRevoked() || other.isRevoked();
                }

                @Override
                public long version() {
                    return Math.max(one.version(), other.version());
                }
            };
        }

        /** Valid until this time at the latest. */
        default Tenure until(long millis) {
            return millis == Long.MAX_VALUE
                    ? this
                    : and(new Tenure() {
                        @Override
                        public long endMillis() {
                            return millis;
                        }
                    });
        }
    }
}
