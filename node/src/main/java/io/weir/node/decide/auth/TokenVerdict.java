package io.weir.node.decide.auth;

import io.weir.policy.api.DenialReason;

/** The result of validating a token's claims. */
public sealed interface TokenVerdict {
    /**
     * Valid from {@code fromSeconds} until before {@code untilSeconds} (Unix time, leeway included). Only the time
     * needs rechecking.
     */
    record Good(long fromSeconds, long untilSeconds) implements TokenVerdict {
        public boolean holdsAt(long nowSeconds) {
            return nowSeconds >= fromSeconds && nowSeconds < untilSeconds;
        }
    }

    /** Permanently invalid. */
    record Bad(Flaw flaw) implements TokenVerdict {
        public DenialReason reason() {
            return reasonOf(flaw);
        }
    }

    enum Flaw {
        TYPE,
        ISSUER,
        AUDIENCE,
        CLAIM,
        /** The token lacks an expiry or, where required, an issue time. */
        ENDLESS,
        /** A time claim is not a number. */
        TIME
    }

    private static DenialReason reasonOf(Flaw flaw) {
        return switch (flaw) {
            case TYPE -> DenialReason.TOKEN_TYPE;
            case ISSUER -> DenialReason.TOKEN_ISSUER;
            case AUDIENCE -> DenialReason.TOKEN_AUDIENCE;
            case CLAIM -> DenialReason.TOKEN_CLAIM;
            case ENDLESS, TIME -> DenialReason.TOKEN_TIMES;
        };
    }
}
