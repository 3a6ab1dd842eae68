package io.weir.node.health;

import io.weir.node.support.Wording;
import io.weir.protocol.admin.StatusReport.Finding;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Words what is wrong with upstreams. Pure. */
final class HealthFindings {
    private static final int MAX_ENDPOINTS = 3;

    private HealthFindings() {}

    /** @param region that has observed it; empty for nodes without one */
    static Finding ofOutage(HealthService.Outage outage, String region) {
        int down = outage.reasons().size();
        String reasons = outage.reasons().entrySet().stream()
                .limit(MAX_ENDPOINTS)
                .map(endpoint -> endpoint.getValue() + " (" + endpoint.getKey() + ")")
                .collect(Collectors.joining(", ", "", down > MAX_ENDPOINTS ? ", and more" : ""));
        boolean all = down == outage.endpoints();
        return new Finding(
                all && !outage.failsOver() ? Finding.CRITICAL : Finding.WARNING,
                "upstream",
                outage.upstream(),
                down + " of " + Wording.count(outage.endpoints(), "endpoint") + " down"
                        + (region.isEmpty() ? "" : " in " + region) + ": " + reasons
                        + (all && outage.failsOver() ? "; requests go to other regions" : ""),
                outage.since().toString(),
                "");
    }

    /** The upstreams whose endpoints are all drained. */
    static List<Finding> ofDrained(List<HealthService.EndpointHealth> endpoints) {
        Map<String, Boolean> drained = new TreeMap<>();
        endpoints.forEach(endpoint -> drained.merge(endpoint.upstream(), endpoint.draining(), Boolean::logicalAnd));
        return drained.entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(upstream ->
                        new Finding(Finding.CRITICAL, "upstream", upstream.getKey(), "all endpoints drained", "", ""))
                .toList();
    }
}
