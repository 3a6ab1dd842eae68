package io.weir.node.support;

import java.util.List;
import java.util.stream.Stream;

/**
 * The replication result of a cluster-wide change.
 *
 * @param applied nodes that confirmed it
 * @param missing members that did not confirm in time, and removed nodes that may still be serving; they get it once
 *     reachable
 * @param stored false if no majority of the voters has confirmed it; it may take effect all the same
 */
public record ReplicationResult(List<String> applied, List<String> missing, boolean stored) {
    public ReplicationResult {
        applied = List.copyOf(applied);
        missing = List.copyOf(missing);
    }

    /** Adds non-members that may be serving without the change. */
    public ReplicationResult missingAlso(List<String> nodes) {
        return nodes.isEmpty()
                ? this
                : new ReplicationResult(
                        applied,
                        Stream.concat(missing.stream(), nodes.stream())
                                .distinct()
                                .sorted()
                                .toList(),
                        stored);
    }

    /** Whether every serving node has applied the change. */
    public boolean everywhere() {
        return stored && missing.isEmpty();
    }
}
