package io.weir.node.routing;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.parse.PolicyKind;
import io.weir.node.routing.decide.GuardedRoute;
import io.weir.node.routing.decide.PathGuards;
import io.weir.node.state.RoutePlan;
import io.weir.protocol.http.RequestHead;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Keeps a file from a route that lacks the guards of the file's own path. Limits do not count. Immutable. */
final class FileGuards {
    private final PathGuards paths;
    private final List<GuardedRoute> routes;
    private final Set<String> limits;
    /** The routes that can guard a file: those with files, and those that reject some paths. */
    private final BitSet guarding = new BitSet();

    /** @param routes and {@code plans} are indexed by route number */
    FileGuards(GatewayConfig document, PathGuards paths, List<GuardedRoute> routes, List<RoutePlan> plans) {
        this.paths = paths;
        this.routes = routes;
        Set<String> withFiles = document.routes().stream()
                .filter(route -> route.files().isPresent())
                .map(Route::name)
                .collect(Collectors.toSet());
        limits = withFiles.isEmpty()
                ? Set.of()
                : document.policies().stream()
                        .filter(policy -> PolicyKind.of(policy).has(PolicyKind.Rule.ONLY_LIMITS))
                        .map(Policy::name)
                        .collect(Collectors.toSet());
        for (RoutePlan plan : withFiles.isEmpty() ? List.<RoutePlan>of() : plans) {
            Set<String> guards = routes.get(plan.id()).guards();
            guarding.set(
                    plan.id(),
                    withFiles.contains(plan.name())
                            ? !limits.containsAll(guards)
                            : guards.contains(GuardedRoute.Guards.REJECTS)
                                    && !plan.path().equals("/**"));
        }
    }

    boolean isGuarded(int route, String path, RequestHead head) {
        return !guarding.isEmpty()
                && paths.anyRouteOf(path, route, head, other -> guarding.get(other) && lacks(route, other));
    }

    private boolean lacks(int route, int other) {
        Set<String> own = routes.get(route).guards();
        return routes.get(other).guards().stream().anyMatch(guard -> !own.contains(guard) && !limits.contains(guard));
    }
}
