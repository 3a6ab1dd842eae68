package io.weir.node.maintenance;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Policy;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.ConfigService;
import io.weir.node.state.MaintenanceService;
import io.weir.node.support.ReplicationResult;
import io.weir.protocol.admin.RoutesReport.Maintenance;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/maintenance}: switches {@code maintenance} policies on all nodes. */
public final class MaintenanceResource implements AdminExtension {
    private final ConfigService config;
    private final MaintenanceService service;

    public MaintenanceResource(ConfigService config, MaintenanceService service) {
        this.config = config;
        this.service = service;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/maintenance", AdminRole.VIEWER, "maintenance policies and their state", this::get)
                .add(
                        "POST",
                        "/v1/maintenance/{policy}/on",
                        AdminRole.OPERATOR,
                        "starts maintenance on all nodes",
                        this::on)
                .add(
                        "POST",
                        "/v1/maintenance/{policy}/off",
                        AdminRole.OPERATOR,
                        "ends maintenance on all nodes",
                        this::off)
                .add(
                        "DELETE",
                        "/v1/maintenance/{policy}",
                        AdminRole.OPERATOR,
                        "returns to the configured state",
                        this::reset);
    }

    HttpResponse get(AdminRequest call) {
        call.allowQuery();
        MaintenanceService.Switches switches = service.switches();
        return AdminResponses.ok(new Maintenance(policies()
                .map(policy -> new Maintenance.State(
                        policy.name(),
                        switches.isOn(policy),
                        switches.has(policy.name()) ? "admin-api" : "configuration"))
                .toList()));
    }

    HttpResponse on(AdminRequest call) {
        return set(call, Optional.of(true));
    }

    HttpResponse off(AdminRequest call) {
        return set(call, Optional.of(false));
    }

    HttpResponse reset(AdminRequest call) {
        return set(call, Optional.empty());
    }

    private Stream<Policy.Maintenance> policies() {
        return ConfigProblems.requireLive(config).document().policies().stream()
                .filter(Policy.Maintenance.class::isInstance)
                .map(Policy.Maintenance.class::cast);
    }

    private HttpResponse set(AdminRequest call, Optional<Boolean> on) {
        call.allowQuery();
        String name = call.segment("policy");
        Optional<Boolean> configured = policies()
                .filter(policy -> policy.name().equals(name))
                .map(Policy.Maintenance::enabled)
                .findFirst();
        boolean removesLeftover = on.isEmpty() && service.switches().has(name);
        if (configured.isEmpty() && !removesLeftover) {
            throw AdminException.unknown(
                    "policy",
                    "maintenance policy",
                    name,
                    policies().map(Policy::name),
                    "a policy of GET /v1/maintenance");
        }
        boolean enabled = on.or(() -> configured).orElse(false);
        ReplicationResult result = await(service.set(name, on));
        if (!result.stored()) {
            throw AdminException.notStored();
        }
        return AdminResponses.json(
                result.everywhere() ? 200 : 202,
                new Maintenance.Switched(name, enabled, result.applied(), result.missing()));
    }
}
