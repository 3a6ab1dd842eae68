package io.weir.node.storage;

import static io.weir.node.support.Waits.await;

import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.log.Command;
import io.weir.node.log.Housekeeping;
import io.weir.node.state.NodeCalls;
import io.weir.node.storage.Verifier.Progress;
import io.weir.protocol.admin.VerificationReport;
import io.weir.protocol.admin.VerificationReport.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/verifications}. Each node keeps its own result, so any node can report them all. */
public final class VerificationResource implements AdminExtension {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final NodeCalls calls;
    private final Voters voters;

    /** What a verification needs of the log. */
    public interface Voters {
        /** Asks the voters for a digest of all of their state. */
        CompletionStage<?> compare(String id);

        static Voters of(ActorSystem<?> system) {
            return id -> ClusterLog.get(system)
                    .write(Command.of(List.of(Housekeeping.thoroughComparison(id))), ClusterLog.TIMEOUT);
        }
    }

    public VerificationResource(NodeCalls calls, Voters voters) {
        this.calls = calls;
        this.voters = voters;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add(
                        "POST",
                        "/v1/verifications",
                        AdminRole.OPERATOR,
                        "makes all nodes verify what they store",
                        this::start)
                .add(
                        "GET",
                        "/v1/verifications/{id}",
                        AdminRole.VIEWER,
                        "what the nodes have read, and what is damaged",
                        this::progress);
    }

    private HttpResponse start(AdminRequest call) {
        call.allowQuery();
        String id = UUID.randomUUID().toString();
        NodeCalls.Replies<Progress> replies = await(callAll(Verifier.START, new Verifier.Start(id, true)));
        return await(voters.compare(id)
                // Without a majority, the voters report that they have not compared.
                .handle((_, _) -> AdminResponses.json(202, report(id, replies))));
    }

    private HttpResponse progress(AdminRequest call) {
        call.allowQuery();
        String id = call.segment("id");
        NodeCalls.Replies<Progress> replies = await(callAll(Verifier.PROGRESS, id));
        if (replies.byNode().values().stream().noneMatch(Progress::known)) {
            throw AdminException.of(
                    404, "not-found", "There is no such verification", "Each node keeps the last 8 until it restarts.");
        }
        return AdminResponses.json(200, report(id, replies));
    }

    private <Q> CompletionStage<NodeCalls.Replies<Progress>> callAll(NodeCalls.Topic<Q, Progress> topic, Q request) {
        return calls.gather(calls.members(), node -> calls.call(node, topic, request, TIMEOUT));
    }

    static VerificationReport report(String id, NodeCalls.Replies<Progress> replies) {
        List<Check> checks = new ArrayList<>();
        replies.byNode().forEach((node, progress) -> {
            checks.addAll(progress.checks());
            if (!progress.known()) {
                checks.add(new Check(
                        node,
                        "all",
                        VerificationReport.INCOMPLETE,
                        0,
                        0,
                        "it has missed the request, or has restarted"));
            }
        });
        return new VerificationReport(
                id, replies.byNode().values().stream().anyMatch(Progress::running), checks, replies.missing());
    }
}
