package io.weir.node.telemetry;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.node.telemetry.Measure.LatencyBuckets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import kamon.metric.DynamicRange;
import kamon.metric.Histogram;
import kamon.metric.Instrument;
import kamon.metric.MeasurementUnit;
import kamon.metric.MetricRegistry;
import kamon.metric.MetricSnapshot;
import kamon.metric.PeriodSnapshot;
import kamon.prometheus.PrometheusSettings;
import kamon.prometheus.ScrapeDataBuilder;
import kamon.tag.Tag;
import kamon.tag.TagSet;
import kamon.util.Clock;
import scala.Option;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The metrics of one scrape, and their Prometheus output by Kamon. Each scrape begins empty, so a series that nothing reports takes no
 * memory. Values with the same name and labels are added up. Not thread-safe.
 */
final class Instruments {
    /** Stands for a quote in labels until the output is built: Kamon escapes backslashes, but not quotes. */
    private static final String QUOTE = "\0";

    private static final Option<Duration> NO_UPDATES = Option.empty();
    private static final Config SETTINGS = ConfigFactory.parseResources(Instruments.class, "kamon.conf")
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    private static final DynamicRange DURATIONS = new DynamicRange(1, LatencyBuckets.MAX_MICROS, 2);

    /** The upper bounds of the exported histogram buckets, in seconds. */
    static final List<Double> BOUNDS = List.copyOf(SETTINGS.getDoubleList("kamon.prometheus.buckets.time-buckets"));

    private static final PrometheusSettings.Generic FORM =
            PrometheusSettings.readSettings(SETTINGS.getConfig("kamon.prometheus"));

    final Exemplars exemplars = new Exemplars();
    private final InstantSource clock;
    private final Map<Family, Map<TagSet, Long>> counters = new LinkedHashMap<>();
    private final Map<Family, Map<TagSet, Double>> gauges = new LinkedHashMap<>();
    private final Map<Family, Map<TagSet, long[]>> histograms = new LinkedHashMap<>();

    Instruments(InstantSource clock) {
        this.clock = clock;
    }

    record Family(String id, String help, MeasurementUnit unit) {
        Family(String id, String help) {
            this(id, help, MeasurementUnit.none());
        }

        static Family of(Metric metric) {
            return new Family(metric.id, metric.help, metric.unit);
        }
    }

    private static <V> Map<TagSet, V> series(Map<Family, Map<TagSet, V>> all, Family family) {
        return all.computeIfAbsent(family, _ -> new LinkedHashMap<>());
    }

    void count(Metric metric, TagSet tags, long total) {
        count(Family.of(metric), tags, total);
    }

    void count(Family family, TagSet tags, long total) {
        series(counters, family).merge(tags, total, Long::sum);
    }

    void gauge(Metric metric, TagSet tags, double value) {
        gauge(Family.of(metric), tags, value);
    }

    void gauge(Family family, TagSet tags, double value) {
        series(gauges, family).merge(tags, value, Double::sum);
    }

    /** @param bucket of {@link LatencyBuckets} */
    void record(Metric metric, TagSet tags, int bucket, long count) {
        series(histograms, Family.of(metric)).computeIfAbsent(tags, _ -> new long[LatencyBuckets.BUCKETS])[bucket] +=
                count;
    }

    /** The cumulative counters and histograms, and the current gauges. */
    PeriodSnapshot read() {
        return read(tags -> tags);
    }

    private PeriodSnapshot read(UnaryOperator<TagSet> labels) {
        Instant now = clock.instant();
        // Private registries avoid the global one's threads, agent and banner.
        MetricRegistry described = new MetricRegistry(SETTINGS, new Clock.Anchored());
        MetricRegistry registry = new MetricRegistry(SETTINGS, new Clock.Anchored());
        // One histogram of Kamon converts all series in turn, since each would take 20 KiB.
        Histogram histogram = histogram(registry, new Family("durations", "")).withoutTags();
        return new PeriodSnapshot(
                now,
                now,
                snapshots(
                        counters,
                        labels,
                        family -> described
                                .counter(family.id, Option.empty(), Option.apply(family.unit), NO_UPDATES)
                                .settings(),
                        total -> total),
                snapshots(
                        gauges,
                        labels,
                        family -> described
                                .gauge(family.id, Option.empty(), Option.apply(family.unit), NO_UPDATES)
                                .settings(),
                        value -> value),
                snapshots(
                        histograms,
                        labels,
                        family -> histogram(described, family).settings(),
                        buckets -> {
                            for (int bucket = 0; bucket < buckets.length; bucket++) {
                                if (buckets[bucket] > 0) {
                                    histogram.record(LatencyBuckets.middleMicros(bucket), buckets[bucket]);
                                }
                            }
                            return registry.snapshot(true)
                                    .histograms()
                                    .head()
                                    .instruments()
                                    .head()
                                    .value();
                        }),
                seq(List.of()),
                seq(List.of()));
    }

    /** Of durations in microseconds. */
    private static kamon.metric.Metric.Histogram histogram(MetricRegistry registry, Family family) {
        return registry.histogram(
                family.id, Option.empty(), Option.apply(family.unit), Option.apply(DURATIONS), NO_UPDATES);
    }

    private static <S extends kamon.metric.Metric.Settings, V, R> Seq<MetricSnapshot<S, R>> snapshots(
            Map<Family, Map<TagSet, V>> all,
            UnaryOperator<TagSet> labels,
            Function<Family, S> settings,
            Function<V, R> value) {
        List<MetricSnapshot<S, R>> metrics = new ArrayList<>();
        all.forEach((family, series) -> {
            List<Instrument.Snapshot<R>> values = new ArrayList<>();
            series.forEach(
                    (tags, known) -> values.add(new Instrument.Snapshot<>(labels.apply(tags), value.apply(known))));
            metrics.add(new MetricSnapshot<>(family.id, family.help, settings.apply(family), seq(values)));
        });
        return seq(metrics);
    }

    private static <T> Seq<T> seq(List<T> items) {
        return CollectionConverters.asScala(items).toSeq();
    }

    /** The metrics in Prometheus text format. */
    String text() {
        PeriodSnapshot now = read(Instruments::withoutQuotes);
        return new ScrapeDataBuilder(FORM, TagSet.Empty())
                .appendCounters(now.counters())
                .appendGauges(now.gauges())
                .appendHistograms(now.histograms())
                .build()
                .replace(QUOTE, "\\\"");
    }

    /** The index in {@link #BOUNDS}, or their number for a longer time. */
    static int bucketOf(double seconds) {
        int found = Collections.binarySearch(BOUNDS, seconds);
        return found < 0 ? -found - 1 : found;
    }

    /** The labels by name. */
    static Map<String, String> labels(TagSet tags) {
        Map<String, String> labels = new HashMap<>();
        for (Tag tag : CollectionConverters.asJava(tags.all())) {
            labels.put(tag.key(), Tag.unwrapValue(tag).toString());
        }
        return labels;
    }

    private static TagSet withoutQuotes(TagSet tags) {
        TagSet changed = tags;
        for (Tag tag : CollectionConverters.asJava(tags.all())) {
            if (Tag.unwrapValue(tag) instanceof String value && value.contains("\"")) {
                changed = changed.withTag(tag.key(), value.replace("\"", QUOTE));
            }
        }
        return changed;
    }

    /** Metrics that are sampled at scrape time. */
    interface MetricSource {
        /** Adds the current values. Called by one thread at a time. */
        void update(Instruments instruments);
    }
}
