package io.weir.config.model;

import java.util.List;

/** A policy that blocks or limits requests regardless of the caller's identity. */
public sealed interface ProtectionPolicy extends Policy {
    /**
     * Rejects client addresses in {@code deny} and, unless {@code allow} is empty, those outside it.
     *
     * @param allow networks (CIDR), or {@code file:PATH} with one per line
     * @param deny in the same format
     */
    record Address(String name, List<String> allow, List<String> deny) implements ProtectionPolicy {
        public Address {
            allow = List.copyOf(allow);
            deny = List.copyOf(deny);
        }
    }

    /**
     * Request limits in addition to the listener's.
     *
     * @param bodyBytes 0 for no limit
     * @param uriBytes path and query as forwarded without a rewrite; 0 for no limit
     * @param contentTypes lower-case, such as {@code application/json}, {@code text/*} or {@code application/*+json};
     *     empty for any
     * @param requireContentType rejects bodies without a content type
     */
    record RequestLimits(
            String name, long bodyBytes, int uriBytes, List<String> contentTypes, boolean requireContentType)
            implements ProtectionPolicy {
        public RequestLimits {
            contentTypes = List.copyOf(contentTypes);
        }

        /** Whether no limit is set. */
        public boolean isUnrestricted() {
            return bodyBytes == 0 && uriBytes == 0 && contentTypes.isEmpty() && !requireContentType;
        }
    }
}
