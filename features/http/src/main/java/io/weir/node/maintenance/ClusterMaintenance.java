package io.weir.node.maintenance;

import io.weir.node.cluster.SharedEntries;
import io.weir.node.state.MaintenanceService;
import io.weir.node.support.ReplicationResult;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/** The switches of {@code maintenance} policies as shared entries. */
public record ClusterMaintenance(SharedEntries entries, MaintenanceService.Switches switches)
        implements MaintenanceService {
    /** Call before the node joins. */
    public static ClusterMaintenance start(ActorSystem<?> system, Switches switches) {
        return new ClusterMaintenance(SharedEntries.start(system, "maintenance", switches::changed), switches);
    }

    @Override
    public CompletionStage<ReplicationResult> set(String policy, Optional<Boolean> on) {
        return on.isPresent() ? entries.put(policy, on.get().toString()) : entries.remove(policy);
    }

    @Override
    public boolean caughtUp() {
        return entries.caughtUp();
    }
}
