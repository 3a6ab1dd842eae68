package io.weir.config.access;

import io.weir.config.model.FieldEdits;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Upstream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The gains of those who could reach a route before, and can do more with it now. */
final class BackendGains {
    private final AccessGains gains;
    private final Map<String, Upstream> oldUpstreams;
    private final Map<String, Upstream> upstreams;

    /** Whether anything has changed that routes refer to. */
    private final boolean sharedChange;

    /** The grants of the former routes, by the name of an upstream and by the address of an endpoint. Filled when it is needed. */
    private final Map<String, Set<List<Grant>>> byServer = new HashMap<>();

    BackendGains(AccessGains gains) {
        this.gains = gains;
        GatewayConfig before = gains.before.config();
        GatewayConfig after = gains.after.config();
        oldUpstreams = byName(before);
        upstreams = byName(after);
        sharedChange = !oldUpstreams.equals(upstreams)
                || !before.policies().equals(after.policies())
                || !before.defaults().paths().equals(after.defaults().paths());
    }

    private static Map<String, Upstream> byName(GatewayConfig config) {
        return config.upstreams().stream().collect(Collectors.toMap(Upstream::name, Function.identity()));
    }

    void compare(RouteDescription route, RouteDescription former) {
        if (!sharedChange
                && route.route().equals(former.route())
                && route.version().equals(former.version())) {
            return;
        }
        Set<String> known = servers(former, oldUpstreams);
        for (Upstream upstream : used(route, upstreams)) {
            List<Grant> others = servers(upstream)
                    .filter(server -> !known.contains(server))
                    .flatMap(this::grantsAt)
                    .flatMap(List::stream)
                    .toList();
            if (!others.isEmpty()) {
                gains.add(route, others, "the route now leads to the upstream " + upstream.name());
            }
        }
        if (CredentialChecks.areLaxer(route, former)) {
            gains.add(route, List.of(), "the route checks credentials less strictly");
        }
        if (!powers(former, oldUpstreams).containsAll(powers(route, upstreams)) || isLessConfined(route, former)) {
            gains.add(route, List.of(), "the route gives other files, credentials or operations");
        } else if (!spelling(route, upstreams, gains.after).equals(spelling(former, oldUpstreams, gains.before))) {
            known.stream()
                    .flatMap(this::grantsAt)
                    .distinct()
                    .forEach(stricter -> gains.add(
                            route, stricter, "its requests may now reach what other routes to its upstream guard"));
        }
    }

    /** Whether the two routes have an upstream or an endpoint in common. */
    boolean shareServer(RouteDescription route, RouteDescription former) {
        return former.upstreams().stream().anyMatch(route.upstreams()::contains)
                || !Collections.disjoint(servers(route, upstreams), servers(former, oldUpstreams));
    }

    private Stream<List<Grant>> grantsAt(String server) {
        if (byServer.isEmpty()) {
            gains.before
                    .routes()
                    .forEach(route -> servers(route, oldUpstreams)
                            .forEach(one -> byServer.computeIfAbsent(one, _ -> new LinkedHashSet<>())
                                    .add(gains.before.exact(route))));
        }
        return byServer.getOrDefault(server, Set.of()).stream();
    }

    /** Without those that have the weight or share 0. */
    private static List<Upstream> used(RouteDescription route, Map<String, Upstream> all) {
        Set<String> names = new LinkedHashSet<>(route.chosenUpstreams());
        for (Route.Action action : Access.drawn(route).toList()) {
            if (action instanceof Route.Action.Forward forward) {
                forward.targets().stream()
                        .filter(target -> target.weight() > 0)
                        .forEach(target -> names.add(target.upstream()));
                forward.mirrors().stream()
                        .filter(mirror -> mirror.share() > 0)
                        .forEach(mirror -> names.add(mirror.upstream()));
            }
        }
        return names.stream().flatMap(name -> Stream.ofNullable(all.get(name))).toList();
    }

    private static Set<String> servers(RouteDescription route, Map<String, Upstream> all) {
        return used(route, all).stream()
                .flatMap(BackendGains::servers)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static Stream<String> servers(Upstream upstream) {
        return Stream.concat(
                Stream.of(upstream.name()),
                upstream.endpoints().stream().map(endpoint -> endpoint.address().toString()));
    }

    /** What the route lends to whoever can reach it. */
    private static Set<Object> powers(RouteDescription route, Map<String, Upstream> all) {
        Set<Object> powers = new LinkedHashSet<>();
        route.route().flatMap(Route::files).ifPresent(files -> {
            powers.add(files.root());
            Stream.of(
                            files.index(),
                            files.suffixes(),
                            files.fallbackFile().stream().toList())
                    .flatMap(List::stream)
                    .forEach(name -> powers.add(List.of("file", name)));
        });
        route.allPolicies().forEach(policy -> powers.addAll(policy.powers()));
        route.branches().stream()
                .flatMap(branch -> branch.requestEdits().stream())
                .map(FieldEdits::secrets)
                .forEach(secrets -> powers.addAll(secrets.keySet()));
        for (Upstream upstream : used(route, all)) {
            upstream.credentials().ifPresent(_ -> powers.add(List.of("credentials", upstream.name())));
            upstream.tls()
                    .flatMap(Upstream.UpstreamTls::certificate)
                    .ifPresent(name -> powers.add(List.of("certificate", name)));
        }
        return powers;
    }

    private static boolean isLessConfined(RouteDescription route, RouteDescription former) {
        Map<Object, Set<String>> now = confinements(route);
        return confinements(former).entrySet().stream()
                .anyMatch(before -> Optional.ofNullable(now.get(before.getKey()))
                        .filter(before.getValue()::containsAll)
                        .isEmpty());
    }

    private static Map<Object, Set<String>> confinements(RouteDescription route) {
        Map<Object, Set<String>> byKind = new HashMap<>();
        route.allPolicies()
                .forEach(policy -> policy.confinement()
                        .ifPresent(names -> byKind.computeIfAbsent(policy.getClass(), _ -> new HashSet<>())
                                .addAll(names)));
        route.allPolicies().forEach(policy -> byKind.putAll(policy.allowedByCaller()));
        return byKind;
    }

    /** What decides the host, path and method that the backend gets. */
    private static String spelling(RouteDescription route, Map<String, Upstream> all, Access access) {
        List<Object> parts = new ArrayList<>(List.of(access.config().defaults().paths()));
        for (RouteDescription branch : route.branches()) {
            branch.route()
                    .flatMap(Route::rewrite)
                    .ifPresent(rewrite -> parts.add(List.of(rewrite.prefix(), rewrite.replacement())));
            if (branch.action() instanceof Route.Action.Forward forward) {
                forward.host().ifPresent(parts::add);
            }
        }
        route.version()
                .ifPresent(version -> version.chain()
                        .forEach(step -> parts.add(List.of(
                                step.rewrite(), step.adapt().map(adapt -> List.of(adapt.from(), adapt.request()))))));
        route.allPolicies().forEach(policy -> policy.retargeting().ifPresent(parts::add));
        used(route, all).forEach(upstream -> parts.add(List.of(upstream.paths(), upstream.host())));
        return parts.stream().map(Object::toString).distinct().sorted().toList().toString();
    }
}
