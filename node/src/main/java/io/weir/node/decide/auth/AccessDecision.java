package io.weir.node.decide.auth;

import io.weir.config.model.AccessRule;
import java.util.Set;

/** Evaluates an access rule and determines whether a denial is due only to missing scopes. Immutable. */
public final class AccessDecision {
    private final AccessCondition access;

    public AccessDecision(AccessRule rule) {
        access = AccessCondition.of(rule);
    }

    /** Only {@link Ternary#YES} allows the request. {@link Ternary#UNKNOWN}: more information about the caller might. */
    public Ternary decide(AccessSubject subject) {
        return access.evaluate(subject);
    }

    /** The scopes that would admit a denied caller (RFC 6750 §3.1); empty if none would help. */
    public Set<String> neededScopes(AccessSubject subject) {
        return access.scopes(subject).orElse(Set.of());
    }
}
