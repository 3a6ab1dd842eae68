package io.weir.node.telemetry;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.OtlpSettings;
import io.weir.node.admin.ConfigService;
import io.weir.node.cluster.ClusterView;
import io.weir.node.health.HealthService;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.NodeResources;
import io.weir.node.state.RecentRequests;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.support.Metrics;
import io.weir.node.support.OpenFiles;
import io.weir.node.telemetry.Instruments.GaugeSet;
import io.weir.node.telemetry.Instruments.MetricSource;
import io.weir.node.versions.TrafficService.VersionCallers;
import io.weir.policy.api.Caches;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import kamon.metric.Counter;
import kamon.metric.MeasurementUnit;
import kamon.tag.TagSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A node's metrics and access log. Loops count in their own arrays, which each scrape sums, so nothing runs between
 * scrapes. Thread-safe, except as noted in {@link TrafficRecorder}.
 */
public final class Telemetry implements TrafficRecorder.Factory, Metrics, AutoCloseable {
    /** The cardinality limit for routes and endpoints. */
    private static final int MAX_NAMES = 2_000;

    /** The cardinality limit for gRPC methods. */
    private static final int MAX_METHODS = 500;

    private final CardinalityLimit names = new CardinalityLimit(MAX_NAMES);
    private final CardinalityLimit methods = new CardinalityLimit(MAX_METHODS);
    private final VersionCallerTracker versions = new VersionCallerTracker(InstantSource.system());
    private final Queue<SeriesCounters> tallies = new ConcurrentLinkedQueue<>();
    private final CopyOnWriteArrayList<MetricSource> sources = new CopyOnWriteArrayList<>();
    private final List<Supplier<Consumer<ExchangeRecord>>> observers = new CopyOnWriteArrayList<>();
    private @Nullable Instruments instruments;

    private final AccessLog accessLog;
    private final RequestRing recent = new RequestRing();
    private final OtlpSettings otlp;
    private final @Nullable OtlpExport export;
    private final List<Runnable> closing = new CopyOnWriteArrayList<>();

    private Telemetry(AccessLog accessLog, OtlpSettings otlp, @Nullable OtlpExport export) {
        this.otlp = otlp;
        this.export = export;
        this.accessLog = accessLog;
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

    /** Returns at once: instruments are created on the first scrape, and files opened on the first line. */
    public static Telemetry start(NodeSettings.AccessLog accessLog) {
        return new Telemetry(AccessLog.start(accessLog), OtlpSettings.OFF, null);
    }

    /** Also starts the export over OTLP, if that is on. */
    public static Telemetry start(NodeSettings settings, String version) throws IOException {
        NodeSettings.AccessLog log = settings.accessLog();
        settings.otlp().warnings().forEach(LoggerFactory.getLogger(Telemetry.class)::warn);
        if (!settings.otlp().isOn()) {
            return start(log);
        }
        OtlpExport export = new OtlpExport(settings.otlp(), version);
        Telemetry telemetry = new Telemetry(
                export.logSink().map(sink -> AccessLog.to(sink, log)).orElseGet(() -> AccessLog.start(log)),
                settings.otlp(),
                export);
        export.startMetrics(telemetry::readMetrics);
        return telemetry;
    }

    public RecentRequests recentRequests() {
        return recent;
    }

    @Override
    public TrafficRecorder forLoop(int loop) {
        RequestRecorder requests =
                new RequestRecorder(recent.forLoop(), export == null ? null : export.traces(), otlp.sampling());
        return new LoopRecorder(
                requests,
                names,
                methods,
                versions,
                tallies,
                accessLog.forLoop(),
                observers.stream().map(Supplier::get).toList());
    }

    /** Gives each loop an observer of its ended requests. Call before the loops start. */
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
        gauge("weir.network.buffers.bytes", "Network buffers in use", () -> resources
                .get()
                .bufferBytes());
        gauge("weir.network.buffers.max.bytes", "The budget for network buffers", () -> resources
                .get()
                .maxBufferBytes());
        gauge("weir.sockets", "Connections to clients and endpoints", () -> resources
                .get()
                .sockets());
        gauge("weir.sockets.max", "Connections that the node can hold", () -> resources
                .get()
                .maxSockets());
        gauge("weir.requests.in.progress", "Requests in progress, including WebSockets", () -> resources
                .get()
                .requests());
        gauge("weir.requests.in.progress.max", "Requests that the node can hold", () -> resources
                .get()
                .maxRequests());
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
        Map<String, Long> reported = new HashMap<>();
        sources.add(to -> totals.get().forEach((value, total) -> {
            to.counter(name, help, MeasurementUnit.none())
                    .withTag(label, value)
                    .increment(total - reported.getOrDefault(value, 0L));
            reported.put(value, total);
        }));
    }

    @Override
    public void gauges(String name, String help, String label, Supplier<Map<String, Double>> values) {
        GaugeSet series = new GaugeSet(name, help, MeasurementUnit.none());
        sources.add(to -> {
            values.get().forEach((value, number) -> series.set(to, TagSet.of(label, value), number));
            series.done(to);
        });
    }

    @Override
    public void gauge(String name, String help, LongSupplier value) {
        sources.add(
                to -> to.gauge(name, help, MeasurementUnit.none()).withoutTags().update((double) value.getAsLong()));
    }

    @Override
    public void counter(String name, String help, LongSupplier total) {
        CounterDelta rising = new CounterDelta(total);
        sources.add(
                to -> rising.feed(to.counter(name, help, MeasurementUnit.none()).withoutTags()));
    }

    /**
     * All metrics in Prometheus text format, or in OpenMetrics format if that is accepted and tracing is on, since only exemplars
     * need it. Takes a few milliseconds, or a few hundred the first time.
     */
    public synchronized String metricsText(boolean acceptsOpenMetrics) {
        Instruments current = updatedInstruments();
        return acceptsOpenMetrics && otlp.traces().isPresent()
                ? current.exemplars.openMetrics(current.text())
                : current.text();
    }

    private synchronized Instruments.Reading readMetrics() {
        return updatedInstruments().read();
    }

    private Instruments updatedInstruments() {
        Instruments to = instruments;
        if (to == null) {
            to = new Instruments();
            instruments = to;
            sources.add(new JvmSource());
        }
        feed(to);
        return to;
    }

    /** Opens the access log again, after its file was moved. */
    public void reopenLog() {
        accessLog.reopen();
    }

    /** Runs the task in {@link #close}. */
    public void onClose(Runnable task) {
        closing.add(task);
    }

    /** Flushes what is pending. Call after the loops have stopped. */
    @Override
    public void close() {
        closing.forEach(Runnable::run);
        accessLog.close();
        if (export != null) {
            export.close();
        }
    }

    private void feed(Instruments to) {
        tallies.forEach(tally -> tally.feed(to));
        sources.forEach(source -> source.update(to));
    }

    /** Process metrics: heap, GC, threads, CPU and files. */
    private static final class JvmSource implements MetricSource {
        private static final long NANOS_PER_MILLI = 1_000_000;

        private record Reading(Metric metric, TagSet tags, CounterDelta total) {}

        private final List<Reading> rising = new ArrayList<>();
        private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

        JvmSource() {
            rising(Metric.PROCESS_CPU, TagSet.Empty(), () -> system.getProcessCpuTime() / NANOS_PER_MILLI);
            for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
                TagSet tags = TagSet.of("collector", collector.getName());
                rising(Metric.JVM_GC_PAUSE, tags, collector::getCollectionTime);
                rising(Metric.JVM_GC_RUNS, tags, collector::getCollectionCount);
            }
        }

        private void rising(Metric metric, TagSet tags, LongSupplier total) {
            rising.add(new Reading(metric, tags, new CounterDelta(total)));
        }

        @Override
        public void update(Instruments to) {
            rising.forEach(reading -> reading.total().feed(to.counter(reading.metric(), reading.tags())));
            MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
            set(to, Metric.JVM_HEAP_USED, heap.getUsed());
            set(to, Metric.JVM_HEAP_MAX, heap.getMax());
            set(to, Metric.JVM_DIRECT_MEMORY, directMemory());
            set(to, Metric.JVM_THREADS, ManagementFactory.getThreadMXBean().getThreadCount());
            if (system instanceof UnixOperatingSystemMXBean unix) {
                set(to, Metric.PROCESS_OPEN_FILES, OpenFiles.count(unix));
                set(to, Metric.PROCESS_MAX_FILES, unix.getMaxFileDescriptorCount());
            }
        }

        private static long directMemory() {
            return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                    .filter(pool -> pool.getName().equals("direct"))
                    .mapToLong(BufferPoolMXBean::getMemoryUsed)
                    .sum();
        }

        private static void set(Instruments to, Metric metric, long value) {
            to.gauge(metric, TagSet.Empty()).update((double) value);
        }
    }

    /** Cluster, configuration and endpoint metrics, as seen by this node. */
    private static final class NodeSource implements MetricSource {
        private final ClusterView cluster;
        private final ConfigService config;
        private final HealthService health;
        private final GaugeSet members = new GaugeSet(Metric.CLUSTER_MEMBERS);
        private final GaugeSet usable = new GaugeSet(Metric.ENDPOINT_USABLE);
        private final GaugeSet draining = new GaugeSet(Metric.ENDPOINT_DRAINING);
        private final GaugeSet inFlight = new GaugeSet(Metric.ENDPOINT_IN_FLIGHT);

        NodeSource(ClusterView cluster, ConfigService config, HealthService health) {
            this.cluster = cluster;
            this.config = config;
            this.health = health;
        }

        @Override
        public void update(Instruments to) {
            updateMembers(to);
            updateEndpoints(to);
            to.gauge(Metric.CONFIG_REVISION, TagSet.Empty())
                    .update((double) config.live().revision());
            to.gauge(Metric.CLUSTER_ISOLATED, TagSet.Empty()).update(truth(cluster.isolated()));
            to.gauge(Metric.CONFIG_READY, TagSet.Empty()).update(truth(config.ready()));
        }

        private void updateMembers(Instruments to) {
            Map<String, Map<Boolean, Integer>> counts = new TreeMap<>();
            for (ClusterView.Node node : cluster.members()) {
                counts.computeIfAbsent(node.status(), status -> new TreeMap<>())
                        .merge(node.reachable(), 1, Integer::sum);
            }
            counts.forEach((status, reachabilities) -> reachabilities.forEach((reachable, count) -> members.set(
                    to, TagSet.of("status", status).withTag("reachable", Boolean.toString(reachable)), count)));
            members.done(to);
        }

        private void updateEndpoints(Instruments to) {
            for (HealthService.EndpointHealth endpoint : health.endpoints()) {
                TagSet tags = TagSet.of("upstream", endpoint.upstream()).withTag("endpoint", endpoint.endpoint());
                usable.set(to, tags, truth(endpoint.usable()));
                draining.set(to, tags, truth(endpoint.draining()));
                inFlight.set(to, tags, endpoint.inFlight());
            }
            usable.done(to);
            draining.done(to);
            inFlight.done(to);
        }

        private static double truth(boolean value) {
            return value ? 1 : 0;
        }
    }

    /** Converts an external total to increments. One thread at a time. */
    private static final class CounterDelta {
        private final LongSupplier total;
        private long last;

        CounterDelta(LongSupplier total) {
            this.total = total;
        }

        void feed(Counter counter) {
            long now = total.getAsLong();
            counter.increment(Math.max(0, now - last));
            last = now;
        }
    }
}
