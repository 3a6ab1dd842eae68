package io.weir.node.status;

import io.weir.node.admin.ConfigService;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.health.HealthService;
import io.weir.node.invitations.InvitationService;
import io.weir.node.membership.ClusterTls;
import io.weir.node.plugins.PluginsModule;
import io.weir.node.rollouts.ClusterRollouts;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeResources;
import io.weir.node.state.RecentRequests;
import io.weir.node.state.Snapshots;
import io.weir.node.storage.DataFiles;
import io.weir.node.support.CollectorPauses;
import io.weir.node.support.ProcessMemory;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.protocol.admin.LoadReport;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** {@code weir status} and {@code weir doctor}. */
public final class StatusModule implements NodeModule {
    /**
     * What the resources read of the process.
     *
     * @param figures those of the nodes that reply, by name
     */
    record Sources(
            Supplier<CompletionStage<Map<String, NodeFigures>>> figures,
            Supplier<NodeResources> held,
            Supplier<LoadReport.Log> log,
            DiagnosticsResource diagnostics) {}

    @Override
    public void open(NodeContext node) {
        DataPlane dataPlane = node.get(DataPlane.class);
        ConfigService config = node.get(ConfigService.class);
        ControllerStatus controller = node.get(ControllerStatus.class);
        NodeFigures.Readiness.Source readiness = node.get(NodeFigures.Readiness.Source.class);
        Path dataDir = node.settings().dataDir();
        node.addWarning(
                () -> PluginsModule.mismatch(node.system(), config.live().document()));
        node.addWarning(() -> Findings.ofPauses(CollectorPauses.ofProcess().lastMinute()));
        Supplier<NodeFigures> own = () -> NodeFigures.read(
                dataPlane.resources(),
                dataDir,
                node.warnings(),
                config.failure(),
                controller.problem(),
                readiness.get());
        DiagnosticsResource diagnostics = new DiagnosticsResource(
                node.calls(),
                node.get(HealthService.class).names(),
                () -> node.membership().settings().cluster(),
                () -> ClusterTls.find(node.system()).map(ClusterTls::fault).orElse(CertificateFault.NONE),
                controller::problem,
                dataDir,
                ProcessMemory::read,
                node.clock(),
                node.blocking());
        RegionFigures.serve(node.system(), node.calls(), node.get(HealthService.class));
        if (!node.settings().region().isEmpty()) {
            RegionFigures.registerMetrics(node.system(), node.settings().region(), node.metrics());
        }
        node.provide(
                Sources.class,
                new Sources(
                        StatusResource.share(node.calls(), own, node.blocking()),
                        dataPlane::resources,
                        () -> DataFiles.log(node.system(), dataDir),
                        diagnostics));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        Sources sources = admin.get(Sources.class);
        HealthService health = admin.get(HealthService.class);
        Snapshots snapshots = admin.get(Snapshots.class);
        admin.status()
                .addQuick(() ->
                        RevisionFindings.ofClosed(snapshots.current().routing().closed()));
        ClusterResource cluster = new ClusterResource(
                admin.ports(), health, admin.get(NodeCalls.class), admin.get(InvitationService.class));
        admin.add(cluster);
        admin.add(new LoadResource(
                admin.get(NodeCalls.class), admin.get(RecentRequests.class), sources.held(), sources.log()));
        admin.add(new StatusResource(
                admin.get(ClusterUsage.class),
                health,
                cluster,
                admin.status(),
                sources.figures(),
                admin.get(ClusterRollouts.class)::report,
                () -> snapshots.formerRoutes,
                admin.clock()));
        admin.add(sources.diagnostics());
    }
}
