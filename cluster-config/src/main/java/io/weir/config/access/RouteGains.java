package io.weir.config.access;

import io.weir.config.model.Api;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The gains from the rules of routes, and from which requests they match. */
final class RouteGains {
    private static final String OTHER_REQUESTS = "the route matches other requests";

    private final AccessGains gains;
    private final BackendGains backends;

    /** By the present name. */
    private final Map<String, RouteDescription> formers = new HashMap<>();

    /** They no longer get all of their requests. */
    private final List<RouteDescription> vacated = new ArrayList<>();

    private RouteGains(AccessGains gains) {
        this.gains = gains;
        backends = new BackendGains(gains);
    }

    static void compare(AccessGains gains) {
        RouteGains routes = new RouteGains(gains);
        routes.pair();
        gains.after.routes().forEach(routes::compareRoute);
        routes.compareOrder();
        routes.compareSuccessors();
    }

    /** A route keeps its name, or else all of its match. */
    private void pair() {
        Map<String, RouteDescription> gone = new LinkedHashMap<>();
        gains.before.routes().forEach(route -> gone.put(route.name(), route));
        gains.after
                .routes()
                .forEach(route -> Optional.ofNullable(gone.remove(route.name()))
                        .ifPresent(former -> formers.put(route.name(), former)));
        Map<String, RouteDescription> byMatch = new HashMap<>();
        gone.values().forEach(route -> byMatch.put(route.match().toString(), route));
        for (RouteDescription route : gone.isEmpty() ? List.<RouteDescription>of() : gains.after.routes()) {
            RouteDescription renamed = formers.containsKey(route.name())
                    ? null
                    : byMatch.remove(route.match().toString());
            if (renamed != null) {
                formers.put(route.name(), renamed);
                gone.remove(renamed.name());
            }
        }
        gone.values().forEach(route -> vacated.add(withDefaultPaths(route)));
    }

    private void compareRoute(RouteDescription route) {
        RouteDescription former = formers.get(route.name());
        if (former == null) {
            gains.add(route, List.of(), "the route is new");
            return;
        }
        boolean moved = !former.match().equals(route.match());
        if (moved && !isWithin(route, former) || isVersionWider(route, former)) {
            gains.add(route, List.of(), OTHER_REQUESTS);
        } else {
            gains.add(route, gains.before.exact(former), "");
            backends.compare(route, former);
        }
        if (moved && !(isWithin(former, route) && isAtLeastAsOpen(route.match(), former.match()))) {
            vacated.add(former);
        } else if (isDefaultByPath(former) && !isDefaultByPath(route)) {
            vacated.add(withDefaultPaths(former));
        }
    }

    private static boolean isDefaultByPath(RouteDescription route) {
        return route.version()
                .filter(version ->
                        version.own().isDefault() && version.api().versioning().by() == Api.By.PATH)
                .isPresent();
    }

    /** The default version of an API also gets the paths that name no version. */
    private static RouteDescription withDefaultPaths(RouteDescription route) {
        if (!isDefaultByPath(route)) {
            return route;
        }
        Api api = route.version().orElseThrow().api();
        return new RouteDescription(
                route.name(), api.match(api.basePath()), route.policies(), route.route(), route.version());
    }

    /** All that decides which route gets a request, except the hosts and what is a condition of grants. */
    private static String place(RouteDescription route) {
        Route.Match match = route.match();
        Route.Match.Extras extras = match.extras();
        // Regular expressions are equal only as text.
        return List.of(
                        match.pathText(),
                        match.headers(),
                        match.query(),
                        match.cookies(),
                        match.priority(),
                        extras.rank(),
                        extras.sites(),
                        extras.scheme(),
                        extras.uri(),
                        extras.not(),
                        extras.internal())
                .toString();
    }

    private static boolean isWithin(RouteDescription route, RouteDescription other) {
        List<String> hosts = route.match().hosts();
        List<String> allowed = other.match().hosts();
        // A route that names its hosts wins against those that do not.
        return place(route).equals(place(other)) && hosts.isEmpty() == allowed.isEmpty() && allowed.containsAll(hosts);
    }

    private static boolean isVersionWider(RouteDescription route, RouteDescription former) {
        if (route.version().isEmpty() || former.version().isEmpty()) {
            return false;
        }
        Api.Version now = route.version().get().own();
        Api.Version before = former.version().get().own();
        return now.isDefault() && !before.isDefault()
                || now.sunset().orElse(LocalDate.MAX).isAfter(before.sunset().orElse(LocalDate.MAX))
                || !route.version()
                        .get()
                        .api()
                        .versioning()
                        .equals(former.version().get().api().versioning());
    }

    private static boolean isAtLeastAsOpen(Route.Match match, Route.Match former) {
        return RoutePaths.hasAllMethods(match, former)
                && RoutePaths.hasAll(match.listeners(), former.listeners())
                && RoutePaths.hasAll(match.extras().addresses(), former.extras().addresses());
    }

    /** Among routes with regular expressions or equal ranks, the earlier one wins. */
    private void compareOrder() {
        List<RouteDescription> ordered = gains.after.routes().stream()
                .filter(route -> RoutePaths.dependsOnOrder(route.match()) && formers.containsKey(route.name()))
                .toList();
        Map<String, Integer> oldPlaces = new HashMap<>();
        if (ordered.size() > 1) {
            gains.before.routes().forEach(route -> oldPlaces.put(route.name(), oldPlaces.size()));
        }
        int[] places = ordered.stream()
                .mapToInt(route -> oldPlaces.getOrDefault(
                        formers.getOrDefault(route.name(), route).name(), 0))
                .toArray();
        int lowestLater = Integer.MAX_VALUE;
        for (int i = places.length - 1; i >= 0; lowestLater = Math.min(lowestLater, places[i--])) {
            for (int later = i + 1; lowestLater < places[i] && later < places.length; later++) {
                RouteDescription overtaken = gains.before.routes().get(places[later]);
                if (places[later] < places[i]
                        && RoutePaths.mayOverlap(ordered.get(i).match(), overtaken.match())) {
                    takesOver(ordered.get(i), overtaken);
                }
            }
        }
    }

    private void compareSuccessors() {
        if (!vacated.isEmpty()) {
            RoutePaths paths = new RoutePaths(gains.after.routes().stream()
                    .map(RouteGains::withDefaultPaths)
                    .toList());
            for (RouteDescription former : vacated) {
                paths.successorsOf(former).stream()
                        .filter(route -> !formers.getOrDefault(route.name(), route)
                                .name()
                                .equals(former.name()))
                        .forEach(route -> takesOver(route, former));
            }
        }
    }

    /** That matters if the requests reach the same upstream or endpoint, or did not reach any. */
    private void takesOver(RouteDescription route, RouteDescription former) {
        boolean shielded = !former.forwards()
                && (route.forwards() || route.route().flatMap(Route::files).isPresent());
        if (shielded || backends.shareServer(route, former)) {
            Grant place = Grant.ANYONE.with(Access.place(former.match()));
            gains.add(
                    route,
                    gains.after.exact(route).stream()
                            .flatMap(grant -> grant.and(place).stream())
                            .toList(),
                    shielded ? List.of() : gains.before.exact(former),
                    "it gets requests of the route " + former.name());
        }
    }
}
