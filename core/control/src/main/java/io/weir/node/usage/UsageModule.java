package io.weir.node.usage;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.MissingNodes;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.feature.WarmUpParts;
import io.weir.node.state.Spending;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.PeriodicWork;
import io.weir.node.support.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Counts the requests and the spending of all nodes. */
public final class UsageModule implements NodeModule {
    @Override
    public void start(NodeContext node) throws IOException {

        ClusterUsage usage = node.provide(ClusterUsage.class, startUsage(node));
        MissingNodes.get(node.system())
                .onLost((name, id) -> usage.onLost(name, id, node.clock().instant()));
        usage.registerMetrics(node.metrics());
        node.beforePromotion(usage::catchUp);
        ClusterSpending spending =
                new ClusterSpending(node.system(), node.calls(), node.get(ConsumerKeys.class), node.clock());
        node.provide(Spending.class, spending);
        node.provide(SpendReports.class, spending);
    }

    @Override
    public void joined(NodeContext node) {
        node.handOver("usage", node.get(ClusterUsage.class)::handOver);
    }

    @Override
    public void addWarmUp(WarmUpParts parts) {
        UsageCollector collector = new UsageCollector(parts.clock(), Optional.empty(), "");
        Worker counting = new Worker("weir-warm-up-usage");
        OnDemandTask draining = new OnDemandTask(
                "usage-count", ClusterUsage.DRAIN, counting.scheduler(new PeriodicWork()), collector::hasCounted);
        parts.observers().observe(() -> ClusterUsage.forLoop(collector, draining));
        parts.observers().onClose(counting::stop);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        ClusterUsage usage = admin.get(ClusterUsage.class);
        NameCheck names = admin.provide(
                NameCheck.class, new NameCheck(admin.config(), usage, admin.get(StoredConsumers.class), admin.clock()));
        admin.add(new UsageResource(usage, names, admin.clock()));
        admin.add(new SpendResource(admin.get(SpendReports.class), admin.clock()));
    }

    private static ClusterUsage startUsage(NodeContext node) throws IOException {
        Path folder = node.settings().dataDir().resolve("usage");
        DailyUsage daily = new DailyUsage(folder, ClusterLog.get(node.system()), node.clock());
        node.checkRevisions((document, _) -> daily.prepare(document));
        node.snapshots().onActivate(snapshot -> daily.activate(snapshot.document()));
        ClusterUsage usage = new ClusterUsage(
                folder,
                node.settings().usageMaxBytes(),
                node.calls(),
                node.clock(),
                Optional.of(daily),
                node.get(ConsumerKeys.class),
                node.settings().region());
        usage.start();
        node.observers().observe(usage::forLoop);
        node.observers().onClose(usage::close);
        return usage;
    }
}
