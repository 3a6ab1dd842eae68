package io.weir.node.discovery;

import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.state.HostResolver;

/** Finds endpoints by DNS, by their registrations, and among pods. */
public final class DiscoveryModule implements NodeModule {
    @Override
    public void start(NodeContext node) {
        ClusterDns dns = node.provide(
                ClusterDns.class,
                ClusterDns.start(node.system(), node.settings().dns(), node.snapshots()));
        dns.registerMetrics(node.metrics());
        ClusterRegistrations registrations = new ClusterRegistrations(node.system(), node.snapshots(), node.clock());
        node.provide(RegistrationService.class, registrations);
        node.provide(HostResolver.class, registrations.beside(dns, node.get(Pods.class)::of));
        node.beforeFirstRevision(registrations::whenCaughtUp);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        admin.add(new RegistrationResource(admin.get(RegistrationService.class), admin.clock()));
    }
}
