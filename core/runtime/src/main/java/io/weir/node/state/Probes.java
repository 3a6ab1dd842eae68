package io.weir.node.state;

import io.weir.config.model.Upstream.Health;
import java.util.Set;
import java.util.function.Consumer;

/** Health probes, which the data plane runs for the control plane on dedicated connections. */
public interface Probes {
    /** Calls {@code then} exactly once, on a loop, at the latest after the probe's timeout. That begins when the node has a socket for it. */
    void probe(EndpointPlan endpoint, Health.Active settings, Consumer<Result> then);

    /** Resets all connections that carry traffic to these endpoints. Any thread. */
    void closeConnections(Set<EndpointStatus> endpoints);

    /** @param reason e.g. {@code "status 500"} or {@code "connection refused"}; empty if healthy */
    record Result(boolean healthy, String reason) {}
}
