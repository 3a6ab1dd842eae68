package io.weir.node.health;

import io.weir.node.state.EndpointObservations.EndpointObservation;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.Probes;
import io.weir.node.state.Snapshot;
import io.weir.protocol.cluster.HealthMessage;
import java.net.SocketAddress;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** The protocol of the health monitor. */
sealed interface HealthCommand {
    /** From another node. */
    record Wire(HealthMessage message) implements HealthCommand {}

    /** Membership or reachability changed. */
    record MembersChanged() implements HealthCommand {}

    record SnapshotActivated(Supplier<Snapshot> latest) implements HealthCommand {}

    /** Passive observations since the last tick. */
    record Observed(List<EndpointObservation> observations) implements HealthCommand {}

    /** The endpoint reached the consecutive-failure threshold for ejection. */
    record Failing(EndpointStatus endpoint) implements HealthCommand {}

    record ProbeEnded(String key, SocketAddress address, Probes.Result result) implements HealthCommand {}

    record DrainsChanged(Set<String> drained) implements HealthCommand {}

    /** Sent to self after a change, so that a burst of changes is evaluated once. */
    enum Changed implements HealthCommand {
        CHANGED
    }

    enum Tick implements HealthCommand {
        /** A probe is due, or an ejection ends. */
        PROBES,
        /** The requests in flight or the statuses have changed. */
        LOAD,
        /** There are samples for outlier detection, or an outlier's phase ends. */
        OUTLIERS,
        DIGEST
    }
}
