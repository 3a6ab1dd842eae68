package io.weir.node.support;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The periodic work that this process has started, for {@code weir doctor}. Every timer is registered here, except those that
 * end with a request, a retry or the start of the node. Thread-safe.
 */
public final class PeriodicWork {
    private static final Map<String, Duration> INTERVALS = new ConcurrentHashMap<>();

    private PeriodicWork() {}

    /** Timers of one kind, such as those of all event loops, share a name. Returns the interval, to be passed to the timer. */
    public static Duration register(String name, Duration interval) {
        INTERVALS.put(name, interval);
        return interval;
    }

    /** The intervals by name. */
    public static Map<String, Duration> all() {
        return Map.copyOf(INTERVALS);
    }
}
