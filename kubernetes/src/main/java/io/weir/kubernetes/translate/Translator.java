package io.weir.kubernetes.translate;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Translates Kubernetes objects into one part of the configuration and into their status. It is told what has changed,
 * and reuses the rest, but the result depends only on the present objects and the arguments. Not thread-safe.
 */
public final class Translator {
    /** The reason of the events for objects whose routes are left out. */
    public static final String NO_ROOM = "NoRoom";

    private static final int MAX_EVENTS = 100;

    private final Supplier<LiveRoutes> live;
    private final Inputs inputs;
    private final Capacity capacity;
    private final Part part = new Part();

    /** Identifies the listeners of the part. */
    private record Served(List<Listener> listeners, List<Sockets.Relay> relays) {
        /** Thousands of listeners are compared faster than they are hashed, because most are the same instances. */
        @Override
        public int hashCode() {
            return listeners.size();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Served that && listeners.equals(that.listeners) && relays.equals(that.relays);
        }
    }

    /** @param live is asked only when the routes do not fit */
    public Translator(Settings settings, Capacity capacity, Supplier<LiveRoutes> live) {
        this.live = live;
        inputs = new Inputs(settings);
        this.capacity = capacity;
    }

    /** Call before the first translation, with the live part. See {@link RouteNames}. */
    public void keepNames(String livePart) {
        inputs.routeNames = new RouteNames(livePart);
    }

    /** Whether a part was translated without the objects of a kind. */
    public static boolean lacks(String part, Kind kind) {
        return part.contains('"' + marker(kind) + '"');
    }

    private static String marker(Kind kind) {
        return "kubernetes_without_" + kind.plural();
    }

    /** As the last translation has seen it. */
    public Optional<Resource> object(ObjectKey key) {
        return inputs.peek(key);
    }

    /**
     * @param changes since the last call, even if that has failed; empty for a deleted object
     * @param rejected items of an earlier part that a node has rejected, with its message
     * @param unreadable kinds that are installed, but whose objects are not known. What they could restrict is closed
     * @param hasRoom false if a node has no room for additional routes
     * @throws Capacity.ExceededException before the routes that are left out fill the heap
     */
    public Translation translate(
            Map<ObjectKey, Optional<Resource>> changes,
            Map<Item, String> rejected,
            Set<Kind> unreadable,
            boolean hasRoom,
            Instant now) {
        inputs.begin(changes, rejected, unreadable, now);
        Map<ObjectKey, String> statuses = new LinkedHashMap<>();
        Set<Event> events = new LinkedHashSet<>();
        Set<ObjectKey> needed;
        try {
            List<Part.Piece> pieces = null;
            try {
                pieces = hasRoom ? pieces(RouteAdmission.ofAll(capacity), unreadable, statuses, events) : null;
            } catch (Capacity.ExceededException _) {
                statuses.clear();
                events.clear();
            }
            if (pieces == null) {
                pieces = pieces(RouteAdmission.beside(live.get(), capacity, hasRoom), unreadable, statuses, events);
            }
            pieces.add(placeholders(rejected.keySet()));
            part.update(pieces);
        } finally {
            needed = inputs.end();
        }
        return part.translation(needed, statuses, List.copyOf(events));
    }

    private List<Part.Piece> pieces(
            RouteAdmission pieces, Set<Kind> unreadable, Map<ObjectKey, String> statuses, Set<Event> events) {
        for (Kind kind : unreadable) {
            Fragment marker = new Fragment();
            marker.add(
                    Item.UPSTREAMS,
                    marker(kind),
                    new ObjectKey(kind, "", ""),
                    Json.mapping("endpoints", Json.node(List.of())));
            pieces.add(marker.piece());
        }
        List<Route> routes = new ArrayList<>();
        List<Sockets.Relay> relays = new ArrayList<>();
        Map<String, Integer> attached = new HashMap<>();
        for (Resource object : routeObjects()) {
            if (pieces.isFull() && pieces.skips(List.of(object))) {
                continue;
            }
            Route route = Route.of(inputs, object.key());
            routes.add(route);
            pieces.add(route.piece());
            relays.addAll(route.relays());
            route.attached().forEach((site, _) -> attached.merge(site, 1, Integer::sum));
            route.status().ifPresent(status -> statuses.put(route.key(), status));
        }
        Map<ObjectKey, JsonNode> others = new LinkedHashMap<>();
        new GatewayStatuses(inputs).report(attached, others);
        reportPolicies(routes, others);
        List<Listener> listeners = new ArrayList<>(Gateways.of(inputs).listeners());

        Ingresses ingresses = new Ingresses(inputs);
        ingresses.addTo(pieces, listeners, relays, events, routes);
        others.putAll(ingresses.statuses());
        others.forEach((key, status) -> statuses.put(key, status.toString()));
        pieces.add(inputs.derived(new Served(listeners, relays), () -> {
            Fragment sockets = new Fragment();
            Sockets.write(inputs.settings(), listeners, relays, sockets);
            return sockets.piece();
        }));
        statuses.keySet().removeAll(pieces.rejected);
        pieces.rejected.stream()
                .limit(MAX_EVENTS)
                .forEach(key -> events.add(new Event(key, NO_ROOM, capacity.noRoom())));
        return pieces.pieces;
    }

    /** With either, a route responds with 503. They come last, so an item that has returned wins. */
    private static Part.Piece placeholders(Set<Item> rejected) {
        Fragment all = new Fragment();
        rejected.stream()
                .flatMap(item -> item.wanted().stream())
                .sorted(Comparator.comparing(Item::name))
                .forEach(item -> all.add(
                        item.section(),
                        item.name(),
                        new ObjectKey(Kind.SERVICE, "", ""),
                        item.section().equals(Item.UPSTREAMS)
                                ? Json.mapping("endpoints", Json.node(List.of()))
                                : Json.mapping("maintenance", Json.mapping("enabled", true))));
        return all.piece();
    }

    private List<Resource> routeObjects() {
        return Stream.of(Kind.HTTP_ROUTE, Kind.GRPC_ROUTE, Kind.TLS_ROUTE, Kind.TCP_ROUTE)
                .map(inputs::all)
                .filter(ofKind -> !ofKind.isEmpty())
                .reduce((some, more) -> Stream.concat(some.stream(), more.stream())
                        .sorted(Resource.OLDEST_FIRST)
                        .toList())
                .orElse(List.of());
    }

    private void reportPolicies(List<Route> routes, Map<ObjectKey, JsonNode> statuses) {
        List<Resource> tlsPolicies = inputs.all(Kind.BACKEND_TLS_POLICY);
        List<Resource> policies = inputs.all(Kind.WEIR_POLICY);
        Map<ObjectKey, Set<ObjectKey>> users = new HashMap<>();
        for (Route route : tlsPolicies.isEmpty() && policies.isEmpty() ? List.<Route>of() : routes) {
            for (ObjectKey reference : route.references()) {
                if (reference.kind() == Kind.WEIR_POLICY) {
                    users.computeIfAbsent(reference, _ -> new HashSet<>()).add(route.key());
                } else if (!tlsPolicies.isEmpty()) {
                    users.computeIfAbsent(reference, _ -> new HashSet<>()).addAll(route.gateways());
                }
            }
        }
        for (Resource policy : tlsPolicies) {
            BackendTls.status(inputs, policy, users).ifPresent(status -> statuses.put(policy.key(), status));
        }
        for (Resource policy : policies) {
            ObjectKey key = policy.key();
            Set<ObjectKey> ofPolicy = users.getOrDefault(key, Set.of());
            inputs.derived(
                            List.of(key, ofPolicy),
                            () -> inputs.find(key).flatMap(one -> WeirPolicy.status(inputs, one, ofPolicy)))
                    .ifPresent(status -> statuses.put(key, status));
        }
    }
}
