package io.weir.node.control.health;

import io.weir.node.state.EndpointStatus;
import io.weir.node.state.Observations;
import io.weir.node.state.Probes;
import java.util.function.Consumer;

/**
 * The monitor's dependencies.
 *
 * @param returning called before an endpoint that had lost its clients receives traffic again
 */
record HealthPorts(String nodeName, Probes probes, Observations observations, Consumer<EndpointStatus> returning) {}
