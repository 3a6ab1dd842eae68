package io.weir.config.access;

import io.weir.config.model.Api;
import io.weir.config.model.ClosedRoute;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the rule that a guard covers every way to its resource, unless that way is declared open. A way is a route that a client can
 * choose in place of another one by a header, a parameter or a cookie, or one of its {@link Aliases}. A route for some of the paths of
 * another one is no way to the others. What restricts access or takes money closes such a way; a limit only gets a warning.
 */
public final class Bypasses {
    private static final String OR_OPEN =
            "; or, to declare it open, a policy with `authorize: { anyone: true }` in its policies";

    /** Finds the parts of a regex that concern a query. */
    private static final Pattern QUERY = Pattern.compile("=|&|\\\\\\?|\\[\\?");

    private final Access access;
    private final RouteGuards guards;
    private final boolean closes;

    /** The routes of a team, if the search is for its ways into those of others. A team cannot declare these open. */
    private final @Nullable Predicate<RouteDescription> team;

    private @Nullable AliasPaths samples;

    private Bypasses(GatewayConfig config, boolean closes, @Nullable Predicate<RouteDescription> team) {
        this.team = team;
        access = new Access(config.with(config.routes(), Map.of()), false);
        guards = new RouteGuards(access, closes);
        this.closes = closes;
    }

    public static Map<String, ClosedRoute> closedRoutes(GatewayConfig config) {
        Map<String, ClosedRoute> closed = new HashMap<>();
        search(
                config,
                true,
                null,
                (route, way) ->
                        closed.putIfAbsent(route.name(), new ClosedRoute(way.reason(), way.remedy() + OR_OPEN)));
        return closed;
    }

    /** Of the routes that are not closed. */
    public static List<String> warnings(GatewayConfig config) {
        Stream.Builder<String> lines = Stream.builder();
        search(config, false, null, (route, way) -> {
            if (!config.closed().containsKey(route.name())) {
                lines.add(way.toString());
            }
        });
        return lines.build().toList();
    }

    /** How the routes of a team lead around the guards of other routes, whichever policies they have in their place. */
    public static Set<String> ofTeam(GatewayConfig config, Predicate<RouteDescription> team) {
        Set<String> reasons = new LinkedHashSet<>();
        search(config, true, team, (_, way) -> reasons.add(way.reason()));
        return reasons;
    }

    private static void search(
            GatewayConfig config,
            boolean closes,
            @Nullable Predicate<RouteDescription> team,
            BiConsumer<RouteDescription, ClosedRoute> found) {
        boolean hasChoices = config.routes().stream()
                .anyMatch(route -> isChosenByClient(route.match())
                        || (team != null && route.match().priority() != 0));
        boolean hasAliases = mayChangePaths(config);
        if (hasChoices || hasAliases) {
            Bypasses bypasses = new Bypasses(config, closes, team);
            if (!bypasses.guards.mayDiffer()) {
                return;
            }
            if (hasChoices) {
                bypasses.findChoices(found);
            }
            if (hasAliases) {
                bypasses.findAliases(found);
                bypasses.findVersions(found);
                bypasses.findDefaultVersions(found);
            }
        }
    }

    private static boolean isChosenByClient(Route.Match match) {
        return match.fieldCount() > 0
                && readsFields(match)
                && match.extras().addresses().isEmpty()
                && !match.methods().equals(List.of("OPTIONS"));
    }

    private static boolean readsFields(Route.Match match) {
        return !(match.headers().isEmpty()
                        && match.query().isEmpty()
                        && match.cookies().isEmpty())
                || match.extras()
                        .uri()
                        .filter(regex -> QUERY.matcher(regex.pattern()).find())
                        .isPresent()
                || match.extras().not().stream().anyMatch(Bypasses::readsFields);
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
                .filter(route -> !route.match().isInternal())
                .filter(route -> team == null ? !guards.of(route).isDeclaredOpen() : team.test(route));
    }

    private void findChoices(BiConsumer<RouteDescription, ClosedRoute> found) {
        EnclosingRoutes enclosing = new EnclosingRoutes(access.routes());
        OvertakenRoutes overtaken = new OvertakenRoutes(access.routes(), guards);
        undeclared().filter(Bypasses::serves).forEach(route -> {
            Stream<ClosedRoute> ways = Stream.empty();
            if (isChosenByClient(route.match())) {
                Set<RouteDescription> usual = enclosing.of(route);
                ways = Stream.concat(
                        usual.stream()
                                .filter(other -> serves(other) && !(closes && isExceptionOf(route, other)))
                                .flatMap(other -> choice(route, other, Optional.empty())),
                        overtaken.by(route, usual).flatMap(other -> overtaking(route, other)));
            } else if (team != null) {
                ways = overtaken.byPriority(route).flatMap(other -> overtaking(route, other));
            }
            ways.findFirst().ifPresent(way -> found.accept(route, way));
        });
    }

    private Stream<ClosedRoute> overtaking(RouteDescription route, RouteDescription other) {
        String part =
                RoutePaths.pattern(other.match()) + ", with the other conditions and the priority of this one, and";
        return choice(route, other, Optional.of(part))
                .filter(_ -> OvertakenRoutes.hasPathsOf(route.match(), other.match()));
    }

    private Stream<ClosedRoute> choice(RouteDescription route, RouteDescription other, Optional<String> part) {
        return way(route, other, "any client can choose it instead of " + other.label(), part).stream();
    }

    /** Where the path does not have the version, two of them can send the same requests to one backend. One with a guard of its own only gets a warning. */
    private void findVersions(BiConsumer<RouteDescription, ClosedRoute> found) {
        Map<String, List<BackendPaths>> byApi = new HashMap<>();
        for (RouteDescription route : access.routes()) {
            route.version()
                    .filter(version -> version.api().versioning().by() != Api.By.PATH && !version.isAdapted())
                    .ifPresent(version -> BackendPaths.of(route)
                            .ifPresent(byApi.computeIfAbsent(version.api().name(), _ -> new ArrayList<>())::add));
        }
        byApi.values()
                .forEach(versions -> versions.stream()
                        .filter(own -> team == null
                                && !guards.of(own.route()).isDeclaredOpen()
                                && (!closes || guards.of(own.route()).isEmpty()))
                        .forEach(own -> versions.stream()
                                .filter(other -> other.pattern().equals(own.pattern())
                                        && !Collections.disjoint(own.upstreams(), other.upstreams()))
                                .flatMap(other -> choice(own.route(), other.route(), Optional.empty()))
                                .findFirst()
                                .ifPresent(way -> found.accept(own.route(), way))));
    }

    /** A path without a version leads to the default one, but misses the routes and rules for some of its paths. */
    private void findDefaultVersions(BiConsumer<RouteDescription, ClosedRoute> found) {
        undeclared()
                .forEach(route -> route.version()
                        .filter(version -> version.own().isDefault()
                                && version.api().versioning().by() == Api.By.PATH)
                        .flatMap(version -> withoutVersion(route, version.api()))
                        .ifPresent(way -> found.accept(route, way)));
    }

    private Optional<ClosedRoute> withoutVersion(RouteDescription route, Api api) {
        BackendPaths bare = BackendPaths.asSent(
                route.name(), api.match(api.basePath()), route.match().path());
        return samples()
                .below(route.match())
                .filter(other ->
                        RouteGuards.blocks(other) || !Collections.disjoint(route.upstreams(), other.upstreams()))
                .flatMap(other -> {
                    BackendPaths paths =
                            BackendPaths.asSent(other.name(), other.match(), RoutePaths.pattern(other.match()));
                    return ofPathRules(route, other, bare, paths)
                            .or(() -> way(
                                            route,
                                            other,
                                            "its paths can lack the version",
                                            Optional.of(bare.sentFor(paths)))
                                    .filter(_ -> samples().leadsTo(bare, paths)))
                            .stream();
                })
                .findFirst();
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
                                own,
                                closes,
                                other -> ofPathRules(own, other)
                                        .or(() -> way(own, other)
                                                .filter(_ -> samples().leadsTo(own, other))))
                        .or(() -> guards.of(own.route()).readsPath()
                                ? aliases.around(own)
                                        .flatMap(other -> ofPathRules(own, other).stream())
                                        .findFirst()
                                : Optional.empty())
                        .ifPresent(way -> found.accept(own.route(), way)));
    }

    private AliasPaths samples() {
        if (samples == null) {
            samples = new AliasPaths(access.routes());
        }
        return samples;
    }

    private Optional<ClosedRoute> way(BackendPaths own, BackendPaths other) {
        return way(
                own.route(),
                other.route(),
                "its backend gets "
                        + (own.sent().equals(own.received()) || own.isVague()
                                ? "the same requests as through "
                                        + other.route().label()
                                : own.sent() + " as " + own.received()),
                Optional.of(own.sentFor(other))
                        .filter(_ -> !own.isVague())
                        .filter(_ -> !RoutePaths.covers(other.pattern(), own.pattern())));
    }

    /** @param part the paths of the route that lead to the other one, unless all do */
    private Optional<ClosedRoute> way(
            RouteDescription route, RouteDescription other, String how, Optional<String> part) {
        if (team != null && team.test(other)) {
            return Optional.empty();
        }
        List<String> avoided =
                team == null ? guards.avoided(route, other, part.isEmpty()) : guards.avoidedByAnyone(route, other);
        return avoided.isEmpty()
                ? Optional.empty()
                : Optional.of(new ClosedRoute(
                        route.label() + ": " + how + ", so clients can avoid " + String.join(" and ", avoided) + " of "
                                + other.label(),
                        part.map(paths -> "a route for " + paths + " with ").orElse("")
                                + guards.needed(route, other, part.isEmpty())));
    }

    /** A rule reads the path that the client sends. So it protects nothing on an alias, unless it has the paths of that too. */
    private Optional<ClosedRoute> ofPathRules(BackendPaths own, BackendPaths other) {
        return ofPathRules(own.route(), other.route(), own, other);
    }

    private Optional<ClosedRoute> ofPathRules(
            RouteDescription route, RouteDescription guarded, BackendPaths own, BackendPaths other) {
        if (team != null && team.test(guarded)) {
            return Optional.empty();
        }
        return guarded.policies(Policy.Authorize.class)
                .filter(route.policies()::contains)
                .flatMap(policy -> policy
                        .rule()
                        .pathTests()
                        .flatMap(tests -> samples().untested(own, other, tests))
                        .map(path -> new ClosedRoute(
                                route.label() + ": \"" + policy.name() + "\" tests paths below " + other.sent()
                                        + ", but reads the path that the client sends",
                                "a rule that tests " + path + " too"))
                        .stream())
                .findFirst();
    }
}
