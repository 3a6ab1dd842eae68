package io.weir.config.parse;

import io.weir.config.access.SharedSubjects;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;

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
        all.add(SharedSubjects.warnings(config));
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
}
