package io.weir.config.formation;

import io.weir.config.formation.OtlpSettings.Destination;
import io.weir.config.parse.Units;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads {@code weir.otlp} and {@code weir.tracing}. {@link OtelVariables} has the variables of the same meaning. */
final class OtlpSettingsReader {
    static final String OTLP = "weir.otlp.";
    private static final String TRACING = "weir.tracing.";
    private static final String EXPORTER = "OTEL_EXPORTER_OTLP_";
    static final Map<String, String> VARIABLES_BY_KEY = variables();

    static final List<String> KEYS = Stream.concat(
                    VARIABLES_BY_KEY.keySet().stream(),
                    Stream.of(TRACING + "errors", TRACING + "slower-than", TRACING + "sample-routes"))
            .toList();

    private final SettingReader reader;
    private final List<String> problems;

    OtlpSettingsReader(SettingReader reader, List<String> problems) {
        this.reader = reader;
        this.problems = problems;
    }

    private static Map<String, String> variables() {
        Map<String, String> all = new TreeMap<>();
        for (String signal : List.of("", "traces.", "metrics.", "logs.")) {
            for (String name : List.of("endpoint", "protocol", "headers")) {
                all.put(
                        OTLP + signal + name,
                        EXPORTER + (signal + name).replace('.', '_').toUpperCase(Locale.ROOT));
            }
        }
        all.put(OTLP + "timeout", EXPORTER + "TIMEOUT");
        all.put(OTLP + "compression", EXPORTER + "COMPRESSION");
        all.put(OTLP + "tls.trust", EXPORTER + "CERTIFICATE");
        all.put(OTLP + "tls.certificate", EXPORTER + "CLIENT_CERTIFICATE");
        all.put(OTLP + "tls.key", EXPORTER + "CLIENT_KEY");
        all.put(OTLP + "traces.exporter", "OTEL_TRACES_EXPORTER");
        all.put(OTLP + "metrics.exporter", "OTEL_METRICS_EXPORTER");
        all.put(OTLP + "metrics.interval", "OTEL_METRIC_EXPORT_INTERVAL");
        all.put(OTLP + "service-name", "OTEL_SERVICE_NAME");
        all.put(OTLP + "resource-attributes", "OTEL_RESOURCE_ATTRIBUTES");
        all.put(OTLP + "queue", "OTEL_BSP_MAX_QUEUE_SIZE");
        all.put(OTLP + "delay", "OTEL_BSP_SCHEDULE_DELAY");
        all.put(TRACING + "sampler", "OTEL_TRACES_SAMPLER");
        all.put(TRACING + "sample", "OTEL_TRACES_SAMPLER_ARG");
        return all;
    }

    /** Values are checked only if they are used, since the environment may be meant for other programs. */
    OtlpSettings read(String node, boolean logs, List<String> warnings) {
        boolean traces = isOn("traces");
        boolean metrics = isOn("metrics");
        if (!traces && !metrics && !logs) {
            return OtlpSettings.off(warnings);
        }
        Map<String, String> resource = new TreeMap<>(Map.of("service.name", "weir", "service.instance.id", node));
        resource.putAll(pairs(OTLP + "resource-attributes"));
        text(OTLP + "service-name").ifPresent(name -> resource.put("service.name", name));
        return new OtlpSettings(
                destination("traces", traces),
                destination("metrics", metrics),
                destination("logs", logs),
                resource,
                traces ? sampling() : OtlpSettings.OFF.sampling(),
                reader.integer(OTLP + "queue", 1, 1_000_000),
                positive("delay"),
                positive("metrics.interval"),
                warnings);
    }

    private boolean isOn(String signal) {
        String key = OTLP + signal + ".exporter";
        if (!reader.has(mostSpecific(signal, "endpoint"))) {
            return text(key).filter("otlp"::equalsIgnoreCase).isPresent();
        }
        return (signal.equals("metrics") ? word(key, "otlp", "none", "prometheus") : word(key, "otlp", "none"))
                .equals("otlp");
    }

    private String mostSpecific(String signal, String name) {
        String own = OTLP + signal + "." + name;
        return reader.has(own) ? own : OTLP + name;
    }

    private Optional<Destination> destination(String signal, boolean on) {
        if (!on) {
            return Optional.empty();
        }
        boolean grpc =
                word(mostSpecific(signal, "protocol"), "http/protobuf", "grpc").equals("grpc");
        String endpointKey = mostSpecific(signal, "endpoint");
        String endpoint = text(endpointKey).orElse(grpc ? "http://localhost:4317" : "http://localhost:4318");
        boolean isBase = !grpc && endpointKey.equals(OTLP + "endpoint");
        Optional<URI> url = url(isBase ? endpoint.replaceFirst("/$", "") + "/v1/" + signal : endpoint);
        if (url.isEmpty()) {
            malformed(endpointKey, "an http or https URL without user or query, such as http://collector:4318");
        }
        Map<String, String> headers = headers(mostSpecific(signal, "headers"));
        Optional<Path> certificate = file("certificate");
        Optional<Path> key = file("key");
        if (certificate.isPresent() != key.isPresent()) {
            problems.add(OTLP + "tls." + (key.isEmpty() ? "key" : "certificate")
                    + ": is missing (expected both certificate and key)");
        }
        return url.map(valid -> new Destination(
                valid,
                grpc,
                headers,
                word(OTLP + "compression", "none", "gzip"),
                positive("timeout"),
                file("trust"),
                certificate,
                key));
    }

    private static Optional<URI> url(String text) {
        try {
            return text.matches("https?://([\\w.-]+|\\[[\\w:.]+])(:[1-9]\\d{0,4})?(/[^?#]*)?")
                    ? Optional.of(new URI(text)).filter(url -> url.getPort() <= 65_535)
                    : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    private Map<String, String> headers(String key) {
        Map<String, String> headers = pairs(key);
        headers.forEach((name, value) -> {
            if (!name.matches("[\\w.-]+") || !value.matches("[ -~]*")) {
                malformed(key, "header names, and values in printable ASCII");
            }
        });
        return headers;
    }

    private Map<String, String> pairs(String key) {
        String expected = "NAME=VALUE,… with percent-encoded values";
        Map<String, String> pairs = new TreeMap<>();
        for (String pair : reader.list(key, Optional::of, expected)) {
            String[] parts = pair.split("=", 2);
            if (parts.length < 2
                    || parts[0].isBlank()
                    || parts[1].replaceAll("%\\p{XDigit}{2}", "").contains("%")) {
                malformed(key, expected);
            } else {
                pairs.put(
                        parts[0].strip(),
                        URLDecoder.decode(parts[1].strip().replace("+", "%2B"), StandardCharsets.UTF_8));
            }
        }
        return pairs;
    }

    /** Does not quote the value, which may contain a credential. */
    private void malformed(String key, String expected) {
        problems.add(key + " (" + VARIABLES_BY_KEY.get(key) + "): is malformed (expected " + expected + ")");
    }

    private OtlpSettings.Sampling sampling() {
        String sampler = word(
                TRACING + "sampler",
                "parentbased_traceidratio",
                "parentbased_always_on",
                "parentbased_always_off",
                "traceidratio",
                "always_on",
                "always_off");
        double ratio = sampler.endsWith("ratio")
                ? reader.required(
                        TRACING + "sample", OtlpSettingsReader::ratio, "0 to 1, or a percentage such as 1%", 1.0)
                : sampler.endsWith("on") ? 1 : 0;
        return new OtlpSettings.Sampling(
                sampler.startsWith("parentbased"),
                ratio,
                NodeSettingsReader.sharesByRoute(reader, TRACING + "sample-routes"),
                reader.flag(TRACING + "errors"),
                reader.duration(TRACING + "slower-than"));
    }

    private static Optional<Double> ratio(String text) {
        return text.matches("\\d*\\.?\\d+([eE]-\\d+)?")
                ? Optional.of(Double.parseDouble(text)).filter(ratio -> ratio <= 1)
                : NodeSettingsReader.share(text);
    }

    /** The first word is the default. */
    private String word(String key, String... words) {
        return reader.value(
                        key,
                        text -> Stream.of(words).filter(text::equalsIgnoreCase).findFirst(),
                        String.join(", ", words))
                .orElse(words[0]);
    }

    private Optional<String> text(String key) {
        return reader.value(key, Optional::of, "a text");
    }

    private Optional<Path> file(String name) {
        return reader.value(OTLP + "tls." + name, NodeSettingsReader::path, "a PEM file");
    }

    private Duration positive(String name) {
        return reader.required(
                OTLP + name,
                text -> Units.duration(text).filter(time -> time.toMillis() > 0 && time.toHours() < 24),
                "a duration from 1ms to below 24h",
                Duration.ZERO);
    }
}
