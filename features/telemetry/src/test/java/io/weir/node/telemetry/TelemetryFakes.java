package io.weir.node.telemetry;

import io.weir.config.formation.NodeSettings;
import io.weir.node.admin.FakeNode;
import io.weir.node.alerts.ClusterAlerts;
import io.weir.node.errors.ClusterErrors;
import io.weir.node.state.RecentRequests;
import io.weir.node.testkit.TestErrors;

/** No request, error or alert so far. */
public final class TelemetryFakes implements FakeNode.Feature {
    @Override
    public void addTo(FakeNode node) {
        Telemetry telemetry = node.provide(
                Telemetry.class, Telemetry.start(new NodeSettings.AccessLog(new NodeSettings.Target.Off(), 1024, 0)));
        node.provide(RecentRequests.class, telemetry.recentRequests());
        node.provide(ClusterErrors.class, TestErrors.IDLE);
        node.provide(ClusterAlerts.class, TestErrors.NO_ALERTS);
    }
}
