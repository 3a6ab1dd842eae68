package io.weir.node.health;

import io.weir.node.health.decide.DrainMode;
import io.weir.node.state.HostResolver;
import io.weir.node.support.ReplicationResult;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Endpoint health and draining for the admin API. Thread-safe. */
public interface HealthService {
    /** This node's health status for every live endpoint. */
    List<EndpointHealth> endpoints();

    /** The upstreams that have unusable endpoints, aside from drained ones and those that other regions report. Cheap enough to poll. */
    default List<Outage> outages() {
        return List.of();
    }

    /**
     * @param endpoints how many the upstream has that are not drained
     * @param reasons by unusable endpoint
     * @param since when this node saw the first of them fail
     * @param failsOver an endpoint of another region is usable
     */
    record Outage(String upstream, int endpoints, Map<String, String> reasons, Instant since, boolean failsOver) {}

    /** A 16-digit hex hash of this node's health statuses. */
    String viewHash();

    /** The addresses of the endpoints that are names. */
    default HostResolver names() {
        return HostResolver.NONE;
    }

    /** The hash each node last reported, by node name; equal hashes mean that the nodes agree. */
    Map<String, String> viewHashes();

    /** Starts or stops draining on all nodes. Completes with the replication result; empty for an unknown endpoint. */
    CompletionStage<Optional<ReplicationResult>> drain(String upstream, String endpoint, DrainMode drain);

    /**
     * @param inFlight the exchanges of the region's nodes, as last gossiped
     * @param probers names of the members that probe it
     * @param reasons why it is unusable, draining or reduced; otherwise empty
     * @param reduced it is usable, but this node gives it less than its weight
     * @param region empty if it has none
     * @param outOfReach it is in another region, and no probe from this one has passed. That is no fault
     */
    record EndpointHealth(
            String upstream,
            String endpoint,
            int weight,
            boolean usable,
            boolean draining,
            int inFlight,
            List<String> reasons,
            List<String> probers,
            boolean reduced,
            String region,
            boolean outOfReach) {}
}
