package io.weir.node.routing.decide;

import io.weir.config.model.AccessRule;
import io.weir.config.model.Consumer;
import io.weir.config.model.PathHandling;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.PolicyKind;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A route's security properties for {@link PathGuards}.
 *
 * @param guards names of restricting policies; more is stricter
 * @param opens names of permitting policies (CORS); fewer is stricter
 * @param reading how its backends may normalize a path ({@link PathInterpretation}); -1 if it has none
 * @param naming the guards that can name a portal customer, and so open the route to it
 * @param needsNaming whether a portal customer is denied unless one of those names it
 */
public record GuardedRoute(
        Set<String> guards, Set<String> opens, int reading, Set<String> naming, boolean needsNaming) {
    private static final int NO_BACKEND = -1;

    public GuardedRoute {
        guards = Set.copyOf(guards);
        opens = Set.copyOf(opens);
        naming = Set.copyOf(naming);
    }

    /** @param ignored path differences that the backends may ignore */
    public static GuardedRoute forwarding(Set<String> guards, Set<String> opens, Set<PathHandling.Aspect> ignored) {
        return new GuardedRoute(guards, opens, PathInterpretation.of(ignored), Set.of(), false);
    }

    /** For a route to which the gateway responds itself. */
    public static GuardedRoute local(Set<String> guards, Set<String> opens) {
        return new GuardedRoute(guards, opens, NO_BACKEND, Set.of(), false);
    }

    /** @param hasPortal without one, a rule is taken to name customers only if it is that of a plan or has their group */
    public GuardedRoute withCustomers(RouteDescription route, boolean hasPortal) {
        Set<String> rules = route.policies(Policy.Authorize.class)
                .filter(policy -> Policy.isImplied(policy.name())
                        ? Plan.admitsCustomers(policy)
                        : policy.rule().has(new AccessRule.Group(Consumer.SIGNED_UP_GROUP)::equals)
                                || hasPortal && policy.rule().requiresIdentity())
                .map(Policy::name)
                .collect(Collectors.toSet());
        return new GuardedRoute(guards, opens, reading, rules, route.needsRuleForCustomers());
    }

    boolean hasBackend() {
        return reading != NO_BACKEND;
    }

    /** Whether this route may deny a request that {@code other} admits. For portal customers, it can with fewer guards too. */
    boolean isStricterThan(GuardedRoute other) {
        return !isNoStricterThan(other) || needsNaming && !guards.containsAll(other.naming);
    }

    /** Whether {@code other} has all restrictions of this route. */
    boolean isNoStricterThan(GuardedRoute other) {
        return other.guards.containsAll(guards) && opens.containsAll(other.opens);
    }

    /**
     * Identifies the policies that restrict access, as opposed to transforming messages. Synthetic names contain a space,
     * so they cannot collide with configured ones.
     */
    public static final class Guards {
        /** The gateway rejects every request of the route itself. */
        public static final String REJECTS = "rejects all";

        private static final String NO_RULE = "without rule";

        private Guards() {}

        /**
         * The guards of a route.
         *
         * @param policies the route's
         * @param deniesWithoutRule see {@link io.weir.config.model.GatewayConfig.Defaults}
         */
        public static Set<String> of(Collection<Policy> policies, boolean deniesWithoutRule) {
            Set<String> guards = new HashSet<>();
            policies.stream()
                    .filter(policy -> PolicyKind.of(policy).has(PolicyKind.Rule.GUARDS) && !policy.declaresOpen())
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
                    .filter(policy -> PolicyKind.of(policy).has(PolicyKind.Rule.OPENS))
                    .map(Policy::name)
                    .forEach(opens::add);
            return opens;
        }
    }
}
