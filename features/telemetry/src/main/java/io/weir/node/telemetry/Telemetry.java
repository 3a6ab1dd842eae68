package io.weir.node.telemetry;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.OtlpSettings;
import io.weir.node.admin.ConfigService;
import io.weir.node.cluster.ClusterView;
import io.weir.node.health.HealthService;
import io.weir.node.state.ExchangeObservers;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.InUse;
import io.weir.node.state.NodeResources;
import io.weir.node.state.RecentRequests;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.support.CollectorPauses;
import io.weir.node.support.Metrics;
import io.weir.node.support.NodeClock;
import io.weir.node.support.PeriodicWork;
import io.weir.node.telemetry.Instruments.Family;
import io.weir.node.telemetry.Instruments.MetricSource;
import io.weir.node.versions.TrafficService.VersionCallers;
import io.weir.node.x509.UsedCertificates;
import io.weir.policy.api.Caches;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import kamon.metric.PeriodSnapshot;
import kamon.tag.TagSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A node's metrics and access log. Loops count in their own arrays, which each scrape sums, so nothing runs between
 * scrapes. Thread-safe, except as noted in {@link TrafficRecorder}.
 */
public final class Telemetry implements TrafficRecorder.Factory, ExchangeObservers, Metrics, AutoCloseable {
    private final SeriesTable series = new SeriesTable();
    private final VersionCallerTracker versions;
    private final NodeClock clock;
    private final WallClock wall;

    private final CopyOnWriteArrayList<MetricSource> sources = new CopyOnWriteArrayList<>();
    private final List<Supplier<Consumer<ExchangeRecord>>> observers = new CopyOnWriteArrayList<>();

    private final AccessLog accessLog;
    private final RequestRing recent;
    private final CollectorPauses pauses = CollectorPauses.ofProcess();
    private final OtlpSettings otlp;
    private final OtlpCertificates certificates;
    private final @Nullable OtlpExport export;
    private final List<Runnable> closing = new CopyOnWriteArrayList<>();

    private Telemetry(
            AccessLog accessLog, OtlpSettings otlp, @Nullable OtlpExport export, NodeClock clock, WallClock wall) {
        this.clock = clock;
        this.wall = wall;
        versions = new VersionCallerTracker(clock);
        recent = new RequestRing(wall);
        this.otlp = otlp;
        certificates = new OtlpCertificates(otlp);
        this.export = export;
        this.accessLog = accessLog;
        registerOwn();
    }

    private void registerOwn() {
        counter(
                Metric.ACCESS_LOG_DROPPED.id,
                Metric.ACCESS_LOG_DROPPED.help,
                () -> accessLog.dropped() + (export == null ? 0 : export.droppedLines()));
        counter(
                "weir.traces.dropped",
                "Traces lost: the collector was too slow or failed",
                () -> export == null ? 0 : export.droppedTraces());
        counter(
                "weir.otlp.failures",
                "Batches that a collector did not accept",
                () -> export == null ? 0 : export.failures());
    }

    /** Returns at once: Kamon is loaded by the first scrape, and files are opened for the first line. */
    public static Telemetry start(NodeSettings.AccessLog accessLog) {
        return start(accessLog, NodeClock.SYSTEM, new PeriodicWork());
    }

    private static Telemetry start(NodeSettings.AccessLog accessLog, NodeClock clock, PeriodicWork timers) {
        return new Telemetry(
                AccessLog.start(accessLog, clock, timers), OtlpSettings.OFF, null, clock, new WallClock(clock));
    }

    /** Also starts the export over OTLP, if that is on. */
    public static Telemetry start(NodeSettings settings, String version, NodeClock clock, PeriodicWork timers)
            throws IOException {
        NodeSettings.AccessLog log = settings.accessLog();
        settings.otlp().warnings().forEach(LoggerFactory.getLogger(Telemetry.class)::warn);
        if (!settings.otlp().isOn()) {
            return start(log, clock, timers);
        }
        WallClock wall = new WallClock(clock);
        OtlpExport export = new OtlpExport(settings.otlp(), version, wall);
        Telemetry telemetry = new Telemetry(
                export.logSink()
                        .map(sink -> AccessLog.to(sink, log, clock, timers))
                        .orElseGet(() -> AccessLog.start(log, clock, timers)),
                settings.otlp(),
                export,
                clock,
                wall);
        export.startMetrics(telemetry::readMetrics, timers);
        return telemetry;
    }

    /** Does the same work for each request as this one, but exports nothing, and discards the lines of its access log. */
    public Telemetry startPrivate() {
        return new Telemetry(accessLog.discarding(), OtlpSettings.OFF, null, clock, new WallClock(clock));
    }

    UsedCertificates.Source certificates() {
        return certificates;
    }

    public RecentRequests recentRequests() {
        return recent;
    }

    @Override
    public TrafficRecorder forLoop(int loop) {
        RequestRecorder requests =
                new RequestRecorder(recent.forLoop(), export == null ? null : export.traces(), otlp.sampling());
        return new LoopRecorder(
                loop,
                requests,
                series,
                versions,
                accessLog.forLoop(),
                observers.stream().map(Supplier::get).toList());
    }

    @Override
    public void observe(Supplier<Consumer<ExchangeRecord>> perLoop) {
        observers.add(perLoop);
    }

    /** This node's API version callers.  */
    public VersionCallers versions() {
        return versions;
    }

    /** Registers the cluster, configuration and endpoint gauges. Call once. */
    public void watch(ClusterView cluster, ConfigService config, HealthService health) {
        sources.add(new NodeSource(cluster, config, health));
    }

    /** Registers the gauges of what the data plane holds. Call once. */
    public void watchResources(Supplier<NodeResources> resources) {
        gauge(
                "weir.network.buffers.bytes",
                "Network buffers in use",
                () -> resources.get().bufferBytes());
        gauge(
                "weir.network.buffers.max.bytes",
                "The budget for network buffers",
                () -> resources.get().maxBufferBytes());
        gauge(
                "weir.sockets",
                "Connections to clients and endpoints",
                () -> resources.get().sockets());
        gauge(
                "weir.sockets.max",
                "Connections that the node can hold",
                () -> resources.get().maxSockets());
        gauge(
                "weir.requests.in.progress",
                "Requests in progress, including WebSockets",
                () -> resources.get().requests());
        gauge(
                "weir.requests.in.progress.max",
                "Requests that the node can hold",
                () -> resources.get().maxRequests());
    }

    /** Registers the cache metrics. Call once. */
    public void watchCaches(Supplier<List<Caches.Stats>> figures) {
        sources.add(new CacheMetrics(figures));
    }

    /** Registers the metrics of the admin API. Call once. */
    public void watchAdmin(LongSupplier wrongCredentials) {
        counter("weir.admin.wrong.credentials", "Requests to the admin API with a wrong credential", wrongCredentials);
    }

    @Override
    public void counters(String name, String help, String label, Supplier<Map<String, Long>> totals) {
        sources.add(to -> totals.get()
                .forEach((value, total) -> to.count(new Family(name, help), TagSet.of(label, value), total)));
    }

    @Override
    public void gauges(String name, String help, String label, Supplier<Map<String, Double>> values) {
        sources.add(to -> values.get()
                .forEach((value, number) -> to.gauge(new Family(name, help), TagSet.of(label, value), number)));
    }

    @Override
    public void gauge(String name, String help, LongSupplier value) {
        sources.add(to -> to.gauge(new Family(name, help), TagSet.Empty(), (double) value.getAsLong()));
    }

    @Override
    public void counter(String name, String help, LongSupplier total) {
        sources.add(to -> to.count(new Family(name, help), TagSet.Empty(), total.getAsLong()));
    }

    /** Drops the series and callers of what is gone. */
    public synchronized void retain(InUse inUse) {
        versions.retain(inUse);
        series.retain(inUse, System.nanoTime());
    }

    /**
     * All metrics in Prometheus text format, or in OpenMetrics format if that is accepted and tracing is on, since only exemplars
     * need it. Takes a few milliseconds, or a few hundred the first time.
     */
    public synchronized String metricsText(boolean acceptsOpenMetrics) {
        Instruments current = scrape();
        return acceptsOpenMetrics && otlp.traces().isPresent()
                ? current.exemplars.openMetrics(current.text(), wall)
                : current.text();
    }

    private synchronized PeriodSnapshot readMetrics() {
        return scrape().read();
    }

    private Instruments scrape() {
        Instruments to = new Instruments(clock);
        series.report(to, System.nanoTime());
        sources.forEach(source -> source.update(to));
        ProcessMetrics.report(to, pauses);
        return to;
    }

    /** Opens the access log again, after its file was moved. */
    public void reopenLog() {
        accessLog.reopen();
    }

    @Override
    public void onClose(Runnable task) {
        closing.add(task);
    }

    /** Flushes what is pending. Call after the loops have stopped. */
    @Override
    public void close() {
        closing.forEach(Runnable::run);
        accessLog.close();
        if (export != null) {
            export.close(clock);
        }
    }

    /** Cluster, configuration and endpoint metrics, as seen by this node. */
    private record NodeSource(ClusterView cluster, ConfigService config, HealthService health) implements MetricSource {
        @Override
        public void update(Instruments to) {
            for (ClusterView.Node node : cluster.members()) {
                to.gauge(
                        Metric.CLUSTER_MEMBERS,
                        TagSet.of("status", node.status()).withTag("reachable", Boolean.toString(node.reachable())),
                        1);
            }
            for (HealthService.EndpointHealth endpoint : health.endpoints()) {
                TagSet tags = TagSet.of("upstream", endpoint.upstream()).withTag("endpoint", endpoint.endpoint());
                to.gauge(Metric.ENDPOINT_USABLE, tags, truth(endpoint.usable()));
                to.gauge(Metric.ENDPOINT_DRAINING, tags, truth(endpoint.draining()));
                to.gauge(Metric.ENDPOINT_IN_FLIGHT, tags, endpoint.inFlight());
            }
            to.gauge(Metric.CONFIG_REVISION, TagSet.Empty(), (double)
                    config.live().revision());
            to.gauge(Metric.CLUSTER_ISOLATED, TagSet.Empty(), truth(cluster.isolated()));
            to.gauge(Metric.CONFIG_READY, TagSet.Empty(), truth(config.ready()));
        }

        private static double truth(boolean value) {
            return value ? 1 : 0;
        }
    }
}
