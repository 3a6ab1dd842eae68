package io.weir.node.admin;

import io.weir.protocol.admin.ReadyReport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The two health checks of a node. Thread-safe; never blocks. */
public interface NodeHealth {
    String LIVE = "/health/live";
    String READY = "/health/ready";

    CompletionStage<ReadyReport> liveness();

    CompletionStage<ReadyReport> readiness();

    /** For the time between two actor systems, while the node joins again. */
    static NodeHealth withoutCluster(NodeLifecycle lifecycle) {
        return new NodeHealth() {
            @Override
            public CompletionStage<ReadyReport> liveness() {
                return report(lifecycle.stalled().stream().toList());
            }

            @Override
            public CompletionStage<ReadyReport> readiness() {
                return lifecycle.isReadyMeanwhile() ? liveness() : report(List.of(HealthResource.NO_MEMBER));
            }

            private CompletionStage<ReadyReport> report(List<String> missing) {
                return CompletableFuture.completedFuture(new ReadyReport(missing.isEmpty(), missing, true));
            }
        };
    }
}
