package io.weir.policy.requestid;

import io.weir.config.model.Policy;

/**
 * The request id header sent to the backend and the client.
 *
 * @param trust keeps a value sent by the client
 */
public record RequestIdPolicy(String name, String header, boolean trust) implements Policy {
    /** The default without this policy. */
    public static final String HEADER = "X-Request-Id";
}
