package io.weir.node.filter.auth;

import io.weir.config.model.Api;
import io.weir.config.model.GatewayDocument;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The authenticate policies used on each host. Clients send cookies, and often other credentials, to the whole host, so
 * one route's credentials also reach the others. Immutable, thread-safe.
 */
public final class HostCredentials {
    private static final String EVERY_HOST = "";

    private final Map<String, Set<String>> byHost = new HashMap<>();
    private final Set<String> all = new LinkedHashSet<>();
    private final Set<String> authenticate = new LinkedHashSet<>();

    public HostCredentials(GatewayDocument document) {
        for (Policy policy : document.policies()) {
            if (policy instanceof Policy.Authenticate) {
                authenticate.add(policy.name());
            }
        }
        for (Route route : document.routes()) {
            add(route.match().hosts(), route.policies());
        }
        for (Api api : document.apis()) {
            add(api.hosts(), api.policies());
            for (Api.Version version : api.versions()) {
                add(api.hosts(), version.policies());
            }
        }
    }

    private void add(List<String> hosts, List<String> policies) {
        List<String> asked = policies.stream().filter(authenticate::contains).toList();
        if (asked.isEmpty()) {
            return;
        }
        all.addAll(asked);
        for (String host : hosts.isEmpty() ? List.of(EVERY_HOST) : hosts) {
            byHost.computeIfAbsent(host.toLowerCase(Locale.ROOT), any -> new LinkedHashSet<>())
                    .addAll(asked);
        }
    }

    /**
     * Names of the policies that requests for these hosts may have credentials for.
     *
     * @param hosts as in a route: exact, wildcards, or none for every host
     */
    public Set<String> policies(List<String> hosts) {
        if (hosts.isEmpty() || all.isEmpty()) {
            return all;
        }
        Set<String> found = new LinkedHashSet<>(byHost.getOrDefault(EVERY_HOST, Set.of()));
        for (String host : hosts) {
            String name = host.toLowerCase(Locale.ROOT);
            found.addAll(byHost.getOrDefault(name, Set.of()));
            for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
                found.addAll(byHost.getOrDefault("*" + name.substring(dot), Set.of()));
            }
            if (name.startsWith("*")) {
                byHost.forEach((other, policies) -> {
                    if (other.endsWith(name.substring(1))) {
                        found.addAll(policies);
                    }
                });
            }
        }
        return found;
    }
}
