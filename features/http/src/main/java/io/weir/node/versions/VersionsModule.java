package io.weir.node.versions;

import io.weir.config.model.Api.Adaptation;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.ValueParsers;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.usage.ClusterUsage;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.Stage;

/** Adapts requests and responses between the versions of an API, and reports who calls which. */
public final class VersionsModule implements NodeModule {
    @Override
    public ConfigChecker.Findings checkFiles(GatewayConfig configuration, ConfigFiles files) {
        return files.checkText(
                configuration.apis().stream()
                        .flatMap(api -> api.versions().stream())
                        .flatMap(version ->
                                version
                                        .adapt()
                                        .flatMap(Adaptation::exampleFile)
                                        .flatMap(ValueParsers::publicRef)
                                        .stream()),
                AdaptedVersion.MAX_EXAMPLE_BYTES);
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        BoundedWork workers = gateway.bodyWorkers();
        filters.serves(Adaptation.class);
        filters.optional(
                Stage.ADAPT,
                route -> route.version()
                        .filter(RouteDescription.Version::isAdapted)
                        .map(version -> AdaptedVersion.of(version.api(), version.own(), gateway)
                                .filter(workers)));
    }

    @Override
    public void start(NodeContext node) {
        ClusterTraffic traffic =
                new ClusterTraffic(node.system(), node.calls(), node.get(TrafficService.VersionCallers.class));
        node.provide(TrafficService.class, traffic);
        node.handOver("version-callers", traffic::handOver);
        node.beforePromotion(traffic::catchUp);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        admin.add(new VersionResource(
                admin.config(),
                admin.get(TrafficService.class),
                admin.get(ClusterUsage.class),
                admin.get(ConsumerKeys.class),
                admin.clock()));
    }
}
