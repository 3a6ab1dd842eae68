package io.weir.node.telemetry;

import io.weir.node.admin.ConfigService;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.health.HealthService;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.RecentRequests;
import io.weir.node.usage.NameCheck;
import io.weir.node.versions.TrafficService;
import io.weir.node.x509.UsedCertificates;

/** Connects the {@link Telemetry} of the process to the cluster. */
public final class TelemetryModule implements NodeModule {
    @Override
    public void start(NodeContext node) {
        Telemetry telemetry = node.get(Telemetry.class);
        node.snapshots().onRemoval(telemetry::retain);
        node.get(UsedCertificates.class).add(telemetry.certificates());
        node.provide(RecentRequests.class, telemetry.recentRequests());
        node.provide(TrafficService.VersionCallers.class, telemetry.versions());
    }

    @Override
    public void open(NodeContext node) {
        node.get(Telemetry.class)
                .watch(node.membership().view(), node.get(ConfigService.class), node.get(HealthService.class));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        admin.add(new LogResource(
                admin.get(NodeCalls.class),
                admin.get(RecentRequests.class),
                admin.get(NameCheck.class),
                admin.blocking()));
    }
}
