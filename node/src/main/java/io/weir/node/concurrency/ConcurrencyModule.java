package io.weir.node.concurrency;

import io.weir.config.model.Concurrency;
import io.weir.config.parse.ConcurrencyReader;
import io.weir.config.parse.PolicyKind;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.NodeModule;
import io.weir.node.cluster.NodeScope;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Snapshots;
import io.weir.node.support.Metrics;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Stage;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;

/** The policy {@code concurrency}. It comes before rates, so that a request which finds no slot uses no token. */
public final class ConcurrencyModule implements NodeModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(ConcurrencyReader.KIND.uses(
                (policy, uses) -> uses.at(Stage.RATE_LIMIT).judges(policy.keys())));
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.admission(upstream -> ConcurrencyFilter.of(upstream, gateway.service(ConcurrencyLimits.class)));
        Map<String, Filter> shared = new HashMap<>();
        filters.withRoute(
                Stage.RATE_LIMIT,
                Concurrency.PerKey.class,
                (policy, route) -> route.keyed(
                        policy,
                        policy.keys(),
                        shared,
                        key -> ConcurrencyFilter.of(policy, key, gateway.service(ConcurrencyLimits.class))));
    }

    @Override
    public NodeServices start(ActorSystem<?> system, NodeServices node, Metrics metrics) {
        ClusterConcurrency concurrency =
                NodeScope.of(system).keep(ClusterConcurrency.class, () -> new ClusterConcurrency(system));
        node.get(Snapshots.class).onRemoval(concurrency.limits()::retain);
        concurrency.registerMetrics(metrics);
        return node.with(ConcurrencyLimits.class, concurrency.limits())
                .with(HoldService.class, concurrency)
                .awaiting(concurrency::caughtUp);
    }

    @Override
    public List<AdminExtension> resources(ActorSystem<?> system, NodeServices node, ConfigService config) {
        return List.of(new ConcurrencyResource(
                config, node.get(HoldService.class), node.get(NodeCalls.class), InstantSource.system()));
    }
}
