package io.weir.node.bans;

import io.weir.node.admin.AuditLog;
import io.weir.node.audit.ClusterAudit;
import io.weir.node.bans.decide.Ban;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ExpiredEntries;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.feature.NodeContext;
import io.weir.node.log.Command;
import io.weir.node.support.ReplicationResult;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Keeps the {@link Bans} in the cluster's log.  */
final class ClusterBans implements BanStore {
    /** Part of the stored format. */
    private static final String SET = "bans";

    private final ClusterLog log;
    private final Bans bans;
    private final SharedEntries entries;

    private final NodeContext node;

    private ClusterBans(NodeContext node) {
        this.node = node;

        log = ClusterLog.get(node.system());
        bans = new Bans(
                this,
                node.calls(),
                NodeScope.of(node.system()).mailbox("weir-bans").scheduler(),
                node.clock());
        entries = SharedEntries.startRestrictions(node.system(), SET, bans::changed, bans::hasEnded);
    }

    static Bans start(NodeContext node) {
        ClusterBans started = new ClusterBans(node);
        ExpiredEntries.of(node.system()).watch(started.entries, started.bans::forgotten);
        node.beforeFirstRevision(started.entries::whenCaughtUp);
        return started.bans;
    }

    @Override
    public CompletionStage<Void> catchUp() {
        return log.catchUp(ClusterLog.TIMEOUT);
    }

    @Override
    public CompletionStage<ReplicationResult> put(Map<String, String> changes) {
        return entries.putAll(changes);
    }

    @Override
    public CompletionStage<Boolean> replace(Map<String, String> before, Map<String, String> changes) {
        Command command = new Command(
                Command.of(SET, before).changes(), Command.of(SET, changes).changes());
        return log.write(command, log.withElection(ClusterLog.TIMEOUT))
                .thenCompose(position -> position.isEmpty()
                        ? CompletableFuture.completedFuture(false)
                        : log.await(position.get(), ClusterLog.TIMEOUT).handle((_, _) -> true));
    }

    @Override
    public void audit(Ban ban) {
        long revision = node.snapshots().current().revision();
        List<String> lines = List.of(BanResource.describe(ban, node.get(ConsumerKeys.class)), ban.reason());
        node.get(ClusterAudit.class)
                .append(new AuditLog.Event(
                        "policy:" + ban.key().policy(),
                        AuditLog.POLICY,
                        "",
                        "POST",
                        BanResource.PATH,
                        200,
                        "",
                        revision,
                        revision,
                        lines));
    }
}
