package io.weir.node.backup;

import io.weir.node.auth.revocation.RevocationService;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.NodeCalls;
import io.weir.node.usage.ClusterUsage;
import io.weir.protocol.admin.BackupsReport;
import java.util.concurrent.CompletableFuture;

/** Backups on request and on a schedule, and restores. */
public final class BackupModule implements NodeModule {
    /** Reports the scheduled backups. */
    public interface Schedules {
        BackupsReport report();
    }

    @Override
    public void start(NodeContext node) {
        ScheduledBackups schedules = node.provide(
                ScheduledBackups.class,
                new ScheduledBackups(
                        node.system(),
                        node.snapshots(),
                        node.localSecrets(),
                        node.get(S3Store.Http.class),
                        node.settings().dataDir().resolve("tmp"),
                        node.clock()));
        schedules.registerMetrics(node.metrics());
        node.provide(Schedules.class, schedules::report);
        node.checkRevisions((document, decided) -> {
            if (!decided) {
                schedules.check(document.backups());
            }
        });
    }

    @Override
    public void open(NodeContext node) {
        ConfigControl config = node.get(ConfigControl.class);
        ClusterBackup backups = new ClusterBackup(
                node.system(),
                config,
                node.get(RevocationService.class),
                node.get(StoredConsumers.class),
                node.get(Sealer.class));
        node.provide(BackupService.class, backups);
        node.get(ScheduledBackups.class).start(backups, node.get(ClusterUsage.class), config::isCurrent);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        Schedules schedules = admin.get(Schedules.class);
        admin.add(new BackupResource(
                admin.system(),
                admin.get(BackupService.class),
                schedules::report,
                admin.get(ClusterUsage.class),
                admin.get(NodeCalls.class),
                admin.blocking()));
        admin.status()
                .add(
                        "backups",
                        () -> CompletableFuture.completedFuture(
                                schedules.report().findings()));
    }
}
