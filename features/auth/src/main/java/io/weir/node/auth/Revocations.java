package io.weir.node.auth;

import io.weir.node.log.Rows;
import io.weir.node.state.StalenessGuard;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Identity.CredentialLifetime;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Cluster-wide revocations. Thread-safe, never blocks; lookups do not allocate. Nothing becomes revoked while {@link
 * #version} is unchanged, so credential caches recheck only when it changes.
 */
public interface Revocations {
    /** Nothing is revoked. */
    Revocations NONE = new Revocations() {
        @Override
        public boolean isRevoked(Kind kind, String value) {
            return false;
        }

        @Override
        public long version() {
            return 0;
        }
    };

    /** The revocable kinds and their identifiers. */
    enum Kind {
        /** An API key: lower-case hex of its SHA-256. */
        API_KEY,
        /** All signing keys with an id: that id. */
        SIGNATURE_KEY,
        /** A consumer, with all its credentials: its name. */
        CONSUMER,
        /** A token: its id ({@code jti}). */
        TOKEN,
        /** A browser's login: its session id. */
        SESSION
    }

    boolean isRevoked(Kind kind, String value);

    /** Why a consumer is not served at all; null if it is. Credentials, portals and bills all go by this. */
    default @Nullable DenialReason lockOut(String consumer, boolean disabled) {
        return isRevoked(Kind.CONSUMER, consumer) ? DenialReason.REVOKED : disabled ? DenialReason.DISABLED : null;
    }

    /** The end of a consumer's revocation. */
    interface Ending {
        /**
         * The rows that are written in one command with it. It must not block.
         *
         * @param sinceMillis its {@link #revokedAtMillis}
         * @param renewed whether another revocation takes its place
         */
        List<Rows> rows(String consumer, long sinceMillis, boolean renewed);
    }

    /** Sets the one listener, which runs on the node that lifts, renews or deletes a revocation. */
    default void onEnding(Ending listener) {}

    /** The latest revocation time in Unix milliseconds; {@link Long#MIN_VALUE} if not revoked. */
    default long revokedAtMillis(Kind kind, String value) {
        return isRevoked(kind, value) ? Long.MAX_VALUE : Long.MIN_VALUE;
    }

    /** Increases with each revocation that this node receives, and with each change of a stored consumer. */
    long version();

    /** Whether revocations may be missing here. If so, no credential is accepted. */
    default StalenessGuard freshness() {
        return StalenessGuard.ALWAYS_CURRENT;
    }

    /** Valid until the given value is revoked. */
    default CredentialLifetime lifetime(Kind kind, String value) {
        return new CredentialLifetime() {
            @Override
            public boolean isRevoked() {
                return Revocations.this.isRevoked(kind, value);
            }

            @Override
            public long version() {
                return Revocations.this.version();
            }
        };
    }

    /** Ends browser sessions on all nodes, by their {@link Revocations.Kind#SESSION} names. Thread-safe. */
    interface SessionRevoker {
        /**
         * Completes with whether the revocation will reach every node.
         *
         * @param forget when all sessions of that name will have expired
         * @param by the author
         */
        CompletionStage<Boolean> end(String name, Instant forget, String by);
    }
}
