package io.weir.config.parse;

import io.weir.config.model.Credential;
import io.weir.config.model.EnclosingRoutes;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Warns about policies that are right alone, and do less together than it seems. Pure. */
final class RouteWarnings {
    private static final Set<String> FORWARDING = Set.of("x-forwarded-for", "x-forwarded-proto", "x-forwarded-host");

    private RouteWarnings() {}

    /** One list for each kind of warning. */
    static List<List<String>> of(GatewayConfig config) {
        List<RouteDescription> routes = RouteDescription.of(config);
        List<List<String>> all = new ArrayList<>();
        all.add(Conflicts.of(routes, config.upstreams()).stream()
                .map(conflict -> conflict.message() + " (expected " + conflict.expected() + ")")
                .toList());
        all.add(ofDetours(routes));
        all.add(ofForwardingKeys(config.policies()));
        all.add(ofSharedNames(routes, config.policies()));
        PolicyKind.providers().forEach(provider -> all.add(provider.warnings(config, routes)));
        return all;
    }

    /** A client chooses its headers, query and cookies, and with them a route that matches on these. */
    private static List<String> ofDetours(List<RouteDescription> routes) {
        List<RouteDescription> chosen =
                routes.stream().filter(RouteWarnings::isChosenByClient).toList();
        if (chosen.isEmpty()) {
            return List.of();
        }
        EnclosingRoutes enclosing = new EnclosingRoutes(routes);
        List<String> lines = new ArrayList<>();
        for (RouteDescription route : chosen) {
            for (RouteDescription usual : enclosing.of(route)) {
                Set<String> avoided = guards(usual);
                // Other guards suggest other callers, such as those with another kind of credential. A plan is meant
                // for all.
                boolean intended = !avoided.containsAll(guards(route));
                avoided.removeAll(guards(route));
                if (usual.forwards() && (avoided.contains(Plan.POLICY) || !avoided.isEmpty() && !intended)) {
                    lines.add(route.label() + ": any client can choose it instead of " + usual.label()
                            + ", and so avoid " + names(avoided) + "; "
                            + (avoided.contains(Plan.POLICY)
                                    ? "add it to the same plans"
                                    : "give it the same policies"));
                }
            }
        }
        return lines;
    }

    private static boolean isChosenByClient(RouteDescription route) {
        Route.Match match = route.match();
        return !(match.headers().isEmpty()
                        && match.query().isEmpty()
                        && match.cookies().isEmpty())
                && match.extras().addresses().isEmpty()
                && !match.isInternal()
                && !match.methods().equals(List.of("OPTIONS"))
                && route.forwards();
    }

    private static Set<String> guards(RouteDescription route) {
        return route.policies().stream()
                .filter(policy -> PolicyKind.of(policy).has(PolicyKind.Rule.GUARDS))
                .map(Policy::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String names(Set<String> policies) {
        return policies.stream()
                .map(name -> PlanReader.isOwn(name) ? "its plans with their limits" : '"' + name + '"')
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private static List<String> ofForwardingKeys(List<Policy> policies) {
        return policies.stream()
                .flatMap(policy -> PolicyKind.of(policy).usesOf(policy).stream())
                .filter(use -> use.role() == Use.Role.JUDGES
                        && use.part() == Use.Part.HEADER
                        && FORWARDING.contains(use.name().toLowerCase(Locale.ROOT)))
                .map(
                        use -> "policy " + use.owner() + " reads " + use.name()
                                + ", whose value comes from the gateway; for that of a proxy in front of it, list the proxy in `trusted` of the listener")
                .distinct()
                .toList();
    }

    /** Callers that are no consumers are counted by name, so that their counts outlast a change of the issuer. */
    private static List<String> ofSharedNames(List<RouteDescription> routes, List<Policy> policies) {
        if (issuers(policies.stream()).count() < 2) {
            return List.of();
        }
        Map<String, Set<String>> byCounter = new TreeMap<>();
        for (RouteDescription route : routes) {
            for (Policy policy : route.allPolicies()) {
                List<RequestKey> keys = policy.requestKeys();
                if (keys.stream().anyMatch(key -> key.kind() == RequestKey.Kind.CONSUMER)
                        && keys.stream().noneMatch(key -> key.kind() == RequestKey.Kind.CLAIM)
                        && !Policy.isImplied(policy.name())) {
                    issuers(route.policies().stream())
                            .forEach(byCounter.computeIfAbsent(policy.name(), any -> new TreeSet<>())::add);
                }
            }
        }
        byCounter.values().removeIf(issuers -> issuers.size() < 2);
        return byCounter.entrySet().stream()
                .map(counter -> "policy \"" + counter.getKey() + "\": subjects with the same name at "
                        + String.join(" and ", counter.getValue())
                        + " share one count; if they are different callers, set `key: [\"claim:iss\", consumer]`")
                .toList();
    }

    /** Those whose subjects need not be consumers. */
    private static Stream<String> issuers(Stream<Policy> policies) {
        return policies.flatMap(policy -> policy instanceof Policy.Authenticate authenticate
                        ? authenticate.requirement().credentials().stream()
                        : Stream.empty())
                .flatMap(credential -> credential instanceof Credential.Jwt jwt
                                && !jwt.mapping().declaredOnly()
                        ? jwt.issuers().stream()
                        : credential instanceof Credential.Oidc oidc
                                        && !oidc.mapping().declaredOnly()
                                ? Stream.of(oidc.issuer())
                                : Stream.empty())
                .distinct();
    }
}
