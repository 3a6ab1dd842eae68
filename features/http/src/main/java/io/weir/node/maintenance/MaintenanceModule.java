package io.weir.node.maintenance;

import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import io.weir.config.parse.ErrorPolicyReader;
import io.weir.config.parse.PolicyKind;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.protection.AddressFilter.MaintenanceFilter;
import io.weir.node.state.MaintenanceService;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Stage;
import java.util.List;
import java.util.Optional;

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
                Optional<Filter> filter = Optional.of(new MaintenanceFilter(policy, gateway).on(listener.name()));
                filters.optional(Stage.MAINTENANCE, _ -> filter);
            }
        }
        filters.perPolicy(
                Stage.MAINTENANCE, Policy.Maintenance.class, policy -> new MaintenanceFilter(policy, gateway));
    }

    @Override
    public void start(NodeContext node) {
        ClusterMaintenance maintenance =
                ClusterMaintenance.start(node.system(), node.snapshots().maintenance());
        node.provide(MaintenanceService.class, maintenance);
        node.readyWhen(maintenance::caughtUp);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        admin.add(new MaintenanceResource(admin.config(), admin.get(MaintenanceService.class)));
    }
}
