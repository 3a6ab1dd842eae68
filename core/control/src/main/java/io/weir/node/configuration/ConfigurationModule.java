package io.weir.node.configuration;

import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.usage.ClusterUsage;

/** The admin resources of revisions, routes and access. */
public final class ConfigurationModule implements NodeModule {
    @Override
    public void start(NodeContext node) {
        node.provide(Rollbacks.class, new Rollbacks());
        node.provide(StartFiles.class, new StartFiles(node.calls()));
    }

    @Override
    public void open(NodeContext node) {
        node.get(ConfigControl.class).watch(node.get(ClusterUsage.class), node.get(Rollbacks.class));
        node.addWarning(node.get(StartFiles.class)::warning);
        node.get(ConfigControl.class).logWarnings(node.get(StoredConsumers.class)::has);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        ConsumerStore consumers = admin.get(ConsumerStore.class);
        ConfigChanges.Services services = new ConfigChanges.Services(
                admin.ports().cluster(),
                admin.get(ClusterUsage.class),
                consumers,
                admin.changes(),
                admin.get(Rollbacks.class),
                admin.get(StartFiles.class));
        admin.add(admin.provide(
                ConfigResource.class, new ConfigResource(admin.system(), admin.config(), services, admin.blocking())));
        admin.add(new RouteResource(admin.config()));
        admin.add(new AccessResource(
                admin.config(), consumers.consumers(), admin.changes(), admin.blocking(), admin.clock()));
    }
}
