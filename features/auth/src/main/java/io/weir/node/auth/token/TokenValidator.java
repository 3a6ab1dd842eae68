package io.weir.node.auth.token;

import io.weir.policy.api.DenialReason;
import io.weir.policy.api.FilterContext;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Validates tokens and caches the results. Thread-safe, never blocks. */
public interface TokenValidator {
    /** Longer tokens are rejected without parsing. */
    int MAX_LENGTH = 16 * 1024;

    sealed interface Outcome {
        /** @param claims those of the token, which would parse them again */
        record Good(VerifiedToken token, Map<String, Object> claims) implements Outcome {}

        /** The reason is not sent to clients. */
        record Bad(DenialReason reason) implements Outcome {}

        /** The token cannot be checked now: the issuer is unavailable or the node is overloaded. */
        record Unknown() implements Outcome {}

        Unknown UNKNOWN = new Unknown();
    }

    /**
     * The cached token, or null if it must be verified. Allocates nothing.
     *
     * @param hash its SHA-256
     */
    @Nullable
    VerifiedToken cached(byte[] hash);

    /** Whether the unverified token claims to be for this validator. True if it names no recipient. */
    default boolean isIntendedRecipient(byte[] token) {
        return true;
    }

    /**
     * Verifies a token that {@link #cached} did not find.
     *
     * @param hash its SHA-256; retained
     * @param token retained
     * @param then runs once on {@code loop} if this returns null
     * @return null if the result is asynchronous
     */
    @Nullable
    Outcome verify(byte[] hash, byte[] token, Executor loop, Consumer<Outcome> then);

    /** As {@link #verify}, on the loop of a request. A call to the issuer belongs to that request. */
    default @Nullable Outcome verifyFor(FilterContext exchange, byte[] hash, byte[] token, Consumer<Outcome> then) {
        return verify(hash, token, exchange.loop(), then);
    }
}
