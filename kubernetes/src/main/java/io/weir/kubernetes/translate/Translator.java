package io.weir.kubernetes.translate;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Translates Kubernetes objects into one part of the configuration and into their status. Its only state is a memo
 * ({@link Inputs}), so the part depends on the arguments alone. Not thread-safe.
 */
public final class Translator {
    private final Inputs inputs;

    public Translator(Settings settings) {
        inputs = new Inputs(settings);
    }

    /**
     * @param objects are never changed. An object that is the same instance as last time is not compared
     * @param rejected items of an earlier part that a node has rejected, with its message
     */
    public Translation translate(Map<ObjectKey, JsonNode> objects, Map<Item, String> rejected, Instant now) {
        return translate(objects, rejected, Set.of(), now);
    }

    /** Whether a part was translated without the objects of a kind. */
    public static boolean lacks(String part, Kind kind) {
        return part.contains('"' + marker(kind) + '"');
    }

    private static String marker(Kind kind) {
        return "kubernetes_without_" + kind.plural();
    }

    /** @param unreadable kinds that are installed, but whose objects are not known. What they could restrict is closed */
    public Translation translate(
            Map<ObjectKey, JsonNode> objects, Map<Item, String> rejected, Set<Kind> unreadable, Instant now) {
        inputs.begin(objects, rejected, unreadable, now);
        Fragment part = new Fragment();
        unreadable.forEach(kind -> part.add(
                Item.UPSTREAMS,
                marker(kind),
                new ObjectKey(kind, "", ""),
                Json.mapping("endpoints", Json.node(List.of()))));
        Map<ObjectKey, JsonNode> statuses = new LinkedHashMap<>();
        Set<Event> events = new LinkedHashSet<>();
        List<Route> routes = Stream.of(Kind.HTTP_ROUTE, Kind.GRPC_ROUTE, Kind.TLS_ROUTE, Kind.TCP_ROUTE)
                .flatMap(kind -> inputs.all(kind).stream())
                .sorted(Resource.OLDEST_FIRST)
                .map(route -> Route.of(inputs, route.key()))
                .toList();
        List<Sockets.Relay> relays = new ArrayList<>();
        Map<String, Integer> attached = new HashMap<>();
        for (Route route : routes) {
            part.addAll(route.fragment());
            relays.addAll(route.relays());
            route.attached().keySet().forEach(site -> attached.merge(site, 1, Integer::sum));
            route.status().ifPresent(status -> statuses.put(route.key(), status));
        }
        Gateways gateways = Gateways.of(inputs);
        gateways.report(attached, statuses);
        reportPolicies(routes, statuses);
        List<Listener> listeners = new ArrayList<>(gateways.listeners());

        Ingresses ingresses = new Ingresses(inputs);
        ingresses.addTo(part, listeners, relays, events, routes);
        statuses.putAll(ingresses.statuses());
        Sockets.write(inputs.settings(), listeners, relays, part);
        return part.translation(inputs.end(), statuses, List.copyOf(events));
    }

    private void reportPolicies(List<Route> routes, Map<ObjectKey, JsonNode> statuses) {
        List<Resource> tlsPolicies = inputs.all(Kind.BACKEND_TLS_POLICY);
        Map<ObjectKey, Set<ObjectKey>> users = new HashMap<>();
        for (Route route : routes) {
            for (ObjectKey reference : route.references()) {
                if (reference.kind() == Kind.WEIR_POLICY) {
                    users.computeIfAbsent(reference, any -> new HashSet<>()).add(route.key());
                } else if (!tlsPolicies.isEmpty()) {
                    users.computeIfAbsent(reference, any -> new HashSet<>()).addAll(route.gateways());
                }
            }
        }
        for (Resource policy : tlsPolicies) {
            BackendTls.status(inputs, policy, users).ifPresent(status -> statuses.put(policy.key(), status));
        }
        for (Resource policy : inputs.all(Kind.WEIR_POLICY)) {
            ObjectKey key = policy.key();
            Set<ObjectKey> ofPolicy = users.getOrDefault(key, Set.of());
            inputs.derived(List.of(key, ofPolicy), () -> inputs.find(key)
                            .flatMap(one -> WeirPolicy.status(inputs, one, ofPolicy)))
                    .ifPresent(status -> statuses.put(key, status));
        }
    }
}
