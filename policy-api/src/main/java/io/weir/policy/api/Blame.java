package io.weir.policy.api;

/**
 * Whose fault an error response is. Only a client's own count towards its ban. The constants are ordered from the narrowest to the
 * widest.
 */
public enum Blame {
    /** The request is wrong, or the caller has used up a limit of its own. */
    CLIENT,
    /** The client's address has used up a limit. Other callers may have that address too. */
    ADDRESS,
    /** Many clients have used up a limit together. */
    SHARED,
    /** The gateway, its configuration or a backend has failed. */
    GATEWAY;

    /** That of a denial with this status by a server that the gateway has asked. Other statuses may be about the gateway's call. */
    public static Blame ofAuthServer(int status) {
        return status == 401 || status == 403 ? CLIENT : GATEWAY;
    }

    /** That of a problem of this type, unless its filter has stated another. */
    public static Blame ofProblem(String type) {
        return switch (type) {
            case "providers-paused" -> SHARED;
            case "fault-injected",
                    "file-unreadable",
                    "graphql-not-persisted",
                    "idempotency-key-in-use",
                    "idempotency-response-not-stored",
                    "misdirected-request",
                    "no-subject-token",
                    "token-exchange-denied" -> GATEWAY;
            default -> CLIENT;
        };
    }
}
