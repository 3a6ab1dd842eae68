package io.weir.config.model;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The whole gateway configuration. Resources refer to each other by name; names are unique per list.
 *
 * @param closed the routes that the text shows to be unsafe, by {@link RouteDescription#name}. Only a stored revision has any
 */
public record GatewayConfig(
        List<Listener> listeners,
        List<Upstream> upstreams,
        List<Policy> policies,
        List<Api> apis,
        List<Route> routes,
        List<Consumer> consumers,
        List<Certificate> certificates,
        List<Alert> alerts,
        List<Plan> plans,
        List<Webhook> webhooks,
        List<BackupSchedule> backups,
        Defaults defaults,
        Map<String, ClosedRoute> closed) {
    public static final GatewayConfig EMPTY = new GatewayConfig(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            Defaults.NONE);

    public GatewayConfig {
        listeners = List.copyOf(listeners);
        upstreams = List.copyOf(upstreams);
        policies = List.copyOf(policies);
        apis = List.copyOf(apis);
        routes = List.copyOf(routes);
        consumers = List.copyOf(consumers);
        certificates = List.copyOf(certificates);
        alerts = List.copyOf(alerts);
        plans = List.copyOf(plans);
        webhooks = List.copyOf(webhooks);
        backups = List.copyOf(backups);
        closed = Map.copyOf(closed);
    }

    public GatewayConfig(
            List<Listener> listeners,
            List<Upstream> upstreams,
            List<Policy> policies,
            List<Api> apis,
            List<Route> routes,
            List<Consumer> consumers,
            List<Certificate> certificates,
            List<Alert> alerts,
            List<Plan> plans,
            List<Webhook> webhooks,
            List<BackupSchedule> backups,
            Defaults defaults) {
        this(
                listeners,
                upstreams,
                policies,
                apis,
                routes,
                consumers,
                certificates,
                alerts,
                plans,
                webhooks,
                backups,
                defaults,
                Map.of());
    }

    public GatewayConfig with(List<Route> otherRoutes, Map<String, ClosedRoute> otherClosed) {
        return new GatewayConfig(
                listeners,
                upstreams,
                policies,
                apis,
                otherRoutes,
                consumers,
                certificates,
                alerts,
                plans,
                webhooks,
                backups,
                defaults,
                otherClosed);
    }

    /**
     * Configuration-wide defaults.
     *
     * @param deniesWithoutRule routes without an authorize policy deny all requests
     * @param paths how backends handle paths, unless their upstream overrides it
     * @param importance by consumer plan, for routes that have none
     * @param parts what the tokens of a part may claim, by its name
     * @param currency of all amounts of money; empty if it has no name
     * @param scope already applied to the limits and sticky keys that have none
     */
    public record Defaults(
            boolean deniesWithoutRule,
            PathHandling paths,
            Map<String, Importance> importance,
            Map<String, Scope> parts,
            String currency,
            Reach scope,
            Geo geo) {
        public static final Defaults NONE =
                new Defaults(false, PathHandling.NONE, Map.of(), Map.of(), "", Reach.GATEWAY, Geo.NONE);

        /** Without what follows from the rest of the configuration. */
        public Defaults asWritten() {
            return withGeo(geo.requiring(Set.of()));
        }

        public Defaults withGeo(Geo other) {
            return new Defaults(deniesWithoutRule, paths, importance, parts, currency, scope, other);
        }
    }

    public Optional<Plan> plan(String name) {
        return plans.stream().filter(plan -> plan.name().equals(name)).findFirst();
    }

    /** Whether consumers can sign up themselves. */
    public boolean hasPortal() {
        return policies.stream().anyMatch(policy -> !policy.offeredPlans().isEmpty());
    }

    /** The names of endpoints that have to be looked up. */
    public Set<String> dnsNames() {
        Set<String> names = new HashSet<>();
        for (Upstream upstream : upstreams) {
            for (Endpoint endpoint : upstream.endpoints()) {
                Optional<String> name = endpoint.dnsName();
                if (name.isPresent()) {
                    names.add(name.get());
                }
            }
        }
        return Set.copyOf(names);
    }

    /** The names of the policies of each route, and of each {@code API/VERSION}. */
    public Map<String, List<String>> policiesByRoute() {
        Map<String, List<String>> names = new HashMap<>();
        RouteDescription.of(this).forEach(route -> names.put(route.name(), route.policyNames()));
        return names;
    }
}
