package io.weir.node.concurrency;

import io.weir.node.admin.FakeNode;
import io.weir.node.concurrency.decide.GateTable;
import io.weir.node.limits.FakeLimits;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.NetworkCounts;
import io.weir.node.state.NodeServices;
import io.weir.node.support.ReplicationResult;
import io.weir.node.testkit.FakeServices;
import io.weir.node.testkit.TestClock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Limits and holds without a cluster. */
public final class LimitFakes implements FakeServices, FakeNode.Feature {
    @Override
    public NodeServices addTo(NodeServices services) {
        return services.with(ConcurrencyLimits.class, new ConcurrencyLimits(() -> {}, new TestClock()));
    }

    @Override
    public void addTo(FakeNode node) {
        node.provide(LimitQuery.class, node.provide(FakeLimits.class, new FakeLimits()));
        node.provide(NetworkCounts.class, NetworkCounts.ALWAYS);
        node.provide(HoldService.class, new FakeHolds());
    }

    private static final class FakeHolds implements HoldService {
        private final Map<String, Hold> holds = new ConcurrentHashMap<>();

        @Override
        public Map<String, Hold> holds() {
            return holds;
        }

        @Override
        public CompletionStage<ReplicationResult> set(String upstream, Hold hold) {
            holds.put(upstream, hold);
            return CompletableFuture.completedFuture(new ReplicationResult(List.of("node-1"), List.of(), true));
        }

        @Override
        public Map<String, GateTable.Counts> counts() {
            return Map.of();
        }
    }
}
