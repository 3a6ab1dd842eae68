package io.weir.node.status;

import io.weir.node.health.HealthService.EndpointHealth;
import io.weir.protocol.admin.ClusterReport;
import io.weir.protocol.admin.RegionReport;
import io.weir.protocol.admin.StatusReport.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What is wrong with regions and their layout. Pure. */
final class RegionFindings {
    private static final long MAX_ROUND_TRIP_MILLIS = 250;
    private static final int MAX_NAMES = 10;

    private RegionFindings() {}

    static List<Finding> of(ClusterReport cluster) {
        List<Finding> found = new ArrayList<>();
        ofMixture(cluster.members()).ifPresent(found::add);
        for (RegionReport region : cluster.regions()) {
            if (cluster.regions().size() > 1) {
                ofState(region, cluster.isolated()).ifPresent(found::add);
                ofVoters(region, cluster).ifPresent(found::add);
            }
            cluster.regions().stream()
                    .filter(other -> region.name().compareTo(other.name()) < 0)
                    .forEach(other -> ofDistance(region, other).ifPresent(found::add));
        }
        return found;
    }

    private static Optional<Finding> ofMixture(List<ClusterReport.Member> members) {
        List<String> without = members.stream()
                .filter(member -> member.region() == null)
                .map(member -> member.name().isEmpty() ? member.address() : member.name())
                .toList();
        return without.isEmpty() || without.size() == members.size()
                ? Optional.empty()
                : finding(
                        Finding.WARNING,
                        names(members.stream().flatMap(member -> Stream.ofNullable(member.region()))),
                        "not in effect: set weir.node.region on " + names(without.stream()));
    }

    /** An isolated node cannot tell how the other regions are. */
    private static Optional<Finding> ofState(RegionReport region, boolean isolated) {
        if (region.state().equals(RegionReport.ISOLATED)) {
            return finding(
                    Finding.CRITICAL,
                    region.name(),
                    "cut off: it rejects changes, and serves quotas and budgets from its credit");
        }
        return region.state().equals(RegionReport.UNREACHABLE) && !isolated
                ? finding(Finding.CRITICAL, region.name(), "cut off or lost: none of its nodes replies")
                : Optional.empty();
    }

    private static Optional<Finding> ofVoters(RegionReport region, ClusterReport cluster) {
        int own = region.voters().size();
        int all = cluster.voters().size();
        if (cluster.voters().stream().allMatch(voter -> voter.region().isEmpty())) {
            return Optional.empty(); // not known at this moment
        }
        if (own == 0) {
            return finding(
                    Finding.WARNING,
                    region.name(),
                    "has no voter: its nodes depend on another region. Start a core node there");
        }
        return own * 2 < all
                ? Optional.empty()
                : finding(
                        Finding.WARNING,
                        region.name(),
                        "has " + own + " of " + all + " voters: its loss stops all changes. "
                                + (cluster.regions().size() == 2
                                        ? "Add a third region"
                                        : "Spread the core nodes evenly"));
    }

    private static Optional<Finding> ofDistance(RegionReport one, RegionReport other) {
        long millis = Math.max(
                one.roundTripMillis().getOrDefault(other.name(), 0L),
                other.roundTripMillis().getOrDefault(one.name(), 0L));
        return millis <= MAX_ROUND_TRIP_MILLIS
                ? Optional.empty()
                : finding(
                        Finding.WARNING,
                        one.name(),
                        "far from " + other.name() + ": the round trip is " + millis + " ms, expected at most "
                                + MAX_ROUND_TRIP_MILLIS + " ms");
    }

    /** A misspelled region makes an endpoint a standby for all nodes. */
    static List<Finding> ofEndpoints(List<RegionReport> regions, List<EndpointHealth> endpoints) {
        List<String> known = regions.stream().map(RegionReport::name).toList();
        return endpoints.stream()
                .filter(endpoint -> !endpoint.region().isEmpty() && !known.contains(endpoint.region()))
                .collect(Collectors.groupingBy(EndpointHealth::region))
                .entrySet()
                .stream()
                .flatMap(region -> finding(
                        Finding.WARNING,
                        region.getKey(),
                        "has no node, but endpoints of "
                                + names(region.getValue().stream().map(EndpointHealth::upstream))
                                + ": give them one of the regions " + names(known.stream()) + ", or none")
                        .stream())
                .toList();
    }

    private static String names(Stream<String> names) {
        List<String> all = names.distinct().sorted().toList();
        return all.stream()
                .limit(MAX_NAMES)
                .collect(Collectors.joining(
                        ", ", "", all.size() > MAX_NAMES ? " and " + (all.size() - MAX_NAMES) + " more" : ""));
    }

    private static Optional<Finding> finding(String severity, String region, String text) {
        return Optional.of(new Finding(severity, "region", region, text, "", ""));
    }
}
