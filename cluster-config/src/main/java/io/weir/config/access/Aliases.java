package io.weir.config.access;

import io.weir.config.access.RouteGuards.Guards;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.ShapeMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the routes whose backends get the same requests, because one of them rewrites or adapts its paths. Not thread-safe. */
public final class Aliases {
    /** How many others a route is compared with for a warning. */
    private static final int MAX_COMPARED = 200;
    /** How many routes stand in for all that have the same backend paths and the same kinds of guards. */
    private static final int MAX_ALIKE = 16;

    private final Access access;
    private final RouteGuards guards;
    /** Only of the upstreams that get changed paths. */
    private final Map<String, BackendPaths> byName = new LinkedHashMap<>();
    /** The routes with guards, by the prefix that the backend gets. */
    private final Map<Group, NavigableMap<String, List<BackendPaths>>> guarded = new HashMap<>();

    private final ShapeMap<List<?>> fixedByShape = new ShapeMap<>();
    private final Map<List<?>, List<Guards>> alike = new HashMap<>();
    /** The searches that have found no route with further guards. Most routes repeat one of a few. */
    private final Set<List<?>> fruitless = new HashSet<>();

    private @Nullable RoutePaths paths;

    /**
     * Routes that rewrite their paths to the same ones often tell the backend in another way which of them it is. So they are compared
     * only if their hosts overlap and their {@link #fixedParts} are equal.
     *
     * @param fixedParts empty for the routes that keep their paths
     * @param within the group has the routes for the hosts within {@code host}, and not those that name it
     */
    private record Group(String upstream, List<?> fixedParts, String host, boolean within) {
        static Group unmapped(String upstream) {
            return new Group(upstream, List.of(), RoutePaths.ANY_HOST, false);
        }
    }

    public Aliases(Access access) {
        this(access, new RouteGuards(access, false));
    }

    Aliases(Access access, RouteGuards guards) {
        this.access = access;
        this.guards = guards;
        List<BackendPaths> all = BackendPaths.of(access.routes());
        Set<String> shared = new HashSet<>();
        all.stream()
                .filter(own -> own.isMapped() || !own.route().adaptations().isEmpty())
                .forEach(own -> shared.addAll(own.upstreams()));
        all.stream()
                .filter(own -> !Collections.disjoint(own.upstreams(), shared))
                .forEach(this::add);
        if (!shared.isEmpty()) {
            addBlocks();
        }
    }

    /** A route that rejects some paths of another one guards the backend of that. */
    private void addBlocks() {
        List<RouteDescription> blocks = access.routes().stream()
                .filter(route -> RouteGuards.blocks(route)
                        && route.match().fieldCount() == 0
                        && route.match().pathRegex().isEmpty())
                .toList();
        EnclosingRoutes enclosing = new EnclosingRoutes(blocks.isEmpty() ? List.of() : access.routes());
        for (RouteDescription block : blocks) {
            enclosing.of(block).stream()
                    .flatMap(route -> of(route).stream())
                    .filter(outer -> !outer.isVague())
                    .flatMap(outer -> outer
                            .receivedFor(block.match().path())
                            .map(path -> new BackendPaths(block, path, outer.upstreams()))
                            .stream())
                    .findFirst()
                    .ifPresent(this::index);
        }
    }

    private void add(BackendPaths own) {
        byName.put(own.route().name(), own);
        if (!guards.of(own.route()).isEmpty()) {
            index(own);
        }
    }

    private void index(BackendPaths own) {
        RouteDescription route = own.route();
        Guards ownGuards = guards.of(route);
        for (Group group : groupsOf(own)) {
            List<Guards> others = alike.computeIfAbsent(
                    List.of(
                            group,
                            own.pattern(),
                            route.match().methods(),
                            route.match().listeners(),
                            ownGuards.kinds(),
                            ownGuards.units()),
                    _ -> new ArrayList<>(1));
            // The first with equal guards may be a neighbour of the route that is compared with it.
            if (others.size() < MAX_ALIKE && Collections.frequency(others, ownGuards) < 2) {
                others.add(ownGuards);
                guarded.computeIfAbsent(group, _ -> new TreeMap<>())
                        .computeIfAbsent(own.received(), _ -> new ArrayList<>(1))
                        .add(own);
            }
        }
    }

    private List<Group> groupsOf(BackendPaths own) {
        if (!own.isMapped()) {
            return own.upstreams().stream().map(Group::unmapped).toList();
        }
        List<Group> groups = new ArrayList<>();
        List<?> fixed = fixedParts(own.route());
        for (String upstream : own.upstreams()) {
            for (String host : RoutePaths.hostsOf(own.route().match().possibleHosts())) {
                RoutePaths.covering(host)
                        .forEach(wider -> groups.add(new Group(upstream, fixed, wider, !wider.equals(host))));
            }
        }
        return groups;
    }

    private List<Group> comparedWith(BackendPaths own) {
        List<Group> groups = new ArrayList<>();
        List<?> fixed = fixedParts(own.route());
        for (String upstream : own.upstreams()) {
            if (own.isMapped()) {
                groups.add(Group.unmapped(upstream));
            }
            for (String host : RoutePaths.hostsOf(own.route().match().possibleHosts())) {
                groups.add(new Group(upstream, fixed, host, true));
                RoutePaths.covering(host).forEach(wider -> groups.add(new Group(upstream, fixed, wider, false)));
            }
        }
        return groups;
    }

    /** Empty if nothing is known about its paths, or no route changes those of its upstreams. */
    Optional<BackendPaths> of(RouteDescription route) {
        return Optional.ofNullable(byName.get(route.name()));
    }

    /**
     * The first result for a route that may have further guards, and whose requests the backend gets through this one.
     *
     * @param exactly no number of other routes hides one
     */
    <T> Optional<T> findBehind(BackendPaths own, boolean exactly, Function<BackendPaths, Optional<T>> judge) {
        Function<BackendPaths, Optional<T>> ifReached =
                other -> reaches(own, other) ? judge.apply(other) : Optional.empty();
        Optional<T> found = backendVersion(own).flatMap(ifReached);
        for (Group group : comparedWith(own)) {
            found = found.or(() -> findBelow(own, group, exactly, ifReached));
        }
        return found.or(
                () -> enclosing(own).map(ifReached).flatMap(Optional::stream).findFirst());
    }

    private <T> Optional<T> findBelow(
            BackendPaths own, Group group, boolean exactly, Function<BackendPaths, Optional<T>> judge) {
        NavigableMap<String, List<BackendPaths>> index = guarded.get(group);
        Guards ownGuards = guards.of(own.route());
        List<?> search = List.of(group, own.received(), ownGuards);
        if (index == null || fruitless.contains(search)) {
            return Optional.empty();
        }
        boolean anyStricter = false;
        int compared = 0;
        for (List<BackendPaths> others : index.subMap(own.received(), own.received() + Character.MAX_VALUE)
                .values()) {
            for (BackendPaths other : others) {
                if (ownGuards.mayLack(guards.of(other.route()))) {
                    anyStricter = true;
                    Optional<T> found = judge.apply(other);
                    if (found.isPresent()) {
                        return found;
                    }
                }
            }
            compared += others.size();
            if (!exactly && compared >= MAX_COMPARED) {
                break;
            }
        }
        if (!anyStricter) {
            fruitless.add(search);
        }
        return Optional.empty();
    }

    /** The other routes through which the backend of this one gets the same requests. */
    public List<RouteDescription> leadingTo(RouteDescription route) {
        return of(route).stream()
                .flatMap(target -> byName.values().stream().filter(other -> reaches(other, target)))
                .map(BackendPaths::route)
                .toList();
    }

    private boolean reaches(BackendPaths own, BackendPaths other) {
        return backendVersion(own).filter(other::equals).isPresent()
                || (own.isMapped() || other.isMapped())
                        && !Collections.disjoint(own.upstreams(), other.upstreams())
                        && (other.received().startsWith(own.received())
                                || enclosing(own).anyMatch(other::equals))
                        && sendsRequestsOf(own, other);
    }

    private Optional<BackendPaths> backendVersion(BackendPaths own) {
        return own.route()
                .version()
                .filter(RouteDescription.Version::isAdapted)
                .map(version -> byName.get(
                        version.api().name() + "/" + version.backend().name()));
    }

    /** The nearest routes that have all its rewritten paths. If they have those that clients send too, this route is a plain exception. */
    private Stream<BackendPaths> enclosing(BackendPaths own) {
        return enclosing(own, own.sent()::startsWith);
    }

    /** The same of its upstreams, also for a plain exception. */
    Stream<BackendPaths> around(BackendPaths own) {
        return own.isMapped()
                ? enclosing(own, String::isEmpty)
                        .filter(other -> !Collections.disjoint(own.upstreams(), other.upstreams()))
                : Stream.empty();
    }

    private Stream<BackendPaths> enclosing(BackendPaths own, Predicate<String> tooShort) {
        for (String prefix = own.received(); !tooShort.test(prefix); prefix = parent(prefix)) {
            List<BackendPaths> whole = paths().at(prefix).stream()
                    .filter(route -> route.match().pathRegex().isEmpty()
                            && RoutePaths.covers(route.match().path(), own.pattern()))
                    .flatMap(route -> of(route).stream())
                    .filter(other -> !other.isMapped())
                    .toList();
            if (!whole.isEmpty()) {
                return whole.stream();
            }
        }
        return Stream.empty();
    }

    private RoutePaths paths() {
        if (paths == null) {
            paths = new RoutePaths(access.routes());
        }
        return paths;
    }

    private static String parent(String prefix) {
        return prefix.substring(0, prefix.lastIndexOf('/', prefix.length() - 2) + 1);
    }

    private boolean sendsRequestsOf(BackendPaths own, BackendPaths other) {
        return !own.route().name().equals(other.route().name())
                && RoutePaths.mayOverlap(own.pattern(), other.pattern())
                && RoutePaths.overlap(
                        own.route().match().methods(), other.route().match().methods())
                && (!other.isMapped() || looksAlike(own.route(), other.route()) && !own.mapsLike(other))
                && (own.isVague() || !isTakenOver(own, other));
    }

    private boolean looksAlike(RouteDescription one, RouteDescription other) {
        return RoutePaths.haveCommonHosts(
                        one.match().possibleHosts(), other.match().possibleHosts())
                && one.match().pathRegex().isEmpty()
                && other.adaptations().isEmpty()
                && (one.version().isEmpty()
                        || other.version().isEmpty()
                        || !one.match().path().equals(other.match().path()))
                && fixedParts(one).equals(fixedParts(other));
    }

    private List<?> fixedParts(RouteDescription route) {
        Route own = route.route().orElse(null);
        List<?> known = own == null ? null : fixedByShape.get(own);
        if (known == null) {
            known = findFixedParts(route);
            if (own != null) {
                fixedByShape.put(own, known);
            }
        }
        return known;
    }

    private static List<?> findFixedParts(RouteDescription route) {
        return route.branches().stream()
                .map(branch -> List.of(
                        branch.requestEdits().stream()
                                .filter(edits -> !edits.isEmpty())
                                .toList(),
                        branch.action() instanceof Route.Action.Forward forward ? forward.host() : Optional.empty()))
                .toList();
    }

    /** Whether a third route gets all requests that would lead to the other one. */
    private boolean isTakenOver(BackendPaths own, BackendPaths other) {
        String sent = own.sentFor(other);
        Route.Match match = own.route().match();
        for (String prefix = RoutePaths.prefix(sent);
                prefix.length() >= own.sent().length();
                prefix = parent(prefix)) {
            for (RouteDescription route : paths().at(prefix)) {
                Route.Match third = route.match();
                if (takesAll(third, sent, match)
                        && RoutePaths.hasAllBesidesPath(
                                third, match, other.route().match())) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean takesAll(Route.Match third, String paths, Route.Match own) {
        return third.pathRegex().isEmpty()
                && RoutePaths.covers(third.path(), paths)
                && (third.priority() > own.priority()
                        || third.priority() == own.priority()
                                && third.hosts().isEmpty() == own.hosts().isEmpty()
                                && (!RoutePaths.covers(third.path(), own.path())
                                        || own.methods().isEmpty()
                                                && !third.methods().isEmpty()));
    }
}
