package io.weir.node.upgrade;

import io.weir.node.alerts.AlertsModule;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.errors.ClusterErrors;
import io.weir.node.errors.ErrorsModule;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.quotas.FormerQuotas;
import io.weir.node.state.NetworkCounts;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Reads what releases up to 0.3.0 have stored outside of the log, and notes when a cluster has begun to count networks. */
public final class UpgradeModule implements NodeModule {
    @Override
    public void start(NodeContext node) throws IOException {
        ClusterLog log = ClusterLog.get(node.system());
        node.provide(
                FormerQuotas.class, () -> OldQuotas.carryOver(log, node.clock().millis()));
        node.provide(OldAlerts.class, new OldAlerts(node.settings().dataDir().resolve("errors/alerts"), node.calls()));
        node.provide(NetworkCounts.class, FormerAddresses.start(node));
    }

    /** The states of alerts and error groups on all core nodes, as entries of the log. */
    public static CompletionStage<List<Change>> oldEntries(NodeContext node) {
        return node.get(OldAlerts.class)
                .last()
                .thenCombine(
                        node.get(ClusterErrors.class).copiedNotes(),
                        (alerts, notes) -> Stream.of(
                                        Command.of(AlertsModule.STATES, alerts), Command.of(ErrorsModule.NOTES, notes))
                                .flatMap(command -> command.changes().stream())
                                .toList());
    }
}
