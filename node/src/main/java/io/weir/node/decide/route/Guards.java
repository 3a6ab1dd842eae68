package io.weir.node.decide.route;

import io.weir.config.model.BrowserPolicy;
import io.weir.config.model.Policy;
import io.weir.config.parse.PolicyKind;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Identifies the policies that restrict access, as opposed to transforming messages. Synthetic names contain a space,
 * so they cannot collide with configured ones.
 */
public final class Guards {
    /** The gateway rejects every request of the route itself. */
    public static final String REJECTS = "rejects all";

    private static final String NO_RULE = "without rule";

    private Guards() {}

    /**
     * The guards of a route.
     *
     * @param policies the route's
     * @param deniesWithoutRule see {@link io.weir.config.model.Defaults}
     */
    public static Set<String> of(Collection<Policy> policies, boolean deniesWithoutRule) {
        Set<String> guards = new HashSet<>();
        policies.stream()
                .filter(policy -> PolicyKind.of(policy).has(PolicyKind.Rule.GUARDS))
                .map(Policy::name)
                .forEach(guards::add);
        if (deniesWithoutRule && policies.stream().noneMatch(policy -> policy instanceof Policy.Authorize)) {
            guards.add(NO_RULE);
        }
        return guards;
    }

    /** CORS opens a route to pages of other origins: a route without it is the stricter one. */
    public static Set<String> opens(Collection<Policy> policies) {
        Set<String> opens = new HashSet<>();
        policies.stream()
                .filter(BrowserPolicy.Cors.class::isInstance)
                .map(Policy::name)
                .forEach(opens::add);
        return opens;
    }
}
