package io.weir.node.auth;

import io.weir.config.model.Api;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Strips credentials meant for other routes of the host. A backend could otherwise use a client's session or key on
 * those routes.
 */
public final class StripOtherCredentialsFilter implements Filter {
    private final Authenticator[] others;

    private StripOtherCredentialsFilter(Collection<Authenticator> others) {
        this.others = others.toArray(Authenticator[]::new);
    }

    /**
     * @param own the route's policy, which handles its own credentials; may be null
     * @param others the host's policies
     * @return empty if there is nothing to strip
     */
    public static Optional<Filter> of(
            Policy.@Nullable Authenticate own, Map<Policy.Authenticate, AuthenticateFilter> others) {
        Map<Credential, Authenticator> withheld = new LinkedHashMap<>();
        others.forEach((policy, filter) -> {
            List<Credential> credentials = policy.requirement().credentials();
            for (int i = 0; i < credentials.size(); i++) {
                // Only the gateway can use a login session, so no backend gets it.
                boolean strips = policy.stripsElsewhere() || credentials.get(i) instanceof Credential.Oidc;
                if (strips && isWithheld(credentials.get(i), own)) {
                    withheld.putIfAbsent(credentials.get(i), filter.stripper(i));
                }
            }
        });
        return withheld.isEmpty() ? Optional.empty() : Optional.of(new StripOtherCredentialsFilter(withheld.values()));
    }

    /** A route that forwards credentials also gets those it does not use, except login sessions. */
    private static boolean isWithheld(Credential credential, Policy.@Nullable Authenticate own) {
        if (own != null && own.requirement().credentials().contains(credential)) {
            return false;
        }
        if (credential instanceof Credential.Oidc oidc) {
            return own == null || !own.forwardCredentials() || !hasSession(own, oidc.session());
        }
        // Certificates are not forwarded, and only an auth server can recognize its own credentials.
        boolean sent = !(credential instanceof Credential.Mtls)
                && !(credential instanceof Credential.Anonymous)
                && !(credential instanceof Credential.ForwardAuth);
        return sent && (own == null || !own.forwardCredentials());
    }

    private static boolean hasSession(Policy.Authenticate policy, Credential.Session session) {
        return policy.requirement().credentials().stream()
                .anyMatch(one -> one instanceof Credential.Oidc oidc
                        && oidc.session().cookie().equals(session.cookie()));
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        for (Authenticator other : others) {
            other.withhold(exchange);
        }
        return Outcome.CONTINUE;
    }

    /**
     * The authenticate policies used on each host. Clients send cookies, and often other credentials, to the whole host, so
     * one route's credentials also reach the others. Immutable, thread-safe.
     */
    public static final class HostCredentials {
        private static final String EVERY_HOST = "";

        private final Map<String, Set<String>> byHost = new HashMap<>();
        private final Set<String> all = new LinkedHashSet<>();
        private final Set<String> authenticate = new LinkedHashSet<>();

        public HostCredentials(GatewayConfig document) {
            for (Policy policy : document.policies()) {
                if (policy instanceof Policy.Authenticate) {
                    authenticate.add(policy.name());
                }
            }
            Route previous = null;
            for (Route route : document.routes()) {
                if (previous == null
                        || !previous.policies().equals(route.policies())
                        || !previous.match().hosts().equals(route.match().hosts())) {
                    add(route.match().possibleHosts(), route.policies());
                }
                previous = route;
            }
            for (Api api : document.apis()) {
                add(api.hosts(), api.policies());
                for (Api.Version version : api.versions()) {
                    add(api.hosts(), version.policies());
                }
            }
        }

        private void add(List<String> hosts, List<String> policies) {
            if (Collections.disjoint(authenticate, policies)) {
                return;
            }
            List<String> asked =
                    policies.stream().filter(authenticate::contains).toList();
            all.addAll(asked);
            for (String host : hosts.isEmpty() ? List.of(EVERY_HOST) : hosts) {
                byHost.computeIfAbsent(host.toLowerCase(Locale.ROOT), _ -> new LinkedHashSet<>())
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
}
