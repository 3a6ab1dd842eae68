package io.weir.config.access;

import io.weir.config.expression.Variables;
import io.weir.config.model.AccessRule;
import io.weir.config.model.Api;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Warns of routes whose rewritten paths reach what another route guards. Guards see only the path that the client sends. */
public final class Bypasses {
    private Bypasses() {}

    /** The prefix that a backend gets for one that clients send, each with a slash at its end. */
    private record Mapping(String sent, String received) {}

    public static List<String> warnings(GatewayConfig config, List<RouteDescription> routes) {
        if (routes.stream().noneMatch(route -> mapping(route).isPresent())) {
            return List.of();
        }
        Access access = new Access(config, false);
        RoutePaths paths = new RoutePaths(routes);
        List<String> lines = new ArrayList<>();
        for (RouteDescription route : routes) {
            mapping(route).ifPresent(mapping -> {
                paths.below(mapping.received)
                        .filter(other -> isAvoided(other, route, mapping, access, paths))
                        .findFirst()
                        .ifPresent(other -> lines.add(route.label() + ": its backend gets " + mapping.sent + " as "
                                + mapping.received + ", so clients can avoid the access rules of " + other.label()
                                + "; " + remedy(other, mapping)));
                if (route.version().isPresent()) {
                    route.version().get().api().policies().stream()
                            .filter(name -> route.policies(Policy.Authorize.class)
                                    .anyMatch(policy -> policy.name().equals(name) && readsOnly(policy, mapping)))
                            .forEach(name ->
                                    lines.add(route.label() + ": \"" + name + "\" tests paths below " + mapping.received
                                            + ", but reads the path that the client sends; let it test those below "
                                            + mapping.sent + " too"));
                }
            });
        }
        return lines;
    }

    private static String remedy(RouteDescription avoided, Mapping mapping) {
        String path = avoided.match().path();
        String rest = path.substring(Math.min(mapping.received.length(), path.length()));
        return rest.equals("**")
                ? "give it those rules too"
                : "add a route with those rules for " + mapping.sent + rest;
    }

    private static boolean isAvoided(
            RouteDescription other, RouteDescription route, Mapping mapping, Access access, RoutePaths paths) {
        String sent = mapping.sent + RoutePaths.prefix(other.match()).substring(mapping.received.length());
        // The version that the backend has may take other credentials than an adapted one, on purpose.
        return (other.version().isEmpty()
                        || !route.policies()
                                .containsAll(
                                        other.policies(Policy.Authorize.class).toList())
                        || !route.has(Policy.Authenticate.class))
                && mapping(other).isEmpty()
                && other.upstreams().stream().anyMatch(route.upstreams()::contains)
                && access.grants(route).stream().anyMatch(grant -> grant.without(access.grants(other).stream()
                                .map(Grant::withoutPlace)
                                .toList())
                        .isPresent())
                && paths.below(sent)
                        .noneMatch(closer -> !closer.name().equals(route.name())
                                && RoutePaths.prefix(closer.match()).equals(sent));
    }

    private static boolean readsOnly(Policy.Authorize policy, Mapping mapping) {
        return policy.rule()
                .has(rule -> rule instanceof AccessRule.Cel cel
                        && cel.variables().contains(Variables.PATH)
                        && cel.text().contains(mapping.received)
                        && !cel.text().contains(mapping.sent));
    }

    private static Optional<Mapping> mapping(RouteDescription route) {
        String sent = RoutePaths.prefix(route.match());
        if (!route.match().path().equals(sent + "**")) {
            return Optional.empty();
        }
        Optional<String> received = route.version().isPresent()
                ? route.version()
                        .filter(version -> version.isAdapted()
                                && version.api().versioning().by() == Api.By.PATH
                                && version.backend().rewrite().isEmpty())
                        .map(version -> RoutePaths.prefix(version.api().matchOf(version.backend())))
                : route.route()
                        .flatMap(Route::rewrite)
                        .filter(rewrite -> sent.startsWith(rewrite.barePrefix() + "/"))
                        .map(rewrite -> rewrite.bareReplacement()
                                + sent.substring(rewrite.barePrefix().length()));
        return received.filter(path -> !path.equals(sent)).map(path -> new Mapping(sent, path));
    }
}
