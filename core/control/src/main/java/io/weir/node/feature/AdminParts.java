package io.weir.node.feature;

import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigService;
import io.weir.node.cluster.NodeScope;
import io.weir.node.state.NodeServices;
import io.weir.node.support.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Collects what the modules add to the admin API. Complete before that opens. */
public final class AdminParts {
    private final ActorSystem<?> system;
    private final AdminServices ports;
    private final List<AdminExtension> resources = new ArrayList<>();
    private final StatusChecks status = new StatusChecks();
    private final ChangeChecks changes = new ChangeChecks();
    private NodeServices services;

    private AdminParts(ActorSystem<?> system, AdminServices ports, NodeServices services) {
        this.system = system;
        this.ports = ports;
        this.services = services;
    }

    /** The resources of all modules. */
    public static AdminExtension of(NodeServices services) {
        return (routes, ports, system) -> {
            AdminParts admin = new AdminParts(system, ports, services);
            NodeModule.all().forEach(module -> module.addAdmin(admin));
            admin.resources.forEach(resource -> resource.register(routes, ports, system));
        };
    }

    public ActorSystem<?> system() {
        return system;
    }

    public NodeClock clock() {
        return NodeScope.clock(system);
    }

    public AdminServices ports() {
        return ports;
    }

    public ConfigService config() {
        return ports.config();
    }

    public Executor blocking() {
        return system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    public <T> T get(Class<T> type) {
        return services.get(type);
    }

    /** For the resources of later modules. */
    public <T> T provide(Class<T> type, T service) {
        services = services.with(type, service);
        return service;
    }

    public void add(AdminExtension resource) {
        resources.add(resource);
    }

    public StatusChecks status() {
        return status;
    }

    public ChangeChecks changes() {
        return changes;
    }
}
