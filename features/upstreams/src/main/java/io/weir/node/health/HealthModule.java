package io.weir.node.health;

import io.weir.node.discovery.ClusterDns;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.sessions.ClusterSessions;
import io.weir.node.state.EndpointObservations;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.Probes;

/** Probes endpoints, and shares their health between the nodes. */
public final class HealthModule implements NodeModule {
    @Override
    public void open(NodeContext node) {
        HealthService health = node.provide(
                HealthService.class,
                ClusterHealth.start(
                        node.system(),
                        node.settings().name(),
                        node.snapshots(),
                        node.get(Probes.class),
                        node.get(EndpointObservations.class),
                        node.get(ClusterSessions.class)::returning,
                        node.get(ClusterDns.class)));
        RegionalOutages.serve(node.calls(), health);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        HealthService health = admin.get(HealthService.class);
        admin.add(new UpstreamResource(admin.config(), health));
        admin.status().addQuick(() -> RegionalOutages.own(health));
        NodeCalls calls = admin.get(NodeCalls.class);
        admin.status()
                .add(
                        "endpoints of other regions",
                        () -> RegionalOutages.ofOthers(
                                calls,
                                admin.ports().cluster().members(),
                                health.names().region()));
        admin.status().addQuick(() -> HealthFindings.ofDrained(health.endpoints()));
    }
}
