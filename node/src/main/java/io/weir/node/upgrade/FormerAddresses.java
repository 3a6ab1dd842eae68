package io.weir.node.upgrade;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.feature.NodeContext;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.quotas.QuotaRows;
import io.weir.node.state.NetworkCounts;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Notes once for the cluster which counts an earlier release has kept by whole addresses. See {@link NetworkCounts}. */
final class FormerAddresses {
    private FormerAddresses() {}

    /** The first node decides. If it fails, the next one that starts does. */
    static NetworkCounts start(NodeContext node) {
        ClusterLog log = ClusterLog.get(node.system());
        NetworkCounts networks = new NetworkCounts(node.clock());
        log.subscribe(NetworkCounts.SET, texts -> {
            String text = texts.getOrDefault(NetworkCounts.ENTRY, "");
            if (!text.isEmpty()) {
                networks.know(NetworkCounts.Former.parse(text));
            }
        });
        CompletableFuture<NetworkCounts.Former> first = new CompletableFuture<>();
        node.snapshots().onActivate(snapshot -> {
            if (snapshot.revision() > 0 && !first.isDone() && !networks.isKnown()) {
                first.complete(NetworkCounts.Former.of(
                        snapshot.document(), node.clock().millis()));
            }
        });
        log.whenCaughtUpAsMember().thenRun(() -> {
            if (!networks.isKnown()) {
                log.tableNames()
                        .thenCompose(tables -> tables.stream().anyMatch(FormerAddresses::hasCounts)
                                ? first
                                : CompletableFuture.completedFuture(NetworkCounts.Former.NONE))
                        .thenAccept(former -> log.write(
                                new Command(List.of(entry("")), List.of(entry(former.text()))), ClusterLog.PATIENCE));
            }
        });
        return networks;
    }

    private static Change entry(String text) {
        return Change.put(NetworkCounts.SET, NetworkCounts.ENTRY, text);
    }

    private static boolean hasCounts(String table) {
        return QuotaRows.isTable(table) || table.startsWith(Change.UNFOLLOWED + "policy-sums@");
    }
}
