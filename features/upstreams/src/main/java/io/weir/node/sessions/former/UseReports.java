package io.weir.node.sessions.former;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the way of a node's reports of used sessions. A message through sharding for each of 256 partitions would cost more than the
 * sessions in it, so a busy node sends one to each core node, which passes the parts to sharding there. What it knows of the placement is
 * only a hint: a part that reaches the wrong core node takes one more hop. Not thread-safe.
 *
 * @param <N> a core node
 */
public final class UseReports<N> {
    /** A bundle and its reply are two messages. */
    private static final int MIN_PARTITIONS_PER_NODE = 3;

    private final Map<Integer, N> hosts = new HashMap<>();

    /**
     * @param bundles an empty one only requests the node's partitions
     * @param single by partition, for sharding
     */
    public record Plan<N, S>(Map<N, List<S>> bundles, Map<Integer, List<S>> single) {}

    public void hostedBy(N core, Collection<Integer> partitions) {
        hosts.values().removeIf(core::equals);
        partitions.forEach(partition -> hosts.put(partition, core));
    }

    /** @param cores those that are reachable and can take bundles */
    public <S> Plan<N, S> plan(Map<Integer, List<S>> used, Collection<N> cores) {
        hosts.values().retainAll(cores);
        if (cores.isEmpty() || used.size() < MIN_PARTITIONS_PER_NODE * cores.size()) {
            return new Plan<>(Map.of(), used);
        }
        Map<N, List<S>> bundles = new LinkedHashMap<>();
        cores.forEach(core -> bundles.put(core, new ArrayList<>()));
        Map<Integer, List<S>> single = new HashMap<>();
        used.forEach((partition, sessions) -> {
            List<S> bundle = bundles.get(hosts.get(partition));
            if (bundle == null) {
                single.put(partition, sessions);
            } else {
                bundle.addAll(sessions);
            }
        });
        return new Plan<>(bundles, single);
    }
}
