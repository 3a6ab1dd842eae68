package io.weir.node.cluster;

import io.weir.node.log.Removal;
import io.weir.protocol.admin.ClusterReport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The cluster as this node sees it now. Thread-safe, never blocks. */
public interface ClusterView {
    /** All members in the order of their addresses; without this node until it has begun to join. */
    List<Node> members();

    /** Whether this node cannot reach a majority. It then serves with local state and accepts no changes. */
    boolean isolated();

    /** When this node saw others removed as unreachable, by name, until they return, are replaced or are forgotten. */
    default Map<String, Instant> lost() {
        return Map.of();
    }

    /** Names of nodes that were removed as unreachable but may still be serving stale state. */
    default CompletionStage<List<String>> cutOff() {
        return CompletableFuture.completedFuture(List.of());
    }

    /**
     * Records an operator's confirmation that such a node has stopped.
     *
     * @return whether there was one of that name
     */
    default boolean forget(String name) {
        return false;
    }

    /** See {@link Voters#report}. */
    default CompletionStage<List<ClusterReport.Voter>> voters() {
        return CompletableFuture.completedFuture(List.of());
    }

    /** See {@link ClusterLog#removeVoter}. */
    default CompletionStage<Removal> removeVoter(String name) {
        return CompletableFuture.completedFuture(Removal.UNKNOWN);
    }

    /** Whether this node is up and not leaving. */
    boolean up();

    /**
     * @param name empty if the member reported none
     * @param address its cluster address, {@code host:port}
     * @param status {@code joining}, {@code up}, {@code leaving}, {@code exiting}, {@code down}, …
     * @param reachable see {@link Members#isReachable}
     * @param self whether it is this node
     * @param leader whether it is the cluster leader
     * @param zone empty if it has none
     * @param region its setting, whether or not regions are in effect; empty if it has none
     */
    record Node(
            String name,
            String address,
            String status,
            boolean reachable,
            boolean self,
            boolean leader,
            boolean core,
            String zone,
            String region) {}
}
