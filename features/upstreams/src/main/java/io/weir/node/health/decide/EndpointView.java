package io.weir.node.health.decide;

import java.util.Comparator;
import java.util.List;

/**
 * The inputs for one endpoint's health status.
 *
 * @param probers the live nodes chosen by {@link HealthView#chooseProbers}; empty if it is not probed
 * @param reports from any node; only those of {@code probers} count
 */
public record EndpointView(
        String endpoint, List<String> probers, List<ProbeReport> reports, List<Ejection> ejections, DrainMode drain) {
    public EndpointView {
        probers = List.copyOf(probers);
        reports = List.copyOf(reports);
        // Arrival order differs between nodes, so sort to report reasons consistently.
        ejections =
                ejections.stream().sorted(Comparator.comparing(Ejection::node)).toList();
    }

    /**
     * A temporary ejection by a node that saw traffic fail.
     *
     * @param remainingNanos on the evaluating node's clock; 0 or less if expired
     * @param reason human-readable, e.g. {@code 5 failures in a row}
     */
    public record Ejection(String node, long remainingNanos, String reason) {}

    /**
     * One node's probe result for one endpoint.
     *
     * @param node the node's name
     * @param reason why it is down; empty otherwise
     */
    public record ProbeReport(String node, ProbeHistory.State state, String reason) {}
}
