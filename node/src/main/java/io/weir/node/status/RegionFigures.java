package io.weir.node.status;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.RoundTrips;
import io.weir.node.health.HealthService;
import io.weir.node.policystate.HeldCredit;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.Metrics;
import io.weir.protocol.admin.RegionReport.Credit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * What one node reports for its region.
 *
 * @param healthView other regions do not get it with the health reports
 */
public record RegionFigures(Map<String, Long> roundTripMillis, List<Credit> credit, String healthView) {
    private static final NodeCalls.Topic<Boolean, RegionFigures> TOPIC =
            new NodeCalls.Topic<>("region", Boolean.class, RegionFigures.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    static void serve(ActorSystem<?> system, NodeCalls calls, HealthService health) {
        calls.serve(
                TOPIC,
                _ -> CompletableFuture.completedFuture(new RegionFigures(
                        roundTrips(system, Duration::toMillis),
                        HeldCredit.of(system).list().stream()
                                .map(part -> new Credit(part.kind(), part.policy(), part.held(), part.remaining()))
                                .toList(),
                        health.viewHash())));
    }

    /** Those of the nodes that reply, by name. */
    static CompletionStage<Map<String, RegionFigures>> ofAll(NodeCalls calls) {
        return calls.callAll(TOPIC, true, TIMEOUT).thenApply(NodeCalls.Replies::byNode);
    }

    public static void registerMetrics(ActorSystem<?> system, String region, Metrics metrics) {
        metrics.gauges("weir.region.info", "1 for this node's region", "region", () -> Map.of(region, 1.0));
        metrics.gauges("weir.region.nodes", "Reachable members of each region", "region", () -> {
            Members members = Members.of(system);
            return members.hasRegions()
                    ? members.all().stream()
                            .collect(Collectors.toMap(
                                    members::region, member -> members.isReachable(member) ? 1.0 : 0.0, Double::sum))
                    : Map.of();
        });
        metrics.gauges(
                "weir.region.round.trip.seconds",
                "The round trip to another region",
                "to",
                () -> roundTrips(system, trip -> trip.toNanos() / 1e9));
    }

    private static <T> Map<String, T> roundTrips(ActorSystem<?> system, Function<Duration, T> unit) {
        return RoundTrips.get(system).byRegion().entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, trip -> unit.apply(trip.getValue())));
    }
}
