package io.weir.config.model;

import java.util.Optional;

/**
 * Maps token claims to an identity. Claim names may be dotted paths: {@code realm_access.roles}.
 *
 * @param consumer the claim that identifies the caller
 * @param declaredOnly admits only configured consumers
 * @param byName also matches a configured consumer by name, without a declared subject
 * @param scopes the claim with the scopes
 * @param groups the claim with additional groups, if any
 */
public record ClaimMapping(
        String consumer, boolean declaredOnly, boolean byName, String scopes, Optional<String> groups) {
    public static final ClaimMapping DEFAULT = new ClaimMapping("sub", false, true, "scope", Optional.empty());
}
