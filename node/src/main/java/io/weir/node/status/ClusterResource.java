package io.weir.node.status;

import static io.weir.node.support.Waits.await;

import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.cluster.ClusterView;
import io.weir.node.health.HealthService;
import io.weir.node.invitations.InvitationService;
import io.weir.node.log.Removal;
import io.weir.node.state.NodeCalls;
import io.weir.protocol.admin.ClusterReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/** {@code /v1/cluster}. */
public final class ClusterResource implements AdminExtension {
    private static final Duration REVISIONS_TIMEOUT = Duration.ofSeconds(3);

    private final AdminServices ports;
    private final HealthService health;
    private final NodeCalls calls;

    private final InvitationService invitations;

    public ClusterResource(AdminServices ports, HealthService health, NodeCalls calls, InvitationService invitations) {
        this.invitations = invitations;
        this.calls = calls;
        this.ports = ports;
        this.health = health;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices unused, ActorSystem<?> system) {
        routes.add("GET", "/v1/cluster", AdminRole.VIEWER, "the cluster members and their state", this::get)
                .add(
                        "DELETE",
                        "/v1/cluster/cut-off/{name}",
                        AdminRole.OPERATOR,
                        "confirms that a node has stopped, removes its vote, and revokes its certificate if it was invited",
                        this::forget);
    }

    HttpResponse get(AdminRequest call) {
        call.allowQuery();
        ClusterReport report = await(report());
        return AdminResponses.json(200, report);
    }

    CompletionStage<ClusterReport> report() {
        CompletionStage<List<ClusterReport.Voter>> voters = ports.cluster().voters();
        CompletionStage<List<String>> cutOff = ports.cluster().cutOff();
        CompletionStage<Map<String, RegionFigures>> regional = ports.cluster().members().stream()
                        .allMatch(member -> member.region().isEmpty())
                ? CompletableFuture.completedFuture(Map.of())
                : RegionFigures.ofAll(calls);
        CompletionStage<Map<String, Long>> known = ports.config().revisions().thenApply(Map::copyOf);
        // Members that do not reply in time are listed without a revision.
        return calls.clock()
                .completeOnTimeout(known, Map.of(), REVISIONS_TIMEOUT)
                .exceptionally(_ -> Map.of())
                .thenCompose(revisions -> regional.thenCompose(figures ->
                        cutOff.thenCombine(voters, (names, voting) -> report(revisions, names, voting, figures))));
    }

    /** A permanently lost machine never replies, so an operator must confirm that no node runs there. */
    HttpResponse forget(AdminRequest call) {
        call.allowQuery();
        String name = call.segment("name");
        Removal removal = await(ports.cluster().voters()).stream()
                .filter(voter -> voter.name().equals(name))
                .findFirst()
                .map(voter -> voter.present()
                        ? Removal.RUNNING
                        : await(ports.cluster().removeVoter(name)))
                .orElseGet(() -> runsAsEdge(name) ? Removal.RUNNING : Removal.UNKNOWN);
        if (removal == Removal.RUNNING) {
            throw AdminException.of(409, "node-running", "The node is running", "Stop the node " + name + " first.");
        }
        boolean listed = ports.cluster().forget(name) || removal == Removal.REMOVED;
        boolean revoked = await(invitations.revoke(name));
        List<String> changes = changes(name, listed, revoked);
        call.attempt().changed(changes);
        return get(call);
    }

    private static List<String> changes(String name, boolean listed, boolean revoked) {
        if (!listed && !revoked) {
            throw AdminException.notFound(
                    "name",
                    "No node of that name is cut off, lost, away or invited. Stop a running node first.",
                    "one of cutOff or lost in GET /v1/cluster, a voter that is not present, or a node of GET /v1/invitations");
        }
        return List.of("node " + name + ": has ended"
                + (revoked ? ", and any certificate from an invitation is revoked" : ""));
    }

    /** Whether the number of voters follows from an operator's settings, so that few of them are no problem. */
    boolean hasChosenVoters() {
        return !invitations.promotesInPairs();
    }

    private boolean runsAsEdge(String name) {
        return ports.cluster().members().stream()
                .anyMatch(member -> member.name().equals(name) && !member.core() && member.reachable());
    }

    ClusterReport report(
            Map<String, Long> reported,
            List<String> cutOff,
            List<ClusterReport.Voter> voters,
            Map<String, RegionFigures> figures) {
        List<ClusterView.Node> members = ports.cluster().members();
        Map<String, Long> revisions = new HashMap<>(reported);
        Map<String, String> views = new HashMap<>(health.viewHashes());
        figures.forEach((node, own) -> views.put(node, own.healthView()));
        revisions.put(ports.node().name(), ports.config().live().revision());
        views.put(ports.node().name(), health.viewHash());
        Set<@Nullable Object> knownRevisions = new HashSet<>();
        Map<String, Set<@Nullable Object>> knownViews = new HashMap<>();
        for (ClusterView.Node member : members) {
            knownRevisions.add(revisions.get(member.name()));
            knownViews.computeIfAbsent(member.region(), _ -> new HashSet<>()).add(views.get(member.name()));
        }
        boolean isolated = ports.cluster().isolated();
        List<ClusterReport.Member> listed = members.stream()
                .map(member -> member(member, revisions.get(member.name()), views.get(member.name())))
                .toList();
        return new ClusterReport(
                members.stream()
                        .filter(ClusterView.Node::leader)
                        .map(ClusterView.Node::name)
                        .findFirst()
                        .orElse(""),
                isolated,
                agreed(knownRevisions),
                !knownViews.isEmpty() && knownViews.values().stream().allMatch(ClusterResource::agreed),
                listed,
                cutOff,
                ports.cluster().lost().entrySet().stream()
                        .filter(node -> !cutOff.contains(node.getKey()))
                        .sorted(Map.Entry.comparingByKey())
                        .map(node -> new ClusterReport.Lost(
                                node.getKey(), node.getValue().toString()))
                        .toList(),
                voters,
                Regions.of(listed, voters, isolated, figures));
    }

    private static boolean agreed(Set<@Nullable Object> known) {
        return known.size() == 1 && !known.contains(null);
    }

    private static ClusterReport.Member member(
            ClusterView.Node node, @Nullable Long revision, @Nullable String healthView) {
        return new ClusterReport.Member(
                node.name(),
                node.address(),
                node.core() ? "core" : "edge",
                node.status(),
                node.reachable(),
                node.self(),
                node.leader(),
                revision,
                healthView,
                node.zone().isEmpty() ? null : node.zone(),
                node.region().isEmpty() ? null : node.region());
    }
}
