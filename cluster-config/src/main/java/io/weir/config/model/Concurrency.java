package io.weir.config.model;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A limit on the requests in flight over all nodes ({@code docs/reference/concurrency.md}).
 *
 * @param max a number, or {@link #ADAPTIVE}
 * @param queue how many requests may wait, or {@link #AUTOMATIC_QUEUE}
 * @param maxWait how long they may wait
 */
public record Concurrency(int max, int queue, Duration maxWait, Reach scope) {
    /** The limit is found from the latency. */
    public static final int ADAPTIVE = 0;

    /** {@link #DEFAULT_QUEUE}, but about half of an adaptive limit while the servers are overloaded. */
    public static final int AUTOMATIC_QUEUE = -1;

    public static final int MAX = 1_000_000;
    public static final int DEFAULT_QUEUE = 1024;
    public static final Duration DEFAULT_WAIT = Duration.ofSeconds(5);

    public Concurrency(int max, int queue, Duration maxWait) {
        this(max, queue, maxWait, Reach.GATEWAY_BY_DEFAULT);
    }

    public boolean isAdaptive() {
        return max == ADAPTIVE;
    }

    /**
     * The policy {@code concurrency}: a limit for each key.
     *
     * @param keys the parts of the key, at least one
     * @param plans overrides by consumer plan
     */
    public record PerKey(String name, List<RequestKey> keys, Concurrency limit, Map<String, Concurrency> plans)
            implements Policy {
        public PerKey {
            keys = List.copyOf(keys);
            plans = Collections.unmodifiableMap(new LinkedHashMap<>(plans));
        }

        @Override
        public List<RequestKey> requestKeys() {
            return keys;
        }
    }
}
