package io.weir.policy.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The authorities under which a host's responses are stored. Listeners on different ports and schemes serve the same
 * resources, so invalidation must cover all of them. Thread-safe.
 */
final class Authorities {
    private static final int MAX_HOSTS = 10_000;

    /** Bounded, because clients can send any port. */
    private static final int MAX_OF_HOST = 16;

    private final Cache<String, Set<String>> byHost =
            Caffeine.newBuilder().maximumSize(MAX_HOSTS).executor(Runnable::run).build();

    /** Records an authority that has entries. */
    void add(String authority) {
        String host = Place.withoutPort(authority);
        Set<String> known = byHost.getIfPresent(host);
        if (known == null || !known.contains(authority)) {
            byHost.asMap().merge(host, Set.of(authority), Authorities::joined);
        }
    }

    private static Set<String> joined(Set<String> known, Set<String> more) {
        Set<String> all = new LinkedHashSet<>(known);
        all.addAll(more);
        return all.size() > MAX_OF_HOST ? known : Set.copyOf(all);
    }

    /** All known authorities of the host, including {@code authority}. */
    Set<String> of(String authority) {
        Set<String> known = byHost.getIfPresent(Place.withoutPort(authority));
        return known == null ? Set.of(authority) : joined(Set.of(authority), known);
    }
}
