package io.weir.node.state;

import io.weir.config.model.Consumer;
import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The names that the live revision has, with its endpoints of the moment. A feature that keeps something by name drops what is not
 * among them: see {@link Snapshots#onRemoval}. Thread-safe.
 */
public final class InUse {
    private final Snapshot live;
    private final Predicate<String> stored;
    private final Runnable again;

    private final Set<String> listeners;
    private final Set<String> policies;
    private final Set<String> consumers;

    // These are found at their first use, because there may be many, and most nodes have served few of them.
    private final Map<String, Set<String>> endpoints = new ConcurrentHashMap<>();
    private volatile @Nullable Set<String> routes;

    InUse(Snapshot live, Predicate<String> stored, Runnable again) {
        this.live = live;
        this.stored = stored;
        this.again = again;

        listeners = names(live.listeners(), Listener::name);
        policies = names(live.document().policies(), Policy::name);
        consumers = names(live.document().consumers(), Consumer::name);
    }

    private static <T> Set<String> names(List<T> all, Function<T, String> name) {
        return all.stream().map(name).collect(Collectors.toSet());
    }

    /** @param name of a route, or {@code api/version} */
    public boolean hasRoute(String name) {
        Set<String> known = routes;
        if (known == null) {
            known = live.routing().names();
            routes = known;
        }
        return known.contains(name);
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
        UpstreamPlan plan = live.upstreams().get(upstream);
        return plan != null
                && endpoints
                        .computeIfAbsent(
                                upstream,
                                _ -> Stream.of(plan.endpoints())
                                        .flatMap(one ->
                                                Stream.of(one.id(), one.origin().name()))
                                        .collect(Collectors.toSet()))
                        .contains(endpoint);
    }

    public boolean has(EndpointStatus endpoint) {
        return hasEndpoint(endpoint.upstream(), endpoint.endpoint());
    }

    /** Has the listeners called again later, because something that was removed still has requests or connections. */
    public void callAgain() {
        again.run();
    }
}
