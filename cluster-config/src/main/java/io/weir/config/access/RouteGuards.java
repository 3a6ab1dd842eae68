package io.weir.config.access;

import io.weir.config.model.AddressPolicy;
import io.weir.config.model.BilledUnits;
import io.weir.config.model.Credential;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the guards of two routes that lead to the same resource. Not thread-safe. */
final class RouteGuards {
    private static final int FEW = 64;

    private final Access access;
    private final boolean closes;
    /** By the lists of a {@link RouteDescription.Describer}, which most routes share. */
    private final IdentityHashMap<List<Policy>, Guards> known = new IdentityHashMap<>();

    /**
     * What a way around a route can avoid.
     *
     * @param kinds routes with the same ones can stand in for each other, by {@link #isReplaced}
     * @param addresses those of its match
     * @param blocks it rejects all requests itself
     * @param readsPath it has a rule on the path, which an alias avoids even if it has that rule
     */
    record Guards(
            Set<String> names,
            Set<List<?>> kinds,
            BilledUnits units,
            List<String> addresses,
            boolean blocks,
            boolean readsPath,
            boolean isDeclaredOpen) {
        boolean isEmpty() {
            return names.isEmpty() && addresses.isEmpty() && !blocks;
        }

        /** A quick test before {@link #avoided}. */
        boolean mayLack(Guards other) {
            return other.blocks
                    || other.readsPath
                    || !names.containsAll(other.names)
                    || units.mayBeBelow(other.units)
                    || !other.addresses.isEmpty() && !other.addresses.equals(addresses);
        }
    }

    /** @param closes only what closes a route counts, and not what gets a warning */
    RouteGuards(Access access, boolean closes) {
        this.access = access;
        this.closes = closes;
    }

    Guards of(RouteDescription route) {
        boolean isUsual =
                route.version().isEmpty() && route.match().extras().addresses().isEmpty() && !blocks(route);
        return isUsual ? known.computeIfAbsent(route.policies(), _ -> describe(route)) : describe(route);
    }

    private Guards describe(RouteDescription route) {
        return new Guards(
                applying(route).map(Policy::name).collect(Collectors.toSet()),
                kinds(route),
                route.plans().isEmpty() ? BilledUnits.ONE : route.units(),
                route.match().extras().addresses(),
                blocks(route),
                route.policies(Policy.Authorize.class)
                        .anyMatch(policy -> policy.rule().pathTests().isPresent()),
                route.policies().stream().anyMatch(Policy::declaresOpen));
    }

    /** False if no route lacks a guard of another, which is quick to see while they have few different ones. */
    boolean mayDiffer() {
        Set<Guards> distinct = Collections.newSetFromMap(new IdentityHashMap<>());
        for (RouteDescription route : access.routes()) {
            if (distinct.add(of(route)) && distinct.size() > FEW) {
                return true;
            }
        }
        return distinct.stream().anyMatch(one -> distinct.stream().anyMatch(one::mayLack));
    }

    /** The statuses with which operators hide the paths of a backend. */
    static boolean blocks(RouteDescription route) {
        return route.action() instanceof Route.Action.Respond fixed
                && (fixed.status() == 401 || fixed.status() == 403 || fixed.status() == 404)
                && Access.isClosed(route);
    }

    private Set<List<?>> kinds(RouteDescription route) {
        return applying(route)
                .<List<?>>map(policy -> List.of(
                        Policy.isImplied(policy.name()) ? policy.name() : policy.getClass(), namesCallers(policy)))
                .collect(Collectors.toSet());
    }

    private Stream<Policy> applying(RouteDescription route) {
        return Stream.concat(
                        route.policies().stream(),
                        route.backendPolicies().stream().filter(policy -> has(policy, Rule.FOLLOWS_ADAPTATION)))
                .filter(policy -> !policy.declaresOpen())
                .filter(policy ->
                        closes ? Access.decides(policy) || has(policy, Rule.CHARGES) : has(policy, Rule.GUARDS));
    }

    private static boolean has(Policy policy, Rule rule) {
        return PolicyKind.of(policy).has(rule);
    }

    /** The guards of the other that the route lacks. Another limit of the same kind is taken to be on purpose. */
    private List<Policy> missing(RouteDescription route, RouteDescription other) {
        Set<String> own = of(route).names;
        return applying(other)
                .filter(policy -> !own.contains(policy.name()) && !policy.name().equals(Plan.POLICY))
                .filter(policy -> Access.decides(policy) || !isReplaced(policy, route))
                .toList();
    }

    /**
     * What the callers of the route avoid, in words.
     *
     * @param whole all requests of the route lead to the other one. Then guards of its own show that it is meant for other callers
     */
    List<String> avoided(RouteDescription route, RouteDescription other, boolean whole) {
        return closes && isForOtherClients(route.match(), other.match()) ? List.of() : lacking(route, other, whole);
    }

    /** The same, also if the route seems to be meant for other callers. */
    List<String> avoidedByAnyone(RouteDescription route, RouteDescription other) {
        return lacking(route, other, false);
    }

    private List<String> lacking(RouteDescription route, RouteDescription other, boolean whole) {
        if (!of(route).mayLack(of(other))) {
            return List.of();
        }
        List<Policy> missing = missing(route, other);
        boolean isReplaced = whole
                && missing.stream().filter(Access::decides).allMatch(policy -> isReplaced(policy, route))
                && (of(other).addresses.isEmpty() || !of(route).addresses.isEmpty());
        List<String> avoided = new ArrayList<>();
        if (!isReplaced && isMoreOpen(route, other)) {
            avoided.add("the access rules");
        }
        missing.stream()
                .filter(policy -> !Access.decides(policy))
                .forEach(policy -> avoided.add('"' + policy.name() + '"'));
        if (!other.plans().isEmpty() && route.plans().isEmpty()) {
            avoided.add("the plans");
        } else if (!other.plans().isEmpty() && route.units().mayBeBelow(other.units())) {
            avoided.add("the price (" + other.units() + ")");
        }
        return avoided.isEmpty() || access.grants(route).isEmpty() ? List.of() : avoided;
    }

    /** A client cannot choose its network. */
    private static boolean isForOtherClients(Route.Match match, Route.Match other) {
        return !match.extras().addresses().isEmpty()
                || !match.listeners().isEmpty()
                        && !other.listeners().isEmpty()
                        && Collections.disjoint(match.listeners(), other.listeners());
    }

    /** Whether the route has its own guard of that kind. Nothing replaces a plan. */
    private boolean isReplaced(Policy guard, RouteDescription route) {
        return !Policy.isImplied(guard.name())
                && applying(route)
                        .anyMatch(own -> own.getClass() == guard.getClass()
                                && !Policy.isImplied(own.name())
                                && (namesCallers(own) || !namesCallers(guard)));
    }

    /** False for a guard that admits strangers. */
    private static boolean namesCallers(Policy policy) {
        if (policy instanceof Policy.Authenticate login) {
            return login.requirement().credentials().stream().noneMatch(Credential.Anonymous.class::isInstance);
        }
        if (policy instanceof Policy.Authorize authorize) {
            return authorize.rule().requiresIdentity() || authorize.rule().requiresCertificate();
        }
        return !(policy instanceof AddressPolicy address) || !address.allow().isEmpty();
    }

    private boolean isMoreOpen(RouteDescription route, RouteDescription other) {
        List<String> own = route.match().methods();
        List<String> theirs = other.match().methods();
        List<String> common = own.isEmpty()
                ? theirs
                : own.stream()
                        .filter(method -> theirs.isEmpty() || theirs.contains(method))
                        .toList();
        List<Grant> guarded = access.grants(with(other, common));
        return access.grants(with(route, common)).stream()
                .anyMatch(grant -> grant.without(guarded).isPresent());
    }

    /** The route for these methods, on all listeners. */
    private static RouteDescription with(RouteDescription route, List<String> methods) {
        Route.Match match = route.match();
        return new RouteDescription(
                route.name(),
                new Route.Match(
                        match.hosts(),
                        match.path(),
                        methods,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        match.pathRegex(),
                        match.priority(),
                        match.extras()),
                route.policies(),
                route.route(),
                route.version());
    }

    /**
     * The lines that give the route the guards of the other one.
     *
     * @param whole false if they are for a new route, which takes some of its paths
     */
    String needed(RouteDescription route, RouteDescription other, boolean whole) {
        if (blocks(other)) {
            return "`respond: { status: 403 }`";
        }
        List<Policy> added = Stream.concat(
                        missing(route, other).stream(),
                        other.policies(Policy.RateLimit.class)
                                .filter(limit -> limit.setsUnits()
                                        && !other.plans().isEmpty()
                                        && route.units().mayBeBelow(other.units())))
                .filter(policy -> !Policy.isImplied(policy.name()))
                .toList();
        List<String> written = route.version()
                .filter(_ -> whole)
                .map(version -> version.own().policies())
                .orElseGet(route::policyNames);
        Stream<Policy> kept = route.policies().stream()
                .filter(policy -> written.contains(policy.name()) && !Policy.isImplied(policy.name()))
                .filter(policy ->
                        !has(policy, Rule.ONCE_PER_ROUTE) || added.stream().noneMatch(policy.getClass()::isInstance));
        List<String> needed = new ArrayList<>();
        if (!added.isEmpty()) {
            needed.add(Stream.concat(kept, added.stream())
                    .map(Policy::name)
                    .distinct()
                    .collect(Collectors.joining(", ", "`policies: [", "]`")));
        }
        if (!of(other).addresses.isEmpty()) {
            needed.add("the `match.address` of " + other.label());
        }
        if (needed.isEmpty() || !other.plans().isEmpty() && !other.plans().equals(route.plans())) {
            needed.add("the same plans as " + other.label());
        }
        return String.join(" and ", needed);
    }
}
