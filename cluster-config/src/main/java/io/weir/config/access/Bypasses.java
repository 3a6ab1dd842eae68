package io.weir.config.access;

import io.weir.config.model.ClosedRoute;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Keeps the rule that a guard covers every way to its resource, unless that way is declared open. A way is a route that a client can
 * choose in place of another one by a header, a parameter or a cookie, or one of its {@link Aliases}. A route for some of the paths of
 * another one is no way to the others. What restricts access or takes money closes such a way; a limit only gets a warning.
 */
public final class Bypasses {
    private static final String OR_OPEN =
            "; or, to declare it open, a policy with `authorize: { anyone: true }` in its policies";

    private final Access access;
    private final RouteGuards guards;
    private final boolean closes;

    private Bypasses(GatewayConfig config, boolean closes) {
        access = new Access(config.with(config.routes(), Map.of()), false);
        guards = new RouteGuards(access, closes);
        this.closes = closes;
    }

    public static Map<String, ClosedRoute> closedRoutes(GatewayConfig config) {
        Map<String, ClosedRoute> closed = new HashMap<>();
        search(
                config,
                true,
                (route, way) ->
                        closed.putIfAbsent(route.name(), new ClosedRoute(way.reason(), way.remedy() + OR_OPEN)));
        return closed;
    }

    /** Of the routes that are not closed. */
    public static List<String> warnings(GatewayConfig config) {
        Stream.Builder<String> lines = Stream.builder();
        search(config, false, (route, way) -> {
            if (!config.closed().containsKey(route.name())) {
                lines.add(way.toString());
            }
        });
        return lines.build().toList();
    }

    private static void search(GatewayConfig config, boolean closes, BiConsumer<RouteDescription, ClosedRoute> found) {
        boolean hasChoices = config.routes().stream().anyMatch(route -> isChosenByClient(route.match()));
        boolean hasAliases = mayChangePaths(config);
        if (hasChoices || hasAliases) {
            Bypasses bypasses = new Bypasses(config, closes);
            if (!bypasses.guards.mayDiffer()) {
                return;
            }
            if (hasChoices) {
                bypasses.findChoices(found);
            }
            if (hasAliases) {
                bypasses.findAliases(found);
            }
        }
    }

    private static boolean isChosenByClient(Route.Match match) {
        return !(match.headers().isEmpty()
                        && match.query().isEmpty()
                        && match.cookies().isEmpty())
                && match.extras().addresses().isEmpty()
                && !match.methods().equals(List.of("OPTIONS"));
    }

    private static boolean mayChangePaths(GatewayConfig config) {
        return !config.apis().isEmpty()
                || config.policies().stream()
                        .anyMatch(policy -> policy instanceof RewritePolicy rewrite
                                && rewrite.request().path().isPresent())
                || config.routes().stream()
                        .anyMatch(route -> route.rewrite().isPresent() || route.action() instanceof Route.Action.Split);
    }

    private Stream<RouteDescription> undeclared() {
        return access.routes().stream()
                .filter(route ->
                        !route.match().isInternal() && !guards.of(route).isDeclaredOpen());
    }

    private void findChoices(BiConsumer<RouteDescription, ClosedRoute> found) {
        EnclosingRoutes enclosing = new EnclosingRoutes(access.routes());
        undeclared()
                .filter(route -> isChosenByClient(route.match()) && serves(route))
                .forEach(route -> enclosing.of(route).stream()
                        .filter(usual -> serves(usual) && !(closes && isExceptionOf(route, usual)))
                        .flatMap(usual -> way(
                                route, usual, "any client can choose it instead of " + usual.label(), Optional.empty())
                                .stream())
                        .findFirst()
                        .ifPresent(way -> found.accept(route, way)));
    }

    private static boolean serves(RouteDescription route) {
        return route.forwards() || route.route().flatMap(Route::files).isPresent();
    }

    /** Whether it singles out some paths of the same backend, as the route of a webhook does. That is a public path with a condition. */
    private static boolean isExceptionOf(RouteDescription route, RouteDescription usual) {
        return route.match().pathRegex().isEmpty()
                && !RoutePaths.covers(route.match().path(), usual.match().path())
                && route.forwards()
                && usual.upstreams().equals(route.upstreams());
    }

    private void findAliases(BiConsumer<RouteDescription, ClosedRoute> found) {
        Aliases aliases = new Aliases(access, guards);
        undeclared()
                .flatMap(route -> aliases.of(route).stream())
                .forEach(own -> aliases.findBehind(
                                own, closes, other -> ofPathRules(own, other).or(() -> way(own, other)))
                        .ifPresent(way -> found.accept(own.route(), way)));
    }

    private Optional<ClosedRoute> way(BackendPaths own, BackendPaths other) {
        return way(
                own.route(),
                other.route(),
                "its backend gets "
                        + (own.sent().equals(own.received())
                                ? "the same requests as through "
                                        + other.route().label()
                                : own.sent() + " as " + own.received()),
                Optional.of(own.sentFor(other)).filter(part -> !RoutePaths.covers(other.pattern(), own.pattern())));
    }

    /** @param part the paths of the route that lead to the other one, unless all do */
    private Optional<ClosedRoute> way(
            RouteDescription route, RouteDescription other, String how, Optional<String> part) {
        List<String> avoided = guards.avoided(route, other, part.isEmpty());
        return avoided.isEmpty()
                ? Optional.empty()
                : Optional.of(new ClosedRoute(
                        route.label() + ": " + how + ", so clients can avoid " + String.join(" and ", avoided) + " of "
                                + other.label(),
                        part.map(paths -> "a route for " + paths + " with ").orElse("")
                                + guards.needed(route, other, part.isEmpty())));
    }

    /** A rule reads the path that the client sends. So it protects nothing on an alias, unless it has the paths of that too. */
    private static Optional<ClosedRoute> ofPathRules(BackendPaths own, BackendPaths other) {
        for (Policy.Authorize policy : other.route()
                .policies(Policy.Authorize.class)
                .filter(own.route().policies()::contains)
                .toList()) {
            List<String> tested = policy.rule().pathTexts().orElse(List.of()).stream()
                    .map(text -> text.startsWith("^") ? text.substring(1) : text)
                    .toList();
            for (String path : tested) {
                Optional<String> untested =
                        other.receivedFor(path).flatMap(own::sentFor).filter(alias -> !tested.contains(alias));
                if (untested.isPresent()) {
                    return Optional.of(new ClosedRoute(
                            own.route().label() + ": \"" + policy.name() + "\" tests paths below " + other.sent()
                                    + ", but reads the path that the client sends",
                            "a rule that tests " + untested.get() + " too"));
                }
            }
        }
        return Optional.empty();
    }
}
