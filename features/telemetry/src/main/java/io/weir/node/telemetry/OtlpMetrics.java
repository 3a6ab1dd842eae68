package io.weir.node.telemetry;

import static scala.jdk.javaapi.CollectionConverters.asJava;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.metrics.data.AggregationTemporality;
import io.opentelemetry.sdk.metrics.data.Data;
import io.opentelemetry.sdk.metrics.data.DoublePointData;
import io.opentelemetry.sdk.metrics.data.GaugeData;
import io.opentelemetry.sdk.metrics.data.HistogramData;
import io.opentelemetry.sdk.metrics.data.HistogramPointData;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.metrics.data.MetricDataType;
import io.opentelemetry.sdk.metrics.data.SumData;
import io.opentelemetry.sdk.resources.Resource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import kamon.metric.Distribution;
import kamon.metric.Instrument;
import kamon.metric.MeasurementUnit;
import kamon.metric.MetricSnapshot;
import kamon.metric.PeriodSnapshot;
import kamon.tag.TagSet;

/** Converts one reading of Kamon's instruments to cumulative OTLP metrics, with times in seconds. */
final class OtlpMetrics {
    /** Keeps a request well below the 4 MiB that gRPC servers accept by default. */
    private static final int MAX_POINTS = 2_000;

    private final List<List<MetricData>> batches = new ArrayList<>();
    private final Resource resource;
    private final long startNanos;
    private final long nowNanos;
    private int room;

    /** The components are named after the methods that they implement. */
    private record Converted(
            Resource getResource,
            InstrumentationScopeInfo getInstrumentationScopeInfo,
            String getName,
            String getDescription,
            String getUnit,
            MetricDataType getType,
            Data<?> getData)
            implements MetricData {}

    private OtlpMetrics(Resource resource, long startNanos, long nowNanos) {
        this.resource = resource;
        this.startNanos = startNanos;
        this.nowNanos = nowNanos;
    }

    /** @param startNanos when counting began, in Unix time */
    static List<List<MetricData>> batches(PeriodSnapshot reading, Resource resource, long startNanos, long nowNanos) {
        OtlpMetrics to = new OtlpMetrics(resource, startNanos, nowNanos);
        for (var metric : asJava(reading.counters())) {
            to.add(
                    metric,
                    MetricDataType.DOUBLE_SUM,
                    to.values(metric),
                    points -> SumData.createDoubleSumData(true, AggregationTemporality.CUMULATIVE, points));
        }
        for (var metric : asJava(reading.gauges())) {
            to.add(metric, MetricDataType.DOUBLE_GAUGE, to.values(metric), GaugeData::createDoubleGaugeData);
        }
        for (var metric : asJava(reading.histograms())) {
            List<HistogramPointData> all = asJava(metric.instruments()).stream()
                    .map(series -> to.histogram(series, scale(metric)))
                    .toList();
            to.add(
                    metric,
                    MetricDataType.HISTOGRAM,
                    all,
                    points -> HistogramData.create(AggregationTemporality.CUMULATIVE, points));
        }
        return to.batches;
    }

    private <P> void add(
            MetricSnapshot<?, ?> metric, MetricDataType type, List<P> points, Function<List<P>, Data<?>> data) {
        String unit = isTime(metric)
                ? "s"
                : metric.settings().unit().equals(MeasurementUnit.information().bytes()) ? "By" : "";
        for (int from = 0; from < points.size(); from += MAX_POINTS) {
            List<P> part = points.subList(from, Math.min(points.size(), from + MAX_POINTS));
            if (part.size() > room) {
                batches.add(new ArrayList<>());
                room = MAX_POINTS;
            }
            room -= part.size();
            batches.getLast()
                    .add(new Converted(
                            resource,
                            OtlpExport.SCOPE,
                            metric.name(),
                            metric.description(),
                            unit,
                            type,
                            data.apply(part)));
        }
    }

    private List<DoublePointData> values(MetricSnapshot<?, Object> metric) {
        double scale = scale(metric);
        return asJava(metric.instruments()).stream()
                .map(series -> DoublePointData.create(
                        startNanos,
                        nowNanos,
                        attributes(series.tags()),
                        ((Number) series.value()).doubleValue() * scale,
                        List.of()))
                .toList();
    }

    private HistogramPointData histogram(Instrument.Snapshot<Distribution> series, double scale) {
        long[] counts = new long[Instruments.BOUNDS.size() + 1];
        for (Distribution.Bucket bucket : asJava(series.value().buckets())) {
            counts[Instruments.bucketOf((double) bucket.value() * scale)] += bucket.frequency();
        }
        return HistogramPointData.create(
                startNanos,
                nowNanos,
                attributes(series.tags()),
                (double) series.value().sum() * scale,
                false,
                0,
                false,
                0,
                Instruments.BOUNDS,
                Arrays.stream(counts).boxed().toList());
    }

    private static boolean isTime(MetricSnapshot<?, ?> metric) {
        return metric.settings()
                .unit()
                .dimension()
                .equals(MeasurementUnit.time().seconds().dimension());
    }

    private static double scale(MetricSnapshot<?, ?> metric) {
        return isTime(metric)
                ? MeasurementUnit.convert(
                        1, metric.settings().unit(), MeasurementUnit.time().seconds())
                : 1;
    }

    private static Attributes attributes(TagSet tags) {
        AttributesBuilder attributes = Attributes.builder();
        Instruments.labels(tags).forEach(attributes::put);
        return attributes.build();
    }
}
