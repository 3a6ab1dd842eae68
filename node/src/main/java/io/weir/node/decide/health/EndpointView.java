package io.weir.node.decide.health;

import java.util.Comparator;
import java.util.List;

/**
 * The inputs for one endpoint's health status.
 *
 * @param probers the live nodes chosen by {@link Probers}; empty if it is not probed
 * @param reports from any node; only those of {@code probers} count
 */
public record EndpointView(
        String endpoint, List<String> probers, List<ProbeReport> reports, List<Ejection> ejections, Drain drain) {
    public EndpointView {
        probers = List.copyOf(probers);
        reports = List.copyOf(reports);
        // Arrival order differs between nodes, so sort to report reasons consistently.
        ejections =
                ejections.stream().sorted(Comparator.comparing(Ejection::node)).toList();
    }
}
