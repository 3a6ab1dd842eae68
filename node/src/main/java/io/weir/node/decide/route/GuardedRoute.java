package io.weir.node.decide.route;

import io.weir.config.model.PathHandling;
import java.util.Set;

/**
 * A route's security properties for {@link PathGuards}.
 *
 * @param guards names of restricting policies; more is stricter
 * @param opens names of permitting policies (CORS); fewer is stricter
 * @param reading how its backends may normalize a path ({@link PathReading}); -1 if it has none
 */
public record GuardedRoute(Set<String> guards, Set<String> opens, int reading) {
    private static final int NO_BACKEND = -1;

    public GuardedRoute {
        guards = Set.copyOf(guards);
        opens = Set.copyOf(opens);
    }

    /** @param ignored path differences that the backends may ignore */
    public static GuardedRoute forwarding(Set<String> guards, Set<String> opens, Set<PathHandling.Aspect> ignored) {
        return new GuardedRoute(
                guards, opens, ignored.stream().mapToInt(PathReading::of).reduce(0, (a, b) -> a | b));
    }

    /** For a route to which the gateway responds itself. */
    public static GuardedRoute answering(Set<String> guards, Set<String> opens) {
        return new GuardedRoute(guards, opens, NO_BACKEND);
    }

    boolean hasBackend() {
        return reading != NO_BACKEND;
    }

    /** Whether this route admits every request that {@code other} admits. */
    boolean isWithin(GuardedRoute other) {
        return other.guards.containsAll(guards) && opens.containsAll(other.opens);
    }
}
