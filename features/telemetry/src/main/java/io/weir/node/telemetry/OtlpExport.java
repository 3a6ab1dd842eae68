package io.weir.node.telemetry;

import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.logs.export.LogRecordExporter;
import io.opentelemetry.sdk.metrics.export.MetricExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.resources.ResourceBuilder;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.weir.config.formation.OtlpSettings;
import io.weir.node.support.Daemons;
import io.weir.node.support.NodeClock;
import io.weir.node.support.PeriodicWork;
import io.weir.node.support.RepeatedTask;
import io.weir.node.telemetry.RequestRecorder.EndedTrace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import kamon.metric.PeriodSnapshot;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends traces, metrics and the access log to collectors, each on its own thread. Loaded only if one of them is on. */
final class OtlpExport {
    static final InstrumentationScopeInfo SCOPE = InstrumentationScopeInfo.create("io.weir");
    private static final Logger LOG = LoggerFactory.getLogger(OtlpExport.class);
    private static final long CLOSE_SECONDS = 2;

    private final OtlpSettings settings;
    private final Resource resource;
    private final long startNanos;
    private final WallClock wall;
    private final List<Supplier<CompletableFuture<?>>> flushes = new ArrayList<>();
    private final List<Runnable> shutdowns = new ArrayList<>();
    private final LongAdder failures = new LongAdder();
    private @Nullable BatchQueue<EndedTrace> traces;
    private @Nullable BatchQueue<String> lines;

    OtlpExport(OtlpSettings settings, String version, WallClock wall) throws IOException {
        this.wall = wall;
        startNanos = wall.nowNanos();
        this.settings = settings;
        ResourceBuilder builder = Resource.builder().put("service.version", version);
        settings.resource().forEach(builder::put);
        resource = builder.build();
        if (settings.traces().isPresent()) {
            startTraces(settings.traces().get());
        }
        if (settings.logs().isPresent()) {
            startLogs(settings.logs().get());
        }
    }

    private void startTraces(OtlpSettings.Destination to) throws IOException {
        SpanExporter exporter = OtlpExporters.spans(to);
        shutdowns.add(exporter::shutdown);
        traces = queue("traces", to, batch -> {
            List<SpanData> spans = new ArrayList<>();
            long clockOffset = wall.offsetNanos();
            batch.forEach(trace -> new OtlpSpans(trace, resource, clockOffset).addTo(spans));
            return exporter.export(spans);
        });
    }

    private void startLogs(OtlpSettings.Destination to) throws IOException {
        LogRecordExporter exporter = OtlpExporters.logs(to);
        shutdowns.add(exporter::shutdown);
        lines = queue(
                "logs",
                to,
                batch -> exporter.export(batch.stream()
                        .map(line -> OtlpLogRecord.of(line, resource, wall.nowNanos()))
                        .toList()));
    }

    private <T> BatchQueue<T> queue(
            String signal, OtlpSettings.Destination to, Function<List<T>, CompletableResultCode> export) {
        LOG.info("OTLP: {} go to {}", signal, to);
        BatchQueue<T> queue = new BatchQueue<>(
                "weir-otlp-" + signal, settings.queue(), settings.delay(), batch -> await(export.apply(batch), to));
        flushes.add(queue::close);
        return queue;
    }

    /** Does nothing if metrics are off. */
    void startMetrics(Supplier<PeriodSnapshot> metrics, PeriodicWork timers) throws IOException {
        if (settings.metrics().isEmpty()) {
            return;
        }
        OtlpSettings.Destination to = settings.metrics().get();
        LOG.info("OTLP: metrics go to {}", to);
        MetricExporter exporter = OtlpExporters.metrics(to);
        Runnable send = () -> {
            try {
                for (var batch : OtlpMetrics.batches(metrics.get(), resource, startNanos, wall.nowNanos())) {
                    if (!await(exporter.export(batch), to)) {
                        break; // the next export has the totals
                    }
                }
            } catch (RuntimeException e) {
                LOG.warn("OTLP: the metrics could not be read", e);
            }
        };
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(Daemons.named("weir-otlp-metrics"));
        long millis =
                timers.register("otlp-metrics", settings.metricsInterval()).toMillis();
        timer.scheduleWithFixedDelay(
                new RepeatedTask(timers, "otlp-metrics", send), millis, millis, TimeUnit.MILLISECONDS);
        flushes.add(() -> CompletableFuture.runAsync(send, timer));
        shutdowns.add(timer::shutdownNow);
        shutdowns.add(exporter::shutdown);
    }

    /** The exporter has its own timeout, but may be in a pause between retries when that expires. */
    private boolean await(CompletableResultCode result, OtlpSettings.Destination to) {
        boolean delivered = result.join(to.timeout().plusMinutes(1).toMillis(), TimeUnit.MILLISECONDS)
                .isSuccess();
        if (!delivered) {
            failures.increment();
        }
        return delivered;
    }

    @Nullable
    BatchQueue<EndedTrace> traces() {
        return traces;
    }

    Optional<LineWriter.LineSink> logSink() {
        return Optional.ofNullable(lines).map(QueueSink::new);
    }

    long droppedTraces() {
        return traces == null ? 0 : traces.dropped();
    }

    long droppedLines() {
        return lines == null ? 0 : lines.dropped();
    }

    long failures() {
        return failures.sum();
    }

    /** Sends what is left, waiting at most 2 s. */
    void close(NodeClock clock) {
        clock.completeOnTimeout(
                        CompletableFuture.allOf(
                                flushes.stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new)),
                        null,
                        Duration.ofSeconds(CLOSE_SECONDS))
                .join();
        flushes.clear();
        shutdowns.forEach(Runnable::run);
        shutdowns.clear();
    }

    private record QueueSink(BatchQueue<String> queue) implements LineWriter.LineSink {
        @Override
        public void write(ByteBuffer chunk) {
            StandardCharsets.UTF_8.decode(chunk).toString().lines().forEach(line -> {
                if (queue.admits()) {
                    queue.add(line);
                }
            });
        }

        @Override
        public String name() {
            return "OTLP";
        }

        @Override
        public void close() {}
    }
}
