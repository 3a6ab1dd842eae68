package io.weir.node.state;

import io.weir.protocol.cluster.HealthMessage.Sample;
import java.util.List;
import java.util.function.Consumer;

/** Passive health observations, which the control plane collects from the loops. */
public interface EndpointObservations {
    /** Calls {@code sink} once, on any thread, with the observations since the last call. */
    void collect(Consumer<List<EndpointObservation>> sink);

    /** Calls {@code listener} on a loop at the first change of its requests in flight after each collection. */
    void onInFlightChange(Runnable listener);

    /** Calls {@code listener} on a loop as soon as a run of failures should eject an endpoint. */
    void onConsecutiveFailures(Consumer<EndpointStatus> listener);

    /**
     * @param inFlight currently on this node
     * @param lasting the least in flight since the last collection
     * @param successes since the last collection, like {@code failures}
     * @param consecutiveFailures the longest current run on any loop
     * @param sample since the last collection; only for upstreams with {@code health.outliers}
     */
    record EndpointObservation(
            EndpointStatus endpoint,
            int inFlight,
            int lasting,
            long successes,
            long failures,
            int consecutiveFailures,
            Sample sample) {}

    /** The node's in-flight counts, as one loop reads them. Confined to that loop. */
    interface LoopLoad {
        /** The in-flight exchanges at the endpoint. Those of other loops count only if its upstream balances by load. */
        int inFlight(EndpointStatus endpoint);
    }
}
