package io.weir.config.access;

import io.weir.config.access.Condition.Kind;
import io.weir.config.model.Consumer;
import io.weir.config.model.EnclosingRoutes;
import io.weir.config.model.Listener;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.protocol.admin.AccessReport.Gain;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds who gains access to which route through a change. In doubt, it reports a gain. */
public final class AccessGains {
    private final Access before;
    private final Access after;
    private final Map<String, RouteDescription> old;
    private final Map<Heading, Set<String>> routes = new LinkedHashMap<>();

    /** Routes share their lists of grants, so most pairs of lists are compared once. */
    private final IdentityHashMap<List<Grant>, IdentityHashMap<List<Grant>, List<Grant>>> differences =
            new IdentityHashMap<>();

    private record Heading(String who, boolean conditional, String reason) {}

    private AccessGains(Access before, Access after) {
        this.before = before;
        this.after = after;
        old = byName(before);
    }

    public static List<Gain> between(Access before, Access after, Instant now) {
        AccessGains gains = new AccessGains(before, after);
        gains.compareRoutes();
        gains.compareListeners();
        gains.compareConsumers(now);
        return gains.routes.entrySet().stream()
                .map(gain -> Gain.of(
                        gain.getKey().who,
                        List.copyOf(gain.getValue()),
                        gain.getKey().conditional,
                        gain.getKey().reason))
                .toList();
    }

    private static Map<String, RouteDescription> byName(Access access) {
        return access.routes().stream()
                .collect(Collectors.toMap(
                        RouteDescription::name, Function.identity(), (one, other) -> one, LinkedHashMap::new));
    }

    private void compareRoutes() {
        Map<String, RouteDescription> next = byName(after);
        Map<String, RouteDescription> gone = new LinkedHashMap<>();
        old.values().stream()
                .filter(route -> !next.containsKey(route.name()))
                .forEach(route -> gone.put(
                        place(route) + route.match().hosts() + route.match().methods(), route));
        List<RouteDescription> vacated = new ArrayList<>(old.values().stream()
                .filter(route -> !next.containsKey(route.name()))
                .toList());
        Set<RouteDescription> renamed = Collections.newSetFromMap(new IdentityHashMap<>());
        Map<String, Set<List<Grant>>> byUpstream = new HashMap<>();
        for (RouteDescription route : after.routes()) {
            RouteDescription former = old.get(route.name());
            if (former == null && !gone.isEmpty()) {
                former = gone.remove(
                        place(route) + route.match().hosts() + route.match().methods());
                renamed.add(former);
            }
            boolean moved = former != null && !former.match().equals(route.match());
            if (former == null || moved && !isWithin(route, former)) {
                add(
                        route.name(),
                        after.exact(route),
                        List.of(),
                        former == null ? "the route is new" : "the route matches other requests");
            } else {
                add(route.name(), after.exact(route), before.exact(former), "");
                compareUpstreams(route, former, byUpstream);
            }
            if (former != null
                    && moved
                    && !(isWithin(former, route) && isAtLeastAsOpen(route.match(), former.match()))) {
                vacated.add(former);
            }
        }
        vacated.removeIf(renamed::contains);
        compareSuccessors(vacated);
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
                        extras.not())
                .toString();
    }

    private static boolean isWithin(RouteDescription route, RouteDescription other) {
        List<String> hosts = route.match().hosts();
        List<String> allowed = other.match().hosts();
        // A route that names its hosts wins against those that do not.
        return place(route).equals(place(other)) && hosts.isEmpty() == allowed.isEmpty() && allowed.containsAll(hosts);
    }

    private static boolean isAtLeastAsOpen(Route.Match match, Route.Match former) {
        return Stream.<Function<Route.Match, List<String>>>of(
                        Route.Match::methods, Route.Match::listeners, one -> one.extras()
                                .addresses())
                .allMatch(list -> list.apply(match).isEmpty()
                        || !list.apply(former).isEmpty() && list.apply(match).containsAll(list.apply(former)));
    }

    /** A route can open an upstream that other routes guard more strictly. */
    private void compareUpstreams(
            RouteDescription route, RouteDescription former, Map<String, Set<List<Grant>>> byUpstream) {
        if (route.route().equals(former.route())
                && route.version().equals(former.version())
                && route.chosenUpstreams().equals(former.chosenUpstreams())) {
            return;
        }
        if (byUpstream.isEmpty()) {
            old.values().forEach(one -> one.upstreams().forEach(name -> byUpstream
                    .computeIfAbsent(name, any -> new LinkedHashSet<>())
                    .add(before.exact(one))));
        }
        for (String name : route.upstreams()) {
            Set<List<Grant>> known = byUpstream.get(name);
            if (known != null && !former.upstreams().contains(name)) {
                add(
                        route.name(),
                        after.exact(route),
                        known.stream().flatMap(List::stream).toList(),
                        "the route now leads to the upstream " + name);
            }
        }
    }

    /** The requests that a route no longer matches go to another. That matters if they reach the same upstream, or were blocked. */
    private void compareSuccessors(List<RouteDescription> vacated) {
        if (vacated.isEmpty()) {
            return;
        }
        EnclosingRoutes enclosing = new EnclosingRoutes(after.routes());
        for (RouteDescription former : vacated) {
            for (RouteDescription successor : enclosing.of(former)) {
                if (Access.isClosed(former) || former.upstreams().stream().anyMatch(successor.upstreams()::contains)) {
                    List<Grant> taken = after.exact(successor).stream()
                            .flatMap(grant -> grant.and(Grant.ANYONE.with(Access.place(former.match()))).stream())
                            .toList();
                    add(
                            successor.name(),
                            taken,
                            before.exact(former),
                            "it gets requests of the route " + former.name());
                }
            }
        }
    }

    private void add(String route, List<Grant> grants, List<Grant> former, String reason) {
        for (Grant gained : difference(grants, former)) {
            routes.computeIfAbsent(
                            new Heading(gained.who(), gained.isConditional(), reason), any -> new LinkedHashSet<>())
                    .add(route);
        }
    }

    private List<Grant> difference(List<Grant> grants, List<Grant> former) {
        return differences
                .computeIfAbsent(grants, any -> new IdentityHashMap<>())
                .computeIfAbsent(former, any -> subtract(shown(grants), shown(former)));
    }

    private List<Grant> shown(List<Grant> grants) {
        return before.hasCustomers() || after.hasCustomers()
                ? grants
                : grants.stream()
                        .flatMap(grant -> grant.withoutCustomers().stream())
                        .toList();
    }

    private static List<Grant> subtract(List<Grant> grants, List<Grant> former) {
        return grants.stream().flatMap(grant -> grant.without(former).stream()).toList();
    }

    private void compareListeners() {
        Map<String, Listener> known =
                before.config().listeners().stream().collect(Collectors.toMap(Listener::name, Function.identity()));
        for (Listener listener : after.config().listeners()) {
            Optional<Listener> former = Optional.ofNullable(known.get(listener.name()))
                    .or(() -> known.values().stream()
                            .filter(one -> one.address().equals(listener.address()))
                            .findFirst());
            String reason = former.isEmpty()
                    ? "the listener is new"
                    : isWider(listener.address().host(), former.get().address().host())
                            ? "the listener has the address " + listener.address()
                            : requiresCertificates(former.get()) && !requiresCertificates(listener)
                                    ? "the listener no longer requires a client certificate"
                                    : "";
            if (!reason.isEmpty() && listener.tcp().isEmpty()) {
                after.routes().stream()
                        .filter(route -> old.containsKey(route.name())
                                && !after.exact(route).isEmpty())
                        .filter(route -> route.match().listeners().isEmpty()
                                || route.match().listeners().contains(listener.name()))
                        .forEach(route -> routes.computeIfAbsent(
                                        new Heading("clients of the listener " + listener.name(), false, reason),
                                        any -> new LinkedHashSet<>())
                                .add(route.name()));
            }
        }
    }

    private static boolean isWider(String host, String former) {
        return !host.equals(former)
                && !Set.of("0.0.0.0", "::").contains(former)
                && !Set.of("127.0.0.1", "::1", "localhost").contains(host);
    }

    private static boolean requiresCertificates(Listener listener) {
        return listener.tls()
                .flatMap(Listener.ListenerTls::client)
                .filter(client -> client.mode() == Listener.ListenerTls.Mode.REQUIRED)
                .isPresent();
    }

    /** What a changed rule gives an unchanged consumer is reported with the rule. */
    private void compareConsumers(Instant now) {
        if (before.config().consumers().equals(after.config().consumers())) {
            return;
        }
        Map<List<Grant>, List<String>> byGrants = new LinkedHashMap<>();
        after.routes().forEach(route -> byGrants.computeIfAbsent(after.exact(route), any -> new ArrayList<>())
                .add(route.name()));
        Set<String> named = byGrants.keySet().stream()
                .flatMap(List::stream)
                .flatMap(grant -> grant.conditions().stream())
                .filter(condition -> condition.kind() == Kind.CONSUMER)
                .flatMap(condition -> condition.values().stream())
                .map(Condition.Value::text)
                .collect(Collectors.toSet());
        Map<String, Consumer> known =
                before.config().consumers().stream().collect(Collectors.toMap(Consumer::name, Function.identity()));
        Map<List<Caller>, List<String>> alike = new LinkedHashMap<>();
        for (Consumer consumer : after.config().consumers()) {
            Consumer former = known.get(consumer.name());
            if (!consumer.equals(former)) {
                alike.computeIfAbsent(
                                Stream.of(
                                                Caller.of(consumer, now),
                                                former == null ? Caller.ANONYMOUS : Caller.of(former, now),
                                                Caller.undeclared(consumer.name()))
                                        .map(caller -> named.contains(consumer.name()) ? caller : caller.unnamed())
                                        .toList(),
                                any -> new ArrayList<>())
                        .add(consumer.name());
            }
        }
        alike.forEach((callers, names) -> byGrants.forEach((grants, reached) -> {
            for (Grant gained : subtract(left(callers.subList(0, 1), grants), left(callers.subList(1, 3), grants))) {
                String who = (names.size() == 1 ? "the consumer " : "the consumers ") + Gain.some(names) + " "
                        + gained.how();
                routes.computeIfAbsent(new Heading(who, !gained.isCertain(), ""), any -> new LinkedHashSet<>())
                        .addAll(reached);
            }
        }));
    }

    /** Under which name a token comes makes no difference here: another credential of the same consumer is no gain. */
    private static List<Grant> left(List<Caller> callers, List<Grant> grants) {
        return callers.stream()
                .flatMap(caller -> caller.left(grants).stream())
                .map(grant -> grant.with(grant.conditions().stream()
                        .filter(condition -> !condition.equals(Condition.BY_NAME))
                        .toList()))
                .toList();
    }
}
