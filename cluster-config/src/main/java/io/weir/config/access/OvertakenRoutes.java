package io.weir.config.access;

import io.weir.config.model.Route.Match;
import io.weir.config.model.RouteDescription;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the guarded routes for some paths of another one that lose their requests to it, because of its priority or its hosts. */
final class OvertakenRoutes {
    private final RoutePaths all;
    private final RoutePaths guarded;
    private final RoutePaths guardedForAnyHost;
    private final int lowestPriority;

    OvertakenRoutes(List<RouteDescription> routes, RouteGuards guards) {
        List<RouteDescription> withGuards =
                routes.stream().filter(route -> !guards.of(route).isEmpty()).toList();
        all = new RoutePaths(routes);
        guarded = new RoutePaths(withGuards);
        guardedForAnyHost = new RoutePaths(withGuards.stream()
                .filter(route -> route.match().hosts().isEmpty())
                .toList());
        lowestPriority = withGuards.stream()
                .mapToInt(route -> route.match().priority())
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    /** @param usual the routes that get its requests otherwise. A route that loses to one of those has none to lose */
    Stream<RouteDescription> by(RouteDescription route, Collection<RouteDescription> usual) {
        Match match = route.match();
        Stream<RouteDescription> byHost = match.hosts().isEmpty()
                ? Stream.empty()
                : below(guardedForAnyHost, match, other -> other.priority() == match.priority());
        return Stream.concat(byPriority(route), byHost)
                .filter(other -> usual.stream().noneMatch(wider -> wins(wider.match(), other.match())));
    }

    Stream<RouteDescription> byPriority(RouteDescription route) {
        Match match = route.match();
        return match.priority() <= lowestPriority
                ? Stream.empty()
                : below(guarded, match, other -> other.priority() < match.priority());
    }

    private Stream<RouteDescription> below(RoutePaths routes, Match match, Predicate<Match> loses) {
        return routes.below(RoutePaths.prefix(match))
                .filter(other -> loses.test(other.match())
                        && other.match().fieldCount() == 0
                        && RoutePaths.mayOverlap(match, other.match())
                        && !RoutePaths.covers(other.match().path(), match.path())
                        && !isTakenOver(match, other.match()));
    }

    /** Its regex or its {@code not} may leave out all paths of a route that it overlaps. */
    static boolean hasPathsOf(Match match, Match other) {
        List<PathSet> excluded = match.extras().not().stream()
                .filter(not -> RoutePaths.hasAllBesidesPath(not, match, other))
                .map(PathSet::of)
                .toList();
        return match.pathRegex().isEmpty() && excluded.isEmpty()
                || PathSet.of(other).samples().stream()
                        .filter(path -> excluded.stream().noneMatch(not -> not.has(path)))
                        .anyMatch(match.pathRegex().map(PathSet::new).orElse(PathSet.ALL)::has);
    }

    private static boolean wins(Match one, Match other) {
        return one.priority() > other.priority()
                || (one.priority() == other.priority()
                        && !one.hosts().isEmpty()
                        && other.hosts().isEmpty());
    }

    /** Whether a third route has those paths, and wins over the first one. It is then judged by itself. */
    private boolean isTakenOver(Match match, Match guard) {
        return all.at(RoutePaths.prefix(guard)).stream()
                .map(RouteDescription::match)
                .anyMatch(third -> !third.equals(match)
                        && !wins(match, third)
                        && RoutePaths.covers(third.path(), guard.path())
                        && match.headers().containsAll(third.headers())
                        && match.query().containsAll(third.query())
                        && match.cookies().containsAll(third.cookies())
                        && RoutePaths.hasAll(third.hosts(), match.hosts())
                        && RoutePaths.hasAll(third.methods(), guard.methods()));
    }
}
