package io.weir.node.storage;

import io.weir.node.alerts.AlertsModule;
import io.weir.node.audit.ClusterAudit;
import io.weir.node.backup.BackupModule;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.errors.ClusterErrors;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.sessions.ClusterSessions;
import io.weir.node.state.NodeCalls;
import io.weir.node.usage.ClusterUsage;
import io.weir.policy.api.Caches;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Reports and verifies the data directories. */
public final class StorageModule implements NodeModule {
    @Override
    public void start(NodeContext node) {
        ClusterCalls calls = node.calls();
        new ClusterStorage(node.system(), calls, node.settings().dataDir()).registerMetrics(node.metrics());
        BackupModule.Schedules backups = node.get(BackupModule.Schedules.class);
        node.provide(
                AlertsModule.StorageProblems.class,
                () -> ClusterStorage.problems(calls)
                        .thenApply(files -> Stream.concat(files.stream(), backups.report().findings().stream())
                                .toList()));
    }

    @Override
    public void open(NodeContext node) {
        Path dataDir = node.settings().dataDir();
        DataFiles.Stores stores = new DataFiles.Stores(
                node.membership(),
                node.get(ConfigControl.class),
                node.get(ClusterUsage.class),
                node.get(ClusterErrors.class),
                node.get(ClusterAudit.class),
                node.get(ClusterSessions.class),
                node.get(Caches.class));
        Verifier.serve(node.system(), node.calls(), dataDir, DataFiles.ofRunning(dataDir, stores));
        node.provide(VerificationResource.Voters.class, VerificationResource.Voters.of(node.system()));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        NodeCalls calls = admin.get(NodeCalls.class);
        admin.add(new VerificationResource(calls, admin.get(VerificationResource.Voters.class)));
        admin.status().add("state of the disks", () -> ClusterStorage.problems(calls));
    }
}
