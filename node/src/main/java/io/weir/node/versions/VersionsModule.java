package io.weir.node.versions;

import io.weir.config.model.Api.Adaptation;
import io.weir.config.model.RouteDescription;
import io.weir.node.state.CoreModule;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Stage;

/** Adapts requests and responses between the versions of an API. */
public final class VersionsModule implements CoreModule {
    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        BoundedWork workers = AdaptedVersion.workers(gateway.workerPool());
        filters.serves(Adaptation.class);
        filters.optional(Stage.ADAPT, route -> route.description()
                .version()
                .filter(RouteDescription.Version::isAdapted)
                .map(version -> AdaptedVersion.of(version.api(), version.own(), gateway.files()).filter(workers)));
    }
}
