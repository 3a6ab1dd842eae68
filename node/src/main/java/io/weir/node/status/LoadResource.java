package io.weir.node.status;

import static io.weir.node.support.Waits.await;

import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.AdminServices.NodeInfo;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeResources;
import io.weir.node.state.RecentRequests;
import io.weir.node.support.CollectorPauses;
import io.weir.protocol.admin.LoadReport;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** {@code /v1/cluster/load}: version, uptime and load of each node. */
public final class LoadResource implements AdminExtension {
    private static final NodeCalls.Topic<Integer, LoadReport.Node> LOAD =
            new NodeCalls.Topic<>("load", Integer.class, LoadReport.Node.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeCalls calls;
    private final RecentRequests recent;
    private final Supplier<NodeResources> resources;
    private final Supplier<LoadReport.Log> log;

    public LoadResource(
            NodeCalls calls, RecentRequests recent, Supplier<NodeResources> resources, Supplier<LoadReport.Log> log) {
        this.calls = calls;
        this.recent = recent;
        this.resources = resources;
        this.log = log;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        calls.serve(LOAD, _ -> CompletableFuture.supplyAsync(() -> read(ports.node()), blocking));
        routes.add("GET", "/v1/cluster/load", AdminRole.VIEWER, "version, uptime and load of each node", call -> {
            call.allowQuery();
            NodeCalls.Replies<LoadReport.Node> replies = await(calls.survey(LOAD, 0, TIMEOUT));
            return AdminResponses.json(
                    200, new LoadReport(List.copyOf(replies.byNode().values()), replies.missing()));
        });
    }

    private LoadReport.Node read(NodeInfo node) {
        NodeResources held = resources.get();
        LongSummaryStatistics pauses = CollectorPauses.ofProcess().lastMinute();
        return new LoadReport.Node(
                node.name(),
                node.version(),
                node.uptime().get().toMillis(),
                recent.end().counts().stream().mapToLong(Long::longValue).sum(),
                ProcessHandle.current()
                        .info()
                        .totalCpuDuration()
                        .orElse(Duration.ZERO)
                        .toMillis(),
                Runtime.getRuntime().availableProcessors(),
                held.requests(),
                held.sockets(),
                held.maxSockets(),
                pauses.getCount(),
                Math.max(0, pauses.getMax()),
                log.get());
    }
}
