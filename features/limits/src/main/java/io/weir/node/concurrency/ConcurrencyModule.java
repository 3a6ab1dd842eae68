package io.weir.node.concurrency;

import io.weir.config.model.Concurrency;
import io.weir.config.parse.ConcurrencyReader;
import io.weir.config.parse.PolicyKind;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.feature.WarmUpParts;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.RouteLimit;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Stage;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The policy {@code concurrency}. It comes before the rates with a like key, so that a request which finds no slot uses no token. */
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
        filters.limits(
                Concurrency.PerKey.class,
                route -> gateway.policies(route.policies(), Concurrency.PerKey.class).stream()
                        .map(policy -> new RouteLimit(
                                policy,
                                Stage.RATE_LIMIT,
                                () -> route.keyed(
                                        policy,
                                        shared,
                                        keys -> ConcurrencyFilter.of(
                                                policy, keys, gateway.service(ConcurrencyLimits.class)))))
                        .toList());
    }

    @Override
    public void start(NodeContext node) {
        ClusterConcurrency concurrency = new ClusterConcurrency(node.system());
        node.snapshots().onActivate(concurrency.limits()::activate);
        node.snapshots().onRemoval(concurrency.limits()::retain);
        concurrency.registerMetrics(node.metrics());
        node.provide(ConcurrencyLimits.class, concurrency.limits());
        node.provide(HoldService.class, concurrency);
        node.readyWhen(concurrency::caughtUp);
    }

    @Override
    public void addWarmUp(WarmUpParts parts) {
        // Every upstream has a gate, for holds.
        parts.provide(ConcurrencyLimits.class, new ConcurrencyLimits(() -> {}, parts.clock()));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        HoldService holds = admin.get(HoldService.class);
        admin.add(new ConcurrencyResource(admin.config(), holds, admin.get(NodeCalls.class), admin.clock()));
        admin.status()
                .add(
                        "holds",
                        () -> CompletableFuture.completedFuture(
                                ofHolds(holds.holds(), admin.clock().instant())));
    }

    private static List<Finding> ofHolds(Map<String, HoldService.Hold> holds, Instant now) {
        return holds.entrySet().stream()
                .filter(hold -> hold.getValue().until().isAfter(now))
                .map(hold -> new Finding(
                        Finding.WARNING,
                        "upstream",
                        hold.getKey(),
                        "on hold until " + hold.getValue().until(),
                        "",
                        ""))
                .toList();
    }
}
