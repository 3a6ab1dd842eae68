package io.weir.config.access;

import io.weir.config.expression.Variables;
import io.weir.config.model.AccessRule;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.PolicyKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the routes whose backends get the same requests, and warns where one has a guard or a price that the other lacks. Guards see
 * only the request that the client sends. Not thread-safe.
 */
public final class Bypasses {
    /** How many others a route is compared with at least, so that thousands of routes with one backend path stay cheap. */
    private static final int MIN_COMPARED = 200;
    /** The routes that change their paths share these. */
    private static final int COMPARISONS = 1_000_000;

    private final Access access;
    private final RoutePaths paths;
    private final Map<String, BackendPaths> byName = new HashMap<>();
    /** The routes that may have a guard, by upstream and by the prefix that it gets. */
    private final Map<String, NavigableMap<String, List<BackendPaths>>> all = new HashMap<>();
    /** The same, of the routes that change their paths. */
    private final Map<String, NavigableMap<String, List<BackendPaths>>> mapped = new HashMap<>();

    private final long mappedRoutes;

    public Bypasses(Access access) {
        this.access = access;
        paths = new RoutePaths(access.routes());
        access.routes().stream()
                .flatMap(route -> BackendPaths.of(route).stream())
                .forEach(this::add);
        mappedRoutes = byName.values().stream().filter(BackendPaths::isMapped).count();
    }

    private void add(BackendPaths own) {
        byName.put(own.route().name(), own);
        if (own.route().policies().isEmpty()
                && own.route().match().extras().addresses().isEmpty()) {
            return;
        }
        for (String upstream : own.route().upstreams()) {
            for (var index : own.isMapped() ? List.of(all, mapped) : List.of(all)) {
                index.computeIfAbsent(upstream, any -> new TreeMap<>())
                        .computeIfAbsent(own.received(), any -> new ArrayList<>(1))
                        .add(own);
            }
        }
    }

    public static List<String> warnings(GatewayConfig config, List<RouteDescription> routes) {
        boolean hasRewrites = config.policies().stream().anyMatch(RewritePolicy.class::isInstance);
        if (routes.stream()
                .filter(route -> hasRewrites
                        || route.route().filter(Bypasses::keepsPaths).isEmpty())
                .noneMatch(route -> !route.adaptations().isEmpty()
                        || BackendPaths.of(route).filter(BackendPaths::isMapped).isPresent())) {
            return List.of();
        }
        Bypasses bypasses = new Bypasses(new Access(config, false));
        return routes.stream()
                .filter(route -> !route.match().isInternal())
                .flatMap(route -> Stream.ofNullable(bypasses.byName.get(route.name())))
                .flatMap(own -> Stream.concat(bypasses.ofGuards(own).stream(), ofPathRules(own)))
                .toList();
    }

    /** Unless a policy changes them. */
    private static boolean keepsPaths(Route route) {
        return route.rewrite().isEmpty() && !(route.action() instanceof Route.Action.Split);
    }

    /** The other routes through which the backend of this one gets the same requests. */
    public List<RouteDescription> leadingTo(RouteDescription route) {
        BackendPaths target = byName.get(route.name());
        return access.routes().stream()
                .flatMap(other -> Stream.ofNullable(target == null ? null : byName.get(other.name())))
                .filter(other -> target != null && reaches(other, target))
                .map(BackendPaths::route)
                .toList();
    }

    private boolean reaches(BackendPaths own, BackendPaths other) {
        return backendVersion(own).filter(other::equals).isPresent()
                || (own.isMapped() || other.isMapped())
                        && own.route().upstreams().stream()
                                .anyMatch(other.route().upstreams()::contains)
                        && (other.received().startsWith(own.received())
                                || enclosing(own).anyMatch(other::equals))
                        && sendsRequestsOf(own, other);
    }

    @SuppressWarnings("ReferenceEquality") // routes with the same policies share one list
    private Optional<String> ofGuards(BackendPaths own) {
        Stream<BackendPaths> below = own.route().upstreams().stream()
                .flatMap(upstream -> Stream.ofNullable((own.isMapped() ? all : mapped).get(upstream)))
                .flatMap(index -> index.subMap(own.received(), own.received() + Character.MAX_VALUE).values().stream())
                .flatMap(List::stream)
                .limit(own.isMapped() ? Math.max(MIN_COMPARED, COMPARISONS / mappedRoutes) : MIN_COMPARED)
                .filter(other -> other.route().policies() != own.route().policies()
                        || !other.route().match().extras().addresses().isEmpty());
        return Stream.concat(backendVersion(own).stream(), Stream.concat(below, enclosing(own)))
                .filter(other -> reaches(own, other))
                .flatMap(other -> warning(own, other).stream())
                .findFirst();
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
        for (String prefix = own.received(); !own.sent().startsWith(prefix); prefix = parent(prefix)) {
            List<RouteDescription> whole = withAllPathsBelow(prefix);
            if (!whole.isEmpty()) {
                return whole.stream()
                        .flatMap(route -> Stream.ofNullable(byName.get(route.name())))
                        .filter(other -> !other.isMapped());
            }
        }
        return Stream.empty();
    }

    private List<RouteDescription> withAllPathsBelow(String prefix) {
        return paths.at(prefix).stream()
                .filter(route -> route.match().pathText().equals(prefix + RoutePaths.REST))
                .toList();
    }

    private static String parent(String prefix) {
        return prefix.substring(0, prefix.lastIndexOf('/', prefix.length() - 2) + 1);
    }

    private boolean sendsRequestsOf(BackendPaths own, BackendPaths other) {
        return !own.route().name().equals(other.route().name())
                && RoutePaths.mayOverlap(own.pattern(), other.pattern())
                && (!other.isMapped() || looksAlike(own.route(), other.route()))
                && !isTakenOver(own, other);
    }

    /** Routes that rewrite their paths to the same ones often tell the backend in another way which of them it is. */
    private static boolean looksAlike(RouteDescription one, RouteDescription other) {
        return RoutePaths.haveCommonHosts(
                        one.match().possibleHosts(), other.match().possibleHosts())
                && one.match().pathRegex().isEmpty()
                && other.adaptations().isEmpty()
                && (one.version().isEmpty()
                        || other.version().isEmpty()
                        || !one.match().path().equals(other.match().path()))
                && fixedParts(one).equals(fixedParts(other));
    }

    private static List<?> fixedParts(RouteDescription route) {
        return route.branches().stream()
                .map(branch -> List.of(
                        branch.requestEdits().stream()
                                .filter(edits -> !edits.isEmpty())
                                .toList(),
                        branch.action() instanceof Route.Action.Forward forward ? forward.host() : Optional.empty()))
                .toList();
    }

    /** Whether a third route gets the paths that would lead to the other one. */
    private boolean isTakenOver(BackendPaths own, BackendPaths other) {
        String sent = own.sent()
                + other.received()
                        .substring(Math.min(
                                own.received().length(), other.received().length()));
        boolean closer = paths.at(sent).stream()
                .anyMatch(route -> !route.name().equals(own.route().name())
                        && (!sent.equals(own.sent()) || route.match().pathText().equals(sent + rest(own, other)))
                        && RoutePaths.haveCommonHosts(
                                route.match().possibleHosts(),
                                own.route().match().possibleHosts()));
        for (String prefix = sent; !closer && prefix.length() > own.sent().length(); prefix = parent(prefix)) {
            closer = !withAllPathsBelow(prefix).isEmpty();
        }
        return closer;
    }

    /** The other route's paths, after the prefix that the backend gets from this one. */
    private static String rest(BackendPaths own, BackendPaths other) {
        return other.pattern().startsWith(own.received())
                ? other.pattern().substring(own.received().length())
                : RoutePaths.REST;
    }

    private Optional<String> warning(BackendPaths own, BackendPaths other) {
        List<String> avoided = avoided(own.route(), other.route());
        if (avoided.isEmpty()) {
            return Optional.empty();
        }
        String rest = rest(own, other);
        return Optional.of(own.route().label() + ": its backend gets "
                + (own.sent().equals(own.received())
                        ? "the same requests as through " + other.route().label()
                        : own.sent() + " as " + own.received())
                + ", so clients can avoid " + String.join(" and ", avoided) + " of "
                + other.route().label() + "; "
                + (rest.equals(RoutePaths.REST)
                        ? "give it those rules too"
                        : "add a route with those rules for " + own.sent() + rest));
    }

    private List<String> avoided(RouteDescription route, RouteDescription other) {
        List<String> avoided = new ArrayList<>();
        if (access.grants(route).isEmpty()) {
            return avoided;
        }
        if (isMoreOpen(route, other)) {
            avoided.add("the access rules");
        }
        // Another limit of the same kind is taken to be on purpose.
        other.policies().stream()
                .filter(policy -> PolicyKind.of(policy).has(PolicyKind.Rule.ONLY_LIMITS)
                        && !Policy.isImplied(policy.name())
                        && applying(route).noneMatch(policy.getClass()::isInstance))
                .forEach(policy -> avoided.add('"' + policy.name() + '"'));
        if (!other.plans().isEmpty() && route.units().mayBeBelow(other.units())) {
            avoided.add("the price (" + other.units() + ")");
        }
        return avoided;
    }

    private static Stream<Policy> applying(RouteDescription route) {
        return Stream.concat(
                route.policies().stream().filter(policy -> !Policy.isImplied(policy.name())),
                route.backendPolicies().stream()
                        .filter(policy -> PolicyKind.of(policy).has(PolicyKind.Rule.FOLLOWS_ADAPTATION)));
    }

    private boolean isMoreOpen(RouteDescription route, RouteDescription other) {
        // The version that the backend has may take other credentials than an adapted one, on purpose.
        boolean onlyOtherCredentials = other.version().isPresent()
                && route.has(Policy.Authenticate.class)
                && other.policies().stream()
                        .filter(policy -> Access.decides(policy) && !(policy instanceof Policy.Authenticate))
                        .allMatch(route.policies()::contains);
        List<Grant> guarded =
                access.grants(other).stream().map(Grant::withoutPlace).toList();
        return !onlyOtherCredentials
                && access.grants(route).stream()
                        .anyMatch(grant -> grant.without(guarded).isPresent());
    }

    /** The rules of an API that test the paths of the backend's version only. */
    private static Stream<String> ofPathRules(BackendPaths own) {
        RouteDescription route = own.route();
        return route
                .version()
                .filter(version ->
                        version.isAdapted() && version.backend().rewrite().isEmpty() && own.isMapped())
                .stream()
                .flatMap(version -> route.policies(Policy.Authorize.class)
                        .filter(policy -> version.api().policies().contains(policy.name()) && readsOnly(policy, own)))
                .map(policy -> route.label() + ": \"" + policy.name() + "\" tests paths below " + own.received()
                        + ", but reads the path that the client sends; let it test those below " + own.sent() + " too");
    }

    private static boolean readsOnly(Policy.Authorize policy, BackendPaths own) {
        return policy.rule()
                .has(rule -> rule instanceof AccessRule.Cel cel
                        && cel.variables().contains(Variables.PATH)
                        && cel.text().contains(own.received())
                        && !cel.text().contains(own.sent()));
    }
}
