package io.weir.node.rollouts;

import io.weir.node.configuration.ConfigControl;
import io.weir.node.configuration.ConfigResource;
import io.weir.node.configuration.Rollbacks;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.feature.WarmUpParts;
import io.weir.node.state.UpstreamPlan;

/** Moves routes to other upstreams in steps. */
public final class RolloutsModule implements NodeModule {
    @Override
    public void start(NodeContext node) {
        node.provide(RolloutCounters.class, startCounters(node));
    }

    @Override
    public void open(NodeContext node) {
        node.provide(
                ClusterRollouts.class,
                ClusterRollouts.start(
                        node.system(),
                        node.calls(),
                        node.get(ConfigControl.class),
                        node.get(RolloutCounters.class),
                        node.get(Rollbacks.class),
                        node.clock(),
                        ClusterRollouts.INTERVAL));
    }

    @Override
    public void addWarmUp(WarmUpParts parts) {
        parts.observers().observe(() -> new RolloutCounters(_ -> 0));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        admin.add(
                new RolloutResource(admin.get(ClusterRollouts.class), admin.config(), admin.get(ConfigResource.class)));
    }

    private static RolloutCounters startCounters(NodeContext node) {
        RolloutCounters counters = new RolloutCounters(upstream -> {
            UpstreamPlan plan = node.snapshots().current().upstreams().get(upstream);
            return plan == null ? 0 : plan.unanswered().sum();
        });
        node.observers().observe(() -> counters);
        return counters;
    }
}
