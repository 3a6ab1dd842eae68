package io.weir.node.sessions;

import io.weir.config.model.Upstream;
import io.weir.node.state.CoreModule;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.Stage;
import java.util.Optional;

/** Sticky sessions by a key of the request. */
public final class SessionsModule implements CoreModule {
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
}
