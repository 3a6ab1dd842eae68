package io.weir.node.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** The members that were removed without having left. Thread-safe. */
public final class LostNodes {
    /** An edge node is not expected back, and its replacement has another name. */
    private static final Duration EDGE_LISTED = Duration.ofHours(1);

    private final Map<String, Instant> cores = new HashMap<>();
    private final Map<String, Instant> edges = new HashMap<>();

    synchronized void add(String name, boolean core, Instant now) {
        expire(now);
        (core ? cores : edges).put(name, now);
    }

    /** A replacement may have another name. The lost node then is listed as a voter that is away. */
    synchronized void onNewCore(String name) {
        if (!cores.containsKey(name)) {
            cores.entrySet().stream()
                    .min(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey)
                    .ifPresent(cores::remove);
        }
    }

    /** Returns whether it was lost. */
    synchronized boolean forget(String name) {
        boolean wasCore = cores.remove(name) != null;
        return edges.remove(name) != null || wasCore;
    }

    /** With the time of each removal. */
    synchronized Map<String, Instant> at(Instant now) {
        expire(now);
        Map<String, Instant> all = new HashMap<>(edges);
        all.putAll(cores);
        return all;
    }

    private void expire(Instant now) {
        edges.values().removeIf(since -> since.plus(EDGE_LISTED).isBefore(now));
    }
}
