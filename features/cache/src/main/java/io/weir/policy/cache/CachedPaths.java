package io.weir.policy.cache;

import io.weir.config.model.Api;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Match;
import io.weir.policy.api.RouteRules;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** The paths of routes with a cache, used to find other routes that modify the same resources. */
final class CachedPaths {
    private final Set<String> policies = new HashSet<>();
    private final NavigableSet<String> prefixes = new TreeSet<>();

    CachedPaths(GatewayConfig document) {
        for (Policy policy : document.policies()) {
            if (policy instanceof CachePolicy) {
                policies.add(policy.name());
            }
        }
        for (Route route : document.routes()) {
            if (isCached(route.policies())) {
                prefixes.add(prefix(route.match()));
            }
        }
        for (Api api : document.apis()) {
            if (isCached(api)) {
                prefixes.add(api.path());
            }
        }
    }

    private boolean isCached(List<String> names) {
        return !Collections.disjoint(policies, names);
    }

    /** Whether a version of the API has a cache. */
    boolean isCached(Api api) {
        return isCached(api.policies()) || api.versions().stream().anyMatch(one -> isCached(one.policies()));
    }

    /** The prefix before the first parameter or wildcard. */
    private static String prefix(Match match) {
        String path = match.path();
        int end = path.endsWith("/**") ? path.length() - 2 : path.length();
        int parameter = path.indexOf('{');
        return path.substring(0, parameter < 0 ? end : Math.min(end, parameter));
    }

    /** Whether a route without a cache can change resources that another route has stored. */
    boolean areChangedBy(RouteRules rules) {
        return rules.route().filter(this::areChangedBy).isPresent()
                || rules.api().filter(this::isCached).isPresent()
                        && rules.policies().stream().noneMatch(CachePolicy.class::isInstance);
    }

    /** Whether the route may modify a resource that a caching route serves. Possible overlaps count. */
    boolean areChangedBy(Route route) {
        Match match = route.match();
        boolean partial = !match.methods().isEmpty() && !match.methods().contains("GET")
                || match.fieldCount() > 0
                || match.isLocal();
        if (!partial || isCached(route.policies())) {
            return false;
        }
        String own = prefix(match);
        String next = prefixes.ceiling(own);
        if (next != null && next.startsWith(own)) {
            return true;
        }
        for (int end = 1; end <= own.length(); end++) {
            if ((end == own.length() || own.charAt(end - 1) == '/') && prefixes.contains(own.substring(0, end))) {
                return true;
            }
        }
        return false;
    }
}
