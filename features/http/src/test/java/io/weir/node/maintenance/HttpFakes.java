package io.weir.node.maintenance;

import io.weir.node.admin.FakeNode;
import io.weir.node.state.MaintenanceService;
import io.weir.node.support.ReplicationResult;
import io.weir.node.versions.TrafficService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** No version has callers. Switches of maintenance reach this node, but not node-2. */
public final class HttpFakes implements FakeNode.Feature {
    @Override
    public void addTo(FakeNode node) {
        node.provide(MaintenanceService.class, maintenance);
        node.provide(
                TrafficService.class,
                () -> CompletableFuture.completedFuture(new TrafficService.Traffic(List.of(), List.of())));
    }

    private final MaintenanceService maintenance = new MaintenanceService() {
        private final Switches switches = new Switches();

        @Override
        public Switches switches() {
            return switches;
        }

        @Override
        public CompletionStage<ReplicationResult> set(String policy, Optional<Boolean> on) {
            switches.changed(Map.of(policy, on.map(String::valueOf).orElse("")));
            return CompletableFuture.completedFuture(new ReplicationResult(List.of("node-1"), List.of("node-2"), true));
        }

        @Override
        public boolean caughtUp() {
            return true;
        }
    };
}
