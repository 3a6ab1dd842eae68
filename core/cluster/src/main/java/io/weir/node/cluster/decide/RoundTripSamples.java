package io.weir.node.cluster.decide;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The round trip to each region: the shortest of the last samples, since the others include waits for a processor. Not thread-safe. */
public final class RoundTripSamples {
    private static final int KEPT = 10;

    /** The first ones include the handshake and the loading of classes. */
    private static final int NEEDED = 3;

    /** A longer one has waited for the end of an outage. */
    private static final Duration MAX = Duration.ofSeconds(2);

    private final Map<String, Deque<Duration>> samples = new HashMap<>();

    public void add(String region, Duration sample) {
        if (sample.compareTo(MAX) <= 0) {
            Deque<Duration> last = samples.computeIfAbsent(region, _ -> new ArrayDeque<>());
            last.add(sample);
            if (last.size() > KEPT) {
                last.remove();
            }
        }
    }

    /** Forgets all other regions. */
    public Map<String, Duration> of(Set<String> regions) {
        samples.keySet().retainAll(regions);
        return samples.entrySet().stream()
                .filter(region -> region.getValue().size() >= NEEDED)
                .collect(Collectors.toMap(Map.Entry::getKey, region -> Collections.min(region.getValue())));
    }
}
