package io.weir.node.maintenance;

import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import io.weir.config.parse.ErrorPolicyReader;
import io.weir.config.parse.PolicyKind;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.NodeModule;
import io.weir.node.protection.AddressFilter.MaintenanceFilter;
import io.weir.node.state.MaintenanceService;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Snapshots;
import io.weir.node.support.Metrics;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Stage;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;

/** The policy {@code maintenance}. Those of listeners become filters of every route, because a route can serve any listener. */
public final class MaintenanceModule implements NodeModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(ErrorPolicyReader.MAINTENANCE.usesNothing());
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        for (Listener listener : gateway.configuration().listeners()) {
            for (Policy.Maintenance policy : gateway.policies(listener.policies(), Policy.Maintenance.class)) {
                Optional<Filter> filter =
                        Optional.of(new MaintenanceFilter(policy, gateway.files()).on(listener.name()));
                filters.optional(Stage.MAINTENANCE, route -> filter);
            }
        }
        filters.perPolicy(
                Stage.MAINTENANCE, Policy.Maintenance.class, policy -> new MaintenanceFilter(policy, gateway.files()));
    }

    @Override
    public NodeServices start(ActorSystem<?> system, NodeServices node, Metrics metrics) {
        ClusterMaintenance maintenance =
                ClusterMaintenance.start(system, node.get(Snapshots.class).maintenance());
        return node.with(MaintenanceService.class, maintenance).awaiting(maintenance::caughtUp);
    }

    @Override
    public List<AdminExtension> resources(ActorSystem<?> system, NodeServices node, ConfigService config) {
        return List.of(new MaintenanceResource(config, node.get(MaintenanceService.class)));
    }
}
