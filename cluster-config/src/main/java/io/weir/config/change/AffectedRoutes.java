package io.weir.config.change;

import io.weir.config.change.ConfigDiff.ResourceChange;
import io.weir.config.change.ConfigDiff.ResourceChange.Kind;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the routes whose responses a change can affect. Pure. */
public final class AffectedRoutes {
    /** Stands for all routes. */
    public static final String ALL = "*";

    private static final int MAX = 1_000;

    private final Map<Kind, Set<String>> changed = new HashMap<>();

    private AffectedRoutes(List<ResourceChange> changes) {
        changes.forEach(change ->
                changed.computeIfAbsent(change.kind(), _ -> new HashSet<>()).add(change.name()));
    }

    /** Sorted names as usage has them: a version of an API is {@code API/VERSION}. Includes removed routes, whose requests others take over. */
    public static List<String> between(GatewayConfig before, GatewayConfig after) {
        AffectedRoutes affected = new AffectedRoutes(ConfigDiff.between(before, after));
        if (Stream.of(Kind.LISTENER, Kind.CERTIFICATE, Kind.DEFAULTS).anyMatch(affected.changed::containsKey)
                || after.listeners().stream().anyMatch(listener -> affected.usesPolicy(listener.policies()))) {
            return List.of(ALL);
        }
        Set<String> names = new TreeSet<>();
        affected.collect(before, names);
        affected.collect(after, names);
        return names.size() > MAX ? List.of(ALL) : List.copyOf(names);
    }

    /** Also the routes that authenticate, if a consumer has changed. */
    public static List<String> withCallers(GatewayConfig before, GatewayConfig after) {
        List<String> routes = between(before, after);
        if (routes.contains(ALL) || before.consumers().equals(after.consumers())) {
            return routes;
        }
        Set<String> names = new TreeSet<>(routes);
        RouteDescription.of(after).stream()
                .filter(route -> route.has(Policy.Authenticate.class))
                .forEach(route -> names.add(route.name()));
        return names.size() > MAX ? List.of(ALL) : List.copyOf(names);
    }

    /** @param affected a result of {@link #between} */
    public static boolean includeAny(List<String> affected, List<String> routes) {
        return affected.contains(ALL) || !Collections.disjoint(affected, routes);
    }

    private void collect(GatewayConfig config, Set<String> names) {
        for (RouteDescription route : RouteDescription.of(config)) {
            boolean edited = route.version()
                    .map(version -> has(Kind.API, version.api().name()))
                    .orElseGet(() -> has(Kind.ROUTE, route.name()));
            if (edited
                    || route.allPolicies().stream().anyMatch(this::isChanged)
                    || route.branches().stream().anyMatch(branch -> usesUpstream(branch.action()))) {
                names.add(route.name());
            }
        }
    }

    private boolean isChanged(Policy policy) {
        return has(Kind.POLICY, policy.name())
                || policy.upstreams().stream().anyMatch(upstream -> has(Kind.UPSTREAM, upstream))
                || policy.name().equals(Plan.POLICY) && changed.containsKey(Kind.PLAN);
    }

    private boolean usesPolicy(List<String> policies) {
        return policies.stream().anyMatch(name -> has(Kind.POLICY, name));
    }

    /** A mirror has no effect on responses. */
    private boolean usesUpstream(Route.Action action) {
        return action instanceof Route.Action.Forward forward
                && forward.targets().stream().anyMatch(target -> has(Kind.UPSTREAM, target.upstream()));
    }

    private boolean has(Kind kind, String name) {
        return changed.getOrDefault(kind, Set.of()).contains(name);
    }
}
