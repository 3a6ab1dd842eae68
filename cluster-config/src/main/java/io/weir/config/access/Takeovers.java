package io.weir.config.access;

import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Finds the routes whose requests a new one would get, and with them their cookies and credentials. */
public final class Takeovers {
    private final RoutePaths paths;

    public Takeovers(List<RouteDescription> routes) {
        paths = new RoutePaths(routes);
    }

    /** Methods make no difference to cookies. A fixed response for all paths, such as a 404, only stands in for missing routes. */
    public Optional<RouteDescription> by(RouteDescription route) {
        String path = route.match().path();
        String lower = path.toLowerCase(Locale.ROOT); // most backends read /Admin as /admin
        return by(route, path).or(() -> lower.equals(path) ? Optional.empty() : by(route, lower));
    }

    private Optional<RouteDescription> by(RouteDescription route, String path) {
        Route.Match match = route.match();
        Route.Match anyMethod = new Route.Match(
                match.hosts(),
                path,
                List.of(),
                match.headers(),
                match.query(),
                match.listeners(),
                match.cookies(),
                match.pathRegex(),
                match.priority(),
                match.extras());
        return paths
                .successorsOf(
                        new RouteDescription(route.name(), anyMethod, route.policies(), route.route(), route.version()))
                .stream()
                .filter(other -> !standsIn(other))
                .findFirst();
    }

    private static boolean standsIn(RouteDescription route) {
        return route.match().pathText().equals("/" + RoutePaths.REST)
                && route.route()
                        .filter(own -> own.files().isEmpty() && own.target().isEmpty())
                        .isPresent()
                && !route.forwards();
    }
}
