package io.weir.policy.api;

import io.weir.config.model.EnumNames;

/**
 * Why a request was denied, for the access log and metrics. Never sent to clients. See docs/reference/policies/authenticate.md
 * for remedies.
 */
public enum DenialReason {
    /** No credential of an accepted kind was sent. */
    NO_CREDENTIAL,
    /** An invalid, expired or unknown key, password or signature. */
    WRONG_CREDENTIAL,
    /** Sent more than once on a route that forwards credentials. */
    REPEATED_CREDENTIAL,
    /** The token is malformed or too long. */
    TOKEN_MALFORMED,
    /** The issuer has no key for the token's {@code kid} and {@code alg}. */
    TOKEN_KEY,
    TOKEN_SIGNATURE,
    TOKEN_TYPE,
    TOKEN_ISSUER,
    TOKEN_AUDIENCE,
    /** One of {@code required-claims} is missing or has another value. */
    TOKEN_CLAIM,
    /** The token is bound to a key or a certificate, and no proof is checked. */
    TOKEN_BOUND,
    /** The token has no expiry, or a non-numeric time. */
    TOKEN_TIMES,
    TOKEN_EXPIRED,
    TOKEN_NOT_YET_VALID,
    /** The issuer reports the token as inactive. */
    TOKEN_INACTIVE,
    /** The claim that names the consumer is missing, or longer than 256 characters. */
    TOKEN_WITHOUT_CONSUMER,
    /** The policy requires a configured consumer, and none matches. */
    UNKNOWN_CONSUMER,
    /** The token's subject is only the name of a consumer, and the policy has {@code by-name: false}. */
    NAME_OF_A_CONSUMER,
    REVOKED,
    /** The consumer has {@code disabled: true}. */
    DISABLED,
    /** A rule requires a group, and the issuer omitted some groups. */
    GROUPS_LEFT_OUT,
    /** A token with more scopes would be admitted. */
    INSUFFICIENT_SCOPE,
    /** An authorize policy, or the lack of one, denies the request. */
    NOT_AUTHORIZED,
    LOGIN_FAILED,
    /** The server of forward-auth denied the request. */
    FORWARD_AUTH,
    ADDRESS_DENIED,
    BANNED,
    CROSS_ORIGIN,
    WEBSOCKET_REFUSED,
    WAF_DENIED,
    /** The response is the backend's own. */
    BACKEND,
    /** A fixed response, or a policy whose problem type has the cause. */
    OTHER;

    private final String word = EnumNames.of(this);

    /** The label used in logs and metrics. */
    public String word() {
        return word;
    }

    /** The reason for a 401 or 403 of this problem type, where the filter has named none. */
    public static DenialReason ofProblem(String type) {
        return switch (type) {
            case "unauthenticated" -> NO_CREDENTIAL;
            case "forbidden" -> NOT_AUTHORIZED;
            case "address-denied" -> ADDRESS_DENIED;
            case "banned" -> BANNED;
            case "cross-origin", "preflight-refused" -> CROSS_ORIGIN;
            case "websocket-refused" -> WEBSOCKET_REFUSED;
            case "waf-denied" -> WAF_DENIED;
            default -> OTHER;
        };
    }
}
