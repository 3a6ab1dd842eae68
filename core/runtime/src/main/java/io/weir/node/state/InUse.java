package io.weir.node.state;

import io.weir.config.model.Consumer;
import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names that the live revision has, with its endpoints of the moment. A feature that keeps something by name drops what is not
 * among them: see {@link Snapshots#onRemoval}. Thread-safe.
 */
public final class InUse {
    private final Snapshot live;
    private final Predicate<String> stored;
    private final Runnable again;
    private final Set<String> routes;
    private final Set<String> listeners;
    private final Set<String> policies;
    private final Set<String> consumers;
    private final Map<String, Set<String>> endpoints = new HashMap<>();

    InUse(Snapshot live, Predicate<String> stored, Runnable again) {
        this.live = live;
        this.stored = stored;
        this.again = again;
        routes = live.routing().names();
        listeners = names(live.listeners(), Listener::name);
        policies = names(live.document().policies(), Policy::name);
        consumers = names(live.document().consumers(), Consumer::name);
        live.upstreams()
                .forEach((name, upstream) -> endpoints.put(
                        name,
                        Stream.of(upstream.endpoints())
                                .flatMap(endpoint -> Stream.of(
                                        endpoint.id(), endpoint.origin().name()))
                                .collect(Collectors.toSet())));
    }

    private static <T> Set<String> names(List<T> all, Function<T, String> name) {
        return all.stream().map(name).collect(Collectors.toSet());
    }

    /** @param name of a route, or {@code api/version} */
    public boolean hasRoute(String name) {
        return routes.contains(name);
    }

    public boolean hasListener(String name) {
        return listeners.contains(name);
    }

    /** @param name may end with {@code /plan} */
    public boolean hasPolicy(String name) {
        int slash = name.lastIndexOf('/');
        return policies.contains(name) || slash > 0 && policies.contains(name.substring(0, slash));
    }

    /** Configured or stored. */
    public boolean hasConsumer(String name) {
        return consumers.contains(name) || stored.test(name);
    }

    public boolean hasUpstream(String name) {
        return live.upstreams().containsKey(name);
    }

    /** @param endpoint its id, or the name that it was resolved from */
    public boolean hasEndpoint(String upstream, String endpoint) {
        return endpoints.getOrDefault(upstream, Set.of()).contains(endpoint);
    }

    public boolean has(EndpointStatus endpoint) {
        return hasEndpoint(endpoint.upstream(), endpoint.endpoint());
    }

    /** Has the listeners called again later, because something that was removed still has requests or connections. */
    public void callAgain() {
        again.run();
    }
}
