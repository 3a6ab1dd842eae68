package io.weir.policy.api;

import io.weir.config.model.Consumer;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated caller. Immutable; authenticators reuse one per consumer or token.
 *
 * @param consumer never null: a token without a configured consumer gets one named after its subject
 * @param method the credential type: {@code api-key}, {@code jwt}, {@code basic}, …
 * @param scopes the token's scopes (RFC 8693 §4.2); may be empty
 * @param claims the token's claims as JSON values; may be empty
 * @param lifetime how long the credential is valid
 * @param requestLines header lines ({@code Name: value\r\n}) that identify the caller upstream; must not be modified
 */
public record Identity(
        ConsumerPlan consumer,
        String method,
        Set<String> scopes,
        Map<String, Object> claims,
        byte[] requestLines,
        CredentialLifetime lifetime) {
    /** An identity that never expires. */
    public Identity(
            ConsumerPlan consumer, String method, Set<String> scopes, Map<String, Object> claims, byte[] requestLines) {
        this(consumer, method, scopes, claims, requestLines, CredentialLifetime.ENDLESS);
    }

    /**
     * What the responses that were made for this caller are stored under; null if it is anonymous. That is the key of its consumer. A
     * caller that is no consumer also has its issuer in it, because the subjects of two issuers may have the same name.
     */
    public @Nullable String ownerKey() {
        if (isAnonymous()) {
            return null;
        }
        return consumer.declared()
                ? consumer.key()
                : method + " " + claims.getOrDefault("iss", "") + "\n" + consumer.name();
    }

    /** Whether it stands for all callers without a credential. */
    public boolean isAnonymous() {
        return method.equals("anonymous");
    }

    /** A copy whose limits and bans are apart from those that its name has elsewhere. */
    public Identity in(String place) {
        return new Identity(consumer.in(place), method, scopes, claims, requestLines, lifetime);
    }

    /** A copy with these scopes. */
    public Identity withScopes(Collection<String> allowed) {
        return new Identity(consumer, method, Set.copyOf(allowed), claims, requestLines, lifetime);
    }

    /** A copy that is valid no longer than {@code other}. */
    public Identity limitedTo(CredentialLifetime other) {
        return new Identity(consumer, method, scopes, claims, requestLines, lifetime.and(other));
    }

    /**
     * How long a credential stays valid. Requests are checked on arrival, and long-lived exchanges are ended when it
     * expires or is revoked. Thread-safe; never blocks or allocates.
     */
    public interface CredentialLifetime {
        /** Never expires. */
        CredentialLifetime ENDLESS = new CredentialLifetime() {};

        /** The expiry in Unix milliseconds; session activity extends it. */
        default long endMillis() {
            return Long.MAX_VALUE;
        }

        default boolean isRevoked() {
            return false;
        }

        /**
         * As {@link #isRevoked()}, but also true if a change of the configuration has ended the credential.
         *
         * @param configured finds a consumer of the live revision by its name
         */
        default boolean isRevoked(Function<String, Optional<Consumer>> configured) {
            return isRevoked();
        }

        /** {@link #isRevoked()} cannot become true while this is unchanged. */
        default long version() {
            return 0;
        }

        /** Valid while both are. Both must use the same revocations. */
        default CredentialLifetime and(CredentialLifetime other) {
            CredentialLifetime one = this;
            return new CredentialLifetime() {
                @Override
                public long endMillis() {
                    return Math.min(one.endMillis(), other.endMillis());
                }

                @Override
                public boolean isRevoked() {
                    return one.isRevoked() || other.isRevoked();
                }

                @Override
                public boolean isRevoked(Function<String, Optional<Consumer>> configured) {
                    return one.isRevoked(configured) || other.isRevoked(configured);
                }

                @Override
                public long version() {
                    return Math.max(one.version(), other.version());
                }
            };
        }

        /** Valid until this time at the latest. */
        default CredentialLifetime until(long millis) {
            return millis == Long.MAX_VALUE
                    ? this
                    : and(new CredentialLifetime() {
                        @Override
                        public long endMillis() {
                            return millis;
                        }
                    });
        }
    }
}
