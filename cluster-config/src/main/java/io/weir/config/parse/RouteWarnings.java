package io.weir.config.parse;

import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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
        all.add(new TreeMap<>(config.closed())
                .entrySet().stream()
                        .map(closed ->
                                "\"" + closed.getKey() + "\" is closed, and responds with 503: " + closed.getValue())
                        .toList());
        all.add(ofForwardingKeys(config.policies()));
        all.add(ofSharedNames(routes, config.policies()));
        PolicyKind.providers().forEach(provider -> all.add(provider.warnings(config, routes)));
        return all;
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
