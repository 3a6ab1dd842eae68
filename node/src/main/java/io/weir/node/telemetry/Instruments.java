package io.weir.node.telemetry;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.node.telemetry.Measure.LatencyBuckets;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kamon.metric.Counter;
import kamon.metric.DynamicRange;
import kamon.metric.Gauge;
import kamon.metric.Histogram;
import kamon.metric.MeasurementUnit;
import kamon.metric.MetricRegistry;
import kamon.metric.PeriodSnapshot;
import kamon.prometheus.PrometheusSettings;
import kamon.prometheus.ScrapeDataBuilder;
import kamon.tag.Tag;
import kamon.tag.TagSet;
import kamon.util.Clock;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * A node's Kamon instruments and their Prometheus output. A private registry avoids the global one's threads, agent and
 * banner, and separates nodes in one JVM. As thread-safe as Kamon.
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

    final Exemplars exemplars = new Exemplars();
    private final MetricRegistry counts = new MetricRegistry(SETTINGS, new Clock.Anchored());
    private final MetricRegistry gauges = new MetricRegistry(SETTINGS, new Clock.Anchored());
    private final PrometheusSettings.Generic form =
            PrometheusSettings.readSettings(SETTINGS.getConfig("kamon.prometheus"));

    Counter counter(Metric metric, TagSet tags) {
        return counter(metric.id, metric.help, metric.unit).withTags(tags);
    }

    Gauge gauge(Metric metric, TagSet tags) {
        return gauge(metric.id, metric.help, metric.unit).withTags(tags);
    }

    /** Durations in microseconds. */
    Histogram histogram(Metric metric, TagSet tags) {
        return counts.histogram(
                        metric.id,
                        Option.apply(metric.help),
                        Option.apply(metric.unit),
                        Option.apply(DURATIONS),
                        NO_UPDATES)
                .withTags(tags);
    }

    kamon.metric.Metric.Counter counter(String id, String help, MeasurementUnit unit) {
        return counts.counter(id, Option.apply(help), Option.apply(unit), NO_UPDATES);
    }

    kamon.metric.Metric.Gauge gauge(String id, String help, MeasurementUnit unit) {
        return gauges.gauge(id, Option.apply(help), Option.apply(unit), NO_UPDATES);
    }

    /** The cumulative counters and histograms, and the current gauges. */
    record Reading(PeriodSnapshot counts, PeriodSnapshot gauges) {}

    Reading read() {
        PeriodSnapshot all = counts.snapshot(false);
        // Resetting keeps gauge values. Kamon reports a removed series once more before dropping it.
        gauges.snapshot(true);
        return new Reading(all, gauges.snapshot(true));
    }

    /** The metrics in Prometheus text format. */
    String text() {
        Reading now = read();
        return new ScrapeDataBuilder(form, TagSet.Empty())
                .appendCounters(now.counts().counters())
                .appendGauges(now.gauges().gauges())
                .appendHistograms(now.counts().histograms())
                .build()
                .replace(QUOTE, "\\\"");
    }

    /** The index in {@link #BOUNDS}, or their number for a longer time. */
    static int bucketOf(double seconds) {
        int found = Collections.binarySearch(BOUNDS, seconds);
        return found < 0 ? -found - 1 : found;
    }

    /** The labels with their original texts. */
    static Map<String, String> labels(TagSet tags) {
        Map<String, String> labels = new HashMap<>();
        for (Tag tag : CollectionConverters.asJava(tags.all())) {
            labels.put(tag.key(), Tag.unwrapValue(tag).toString().replace(QUOTE, "\""));
        }
        return labels;
    }

    /** The label value for any printable text. */
    static String label(String text) {
        return text.replace("\"", QUOTE);
    }

    /** The series of one gauge: those that are not set any more disappear. Only one thread at a time. */
    static final class GaugeSet {
        private final String id;
        private final String help;
        private final MeasurementUnit unit;
        private Set<TagSet> shown = new HashSet<>();
        private Set<TagSet> seen = new HashSet<>();

        GaugeSet(Metric metric) {
            this(metric.id, metric.help, metric.unit);
        }

        GaugeSet(String id, String help, MeasurementUnit unit) {
            this.id = id;
            this.help = help;
            this.unit = unit;
        }

        void set(Instruments instruments, TagSet tags, double value) {
            instruments.gauge(id, help, unit).withTags(tags).update(value);
            seen.add(tags);
        }

        /** Removes the series not set since the previous call. */
        void done(Instruments instruments) {
            shown.removeAll(seen);
            shown.forEach(
                    tags -> instruments.gauge(id, help, unit).withTags(tags).remove());
            shown = seen;
            seen = new HashSet<>();
        }
    }

    /** Metrics that are sampled at scrape time. */
    interface MetricSource {
        /** Brings the instruments up to date. Called by one thread at a time. */
        void update(Instruments instruments);
    }
}
