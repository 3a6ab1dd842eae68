package io.weir.node.telemetry;

import io.opentelemetry.exporter.otlp.http.logs.OtlpHttpLogRecordExporter;
import io.opentelemetry.exporter.otlp.http.metrics.OtlpHttpMetricExporter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.exporter.otlp.logs.OtlpGrpcLogRecordExporter;
import io.opentelemetry.exporter.otlp.metrics.OtlpGrpcMetricExporter;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.logs.export.LogRecordExporter;
import io.opentelemetry.sdk.metrics.export.MetricExporter;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.weir.config.formation.OtlpSettings.Destination;
import io.weir.config.parse.NamedFiles;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds OpenTelemetry's exporters, which encode, send and retry with back-off. Their builders have no common type. */
final class OtlpExporters {
    private static final Logger LOG = LoggerFactory.getLogger(OtlpExporters.class);

    /** Held here, because an unreferenced logger loses its handler. */
    private static final java.util.logging.Logger LIBRARY_LOG = java.util.logging.Logger.getLogger("io.opentelemetry");

    static {
        LIBRARY_LOG.setUseParentHandlers(false);
        LIBRARY_LOG.addHandler(new NodeLogHandler());
    }

    private OtlpExporters() {}

    static SpanExporter spans(Destination to) throws IOException {
        if (to.grpc()) {
            var builder = OtlpGrpcSpanExporter.builder()
                    .setEndpoint(to.url().toString())
                    .setHeaders(to::headers)
                    .setTimeout(to.timeout())
                    .setCompression(to.compression());
            tls(to, builder::setTrustedCertificates, builder::setClientTls);
            return builder.build();
        }
        var builder = OtlpHttpSpanExporter.builder()
                .setEndpoint(to.url().toString())
                .setHeaders(to::headers)
                .setTimeout(to.timeout())
                .setCompression(to.compression());
        tls(to, builder::setTrustedCertificates, builder::setClientTls);
        return builder.build();
    }

    static MetricExporter metrics(Destination to) throws IOException {
        if (to.grpc()) {
            var builder = OtlpGrpcMetricExporter.builder()
                    .setEndpoint(to.url().toString())
                    .setHeaders(to::headers)
                    .setTimeout(to.timeout())
                    .setCompression(to.compression());
            tls(to, builder::setTrustedCertificates, builder::setClientTls);
            return builder.build();
        }
        var builder = OtlpHttpMetricExporter.builder()
                .setEndpoint(to.url().toString())
                .setHeaders(to::headers)
                .setTimeout(to.timeout())
                .setCompression(to.compression());
        tls(to, builder::setTrustedCertificates, builder::setClientTls);
        return builder.build();
    }

    static LogRecordExporter logs(Destination to) throws IOException {
        if (to.grpc()) {
            var builder = OtlpGrpcLogRecordExporter.builder()
                    .setEndpoint(to.url().toString())
                    .setHeaders(to::headers)
                    .setTimeout(to.timeout())
                    .setCompression(to.compression());
            tls(to, builder::setTrustedCertificates, builder::setClientTls);
            return builder.build();
        }
        var builder = OtlpHttpLogRecordExporter.builder()
                .setEndpoint(to.url().toString())
                .setHeaders(to::headers)
                .setTimeout(to.timeout())
                .setCompression(to.compression());
        tls(to, builder::setTrustedCertificates, builder::setClientTls);
        return builder.build();
    }

    private static void tls(Destination to, Consumer<byte[]> trust, BiConsumer<byte[], byte[]> identity)
            throws IOException {
        try {
            if (to.trust().isPresent()) {
                trust.accept(pem("trust", to.trust().get()));
            }
            if (to.key().isPresent()) {
                identity.accept(
                        pem("key", to.key().get()),
                        pem("certificate", to.certificate().orElseThrow()));
            }
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new IOException(
                    "weir.otlp.tls: a file cannot be used (expected PEM certificates, and a key in PKCS #8)", e);
        }
    }

    /** Without the comments and the indentation that the library rejects. */
    static byte[] pem(String name, Path file) throws IOException {
        String setting = "weir.otlp.tls." + name;
        String text = NamedFiles.text(setting, file);
        try {
            return Pem.blocks(text).stream()
                    .map(Pem.Block::text)
                    .collect(Collectors.joining())
                    .getBytes(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new IOException(setting + ": " + file + " " + e.getMessage(), e);
        }
    }

    /** Writes the library's messages, which it limits to a few a minute, as single lines. They may quote the collector. */
    private static final class NodeLogHandler extends Handler {
        private static final int MAX_LENGTH = 400;

        @Override
        public void publish(LogRecord record) {
            String text = record.getMessage() + (record.getThrown() == null ? "" : " " + record.getThrown());
            LOG.warn(
                    "OTLP: {}",
                    text.substring(0, Math.min(MAX_LENGTH, text.length())).replaceAll("\\p{Cc}", " "));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
