package io.weir.node.configuration;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigChecker;
import io.weir.node.cluster.Periodic;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.networks.ListCheck;
import io.weir.node.state.DataSource;
import io.weir.node.state.DataSources;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.FilePoller;
import io.weir.node.support.Metrics;
import io.weir.node.support.OnDemandTask;
import io.weir.policy.api.ConfigFiles;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Keeps the address lists and databases of the live revision current, and reports those that fail. */
public final class DataSourcesModule implements NodeModule {
    @Override
    public ConfigChecker.Findings checkFiles(GatewayConfig configuration, ConfigFiles files) {
        return new ConfigChecker.Findings(ListCheck.mistakes(configuration, files), List.of());
    }

    @Override
    public void start(NodeContext node) {
        DataSources sources = node.provide(
                DataSources.class, new DataSources(node.settings().dataDir().resolve("sources")));
        sources.shareOver(node.get(NodeCalls.class), node.system().dispatchers().lookup(DispatcherSelector.blocking()));
        node.checkRevisions((document, decided) -> {
            if (decided) {
                sources.decided(document);
            }
        });
        OnDemandTask polling = Periodic.onDemandBlocking(
                node.system(),
                "data-sources",
                FilePoller.INTERVAL,
                () -> sources.poll(node.clock().instant()));
        node.readyWhen(sources::isComplete);
        AtomicBoolean reported = new AtomicBoolean();
        node.snapshots().onActivate(snapshot -> {
            if (snapshot.revision() > 0) {
                sources.activate(snapshot);
            }
            if (!snapshot.sources().isEmpty()) {
                polling.wake();
                if (!reported.getAndSet(true)) {
                    report(node, sources);
                }
            }
        });
        node.snapshots().onRemoval(_ -> sources.deleteUnusedCopies());
    }

    private static void report(NodeContext node, DataSources sources) {
        node.addWarning(() -> sources.statuses()
                .flatMap(status -> status.problem().stream())
                .sorted()
                .reduce((some, more) -> some + ". " + more));
        registerMetrics(node.metrics(), sources);
    }

    public static void registerMetrics(Metrics metrics, DataSources sources) {
        metrics.gauges(
                "weir.source.entries",
                "Networks of an address list, or tree nodes of a database",
                "source",
                () -> values(sources, status -> (double) status.entries()));
        metrics.gauges(
                "weir.source.failing",
                "1 while an address list or a database cannot be read",
                "source",
                () -> values(sources, status -> status.problem().isPresent() ? 1.0 : 0.0));
        metrics.gauges(
                "weir.source.timestamp.seconds",
                "When a list was last read or confirmed, or a database was built",
                "source",
                () -> values(sources, status -> (double) status.date().getEpochSecond()));
    }

    private static Map<String, Double> values(DataSources sources, Function<DataSource.Status, Double> value) {
        return sources.statuses().collect(Collectors.toMap(DataSource.Status::name, value, Math::max));
    }
}
