package io.weir.policy.api;

import io.weir.config.model.EnumWords;

/**
 * Why nobody was let in, for the access log and metrics. Clients are never told (docs/policies/authenticate.md lists what to do about
 * each).
 */
public enum DenialReason {
    /** None was sent of a kind that would do. */
    NO_CREDENTIAL,
    /** A key, password or signature that is wrong, expired or nobody's. */
    WRONG_CREDENTIAL,
    /** Sent more than once on a route that forwards credentials. */
    REPEATED_CREDENTIAL,
    /** It is no token of the kind, or too long. */
    TOKEN_MALFORMED,
    /** The issuer has no key of its {@code kid} for its {@code alg}. */
    TOKEN_KEY,
    TOKEN_SIGNATURE,
    TOKEN_TYPE,
    TOKEN_ISSUER,
    TOKEN_AUDIENCE,
    /** One of {@code required-claims} is missing or has another value. */
    TOKEN_CLAIM,
    /** It has no end, or a time that is no number. */
    TOKEN_TIMES,
    TOKEN_EXPIRED,
    TOKEN_NOT_YET_VALID,
    /** The issuer says that it is not active. */
    TOKEN_INACTIVE,
    /** The claim that names the consumer is missing, or longer than 256 characters. */
    TOKEN_WITHOUT_CONSUMER,
    /** Only consumers of the document are let in, and it is none. */
    UNKNOWN_CONSUMER,
    /** The token's subject is only the name of a consumer, and the policy has {@code by-name: false}. */
    NAME_OF_A_CONSUMER,
    REVOKED,
    /** A rule asks for a group, and the issuer has not told all groups. */
    GROUPS_LEFT_OUT;

    private final String word = EnumWords.of(this);

    /** As it stands in logs and metrics. */
    public String word() {
        return word;
    }
}
