package io.weir.policy.requestid;

import io.weir.config.model.Policy;

/**
 * The header that has the request's id, for the backend and for the client.
 *
 * @param trust a client's value is kept
 */
public record RequestIdPolicy(String name, String header, boolean trust) implements Policy {
    /** What is used without the policy. */
    public static final String HEADER = "X-Request-Id";
}
