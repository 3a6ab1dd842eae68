package io.weir.node.telemetry;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits label cardinality: the first names get their own series, and later ones share {@link #OTHER}. Consulted once
 * per name and loop, never on the hot path. Thread-safe.
 */
final class CardinalityLimit {
    /** Cannot collide with a configured name. */
    static final String OTHER = "(other)";

    private final Set<String> known = ConcurrentHashMap.newKeySet();
    private final Set<String> addresses = ConcurrentHashMap.newKeySet();
    private final int max;

    CardinalityLimit(int max) {
        this.max = max;
    }

    /** Addresses from DNS keep changing, so they are counted apart and cannot crowd out configured names. */
    boolean admitsAddress(String address) {
        return admits(addresses, max / 2, address);
    }

    /** Whether {@code name} has a series of its own. */
    boolean admits(String name) {
        return admits(known, max, name);
    }

    private static boolean admits(Set<String> names, int limit, String name) {
        return names.contains(name) || (names.size() < limit && names.add(name));
    }
}
