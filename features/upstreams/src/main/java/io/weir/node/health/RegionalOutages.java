package io.weir.node.health;

import io.weir.node.cluster.ClusterView;
import io.weir.node.state.NodeCalls;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** The unhealthy endpoints for the status. Regions do not share health, so each report requests it from the others. */
final class RegionalOutages {
    private static final NodeCalls.Topic<Boolean, Finding[]> OUTAGES =
            new NodeCalls.Topic<>("outages", Boolean.class, Finding[].class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** A node that is starting does not reply yet. */
    private static final int NODES_TRIED = 2;

    private RegionalOutages() {}

    static void serve(NodeCalls calls, HealthService health) {
        calls.serve(OUTAGES, _ -> CompletableFuture.completedFuture(own(health).toArray(Finding[]::new)));
    }

    static List<Finding> own(HealthService health) {
        return health.outages().stream()
                .map(outage -> HealthFindings.ofOutage(outage, health.names().region()))
                .toList();
    }

    /** Leaves out a region that does not reply: the status names its nodes. */
    static CompletionStage<List<Finding>> ofOthers(NodeCalls calls, List<ClusterView.Node> members, String ownRegion) {
        Map<String, List<ClusterView.Node>> byRegion = members.stream()
                .filter(node -> node.reachable()
                        && node.status().equals("up")
                        && !node.region().equals(ownRegion))
                .collect(Collectors.groupingBy(ClusterView.Node::region));
        return calls.gather(
                        List.copyOf(byRegion.keySet()),
                        region -> ofAny(calls, byRegion.getOrDefault(region, List.of())))
                .thenApply(replies -> replies.byNode().values().stream()
                        .flatMap(Arrays::stream)
                        .toList());
    }

    private static CompletionStage<Finding[]> ofAny(NodeCalls calls, List<ClusterView.Node> nodes) {
        CompletionStage<Finding[]> reply = calls.call(nodes.getFirst().name(), OUTAGES, true, TIMEOUT);
        for (ClusterView.Node next : nodes.subList(1, Math.min(NODES_TRIED, nodes.size()))) {
            reply = reply.exceptionallyCompose(_ -> calls.call(next.name(), OUTAGES, true, TIMEOUT));
        }
        return reply;
    }
}
