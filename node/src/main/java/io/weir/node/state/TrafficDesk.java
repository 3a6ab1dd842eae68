package io.weir.node.state;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The callers of each API version across the cluster. Thread-safe. */
public interface TrafficDesk {
    /** Queries all members, waiting at most a second. */
    CompletionStage<Traffic> traffic();

    /** @param missing members that did not reply in time */
    record Traffic(List<NodeTraffic> nodes, List<String> missing) {
        public Traffic {
            nodes = List.copyOf(nodes);
            missing = List.copyOf(missing);
        }
    }

    /**
     * A node's latest report.
     *
     * @param since when it started counting
     * @param member false if it has left the cluster
     */
    record NodeTraffic(String node, Instant since, boolean member, List<VersionCallers.Caller> callers) {
        public NodeTraffic {
            callers = List.copyOf(callers);
        }
    }
}
