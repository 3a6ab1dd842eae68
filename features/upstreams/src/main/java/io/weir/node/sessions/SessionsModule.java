package io.weir.node.sessions;

import io.weir.config.model.Upstream;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.Stage;
import java.io.IOException;
import java.util.Optional;

/** Sticky sessions by a key of the request. */
public final class SessionsModule implements NodeModule {
    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.serves(Upstream.Sticky.Learned.class);
        filters.optional(Stage.STICKY_SESSION, route -> {
            for (UpstreamPlan target : route.targets()) {
                if (StickyFilter.serves(target)) {
                    return Optional.of(
                            new StickyFilter(gateway.service(SessionService.class), route.targets(), route.key()));
                }
            }
            return Optional.empty();
        });
    }

    @Override
    public void start(NodeContext node) throws IOException {
        ClusterSessions sessions = node.provide(
                ClusterSessions.class,
                ClusterSessions.start(
                        node.system(),
                        node.calls(),
                        SessionTerms.of(node.snapshots()),
                        node.settings().dataDir()));
        sessions.registerMetrics(node.metrics());
        node.addWarnings(sessions::warnings);
        node.provide(SessionService.class, sessions);
        node.provide(SessionAdmin.class, sessions.admin(node.snapshots()));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        admin.add(new SessionResource(admin.config(), admin.get(SessionAdmin.class), admin.get(ConsumerKeys.class)));
    }

    @Override
    public void close(NodeContext node) {
        node.get(ClusterSessions.class).save();
    }
}
