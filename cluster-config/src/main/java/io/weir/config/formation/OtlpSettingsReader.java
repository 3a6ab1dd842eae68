package io.weir.config.formation;

import static io.weir.config.formation.SettingTypes.DURATION;
import static io.weir.config.formation.SettingTypes.FLAG;
import static io.weir.config.formation.SettingTypes.PEM;
import static io.weir.config.formation.SettingTypes.ROUTE_SHARE;
import static io.weir.config.formation.SettingTypes.TEXT;
import static io.weir.config.formation.SettingTypes.words;

import io.weir.config.formation.OtlpSettings.Destination;
import io.weir.config.parse.ServerUrls;
import io.weir.config.parse.Units;
import io.weir.config.parse.ValueType;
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

/** Reads {@code weir.otlp} and {@code weir.tracing}. {@link OtelVariables} has the variables of the same meaning. */
final class OtlpSettingsReader {
    static final Setting.Group SETTINGS = new Setting.Group("weir.");
    static final String OTLP = "weir.otlp.";

    private static final String EXPORTER = "OTEL_EXPORTER_OTLP_";
    private static final ValueType<String> PAIR =
            ValueType.text("`NAME=VALUE`", TEXT, "NAME=VALUE,… with percent-encoded values");
    private static final ValueType<String> URL = ValueType.text("URL", TEXT, TEXT.expected());
    private static final ValueType<String> PROTOCOL = words("http/protobuf", "grpc");
    private static final ValueType<Duration> POSITIVE = ValueType.text(
            "duration from 1ms to below 24h", OtlpSettingsReader::positive, "a duration from 1ms to below 24h");

    private static final Signal ALL = new Signal(
            "",
            SETTINGS.value("otlp.endpoint", URL)
                    .otel(EXPORTER + "ENDPOINT")
                    .about(
                            "A collector, which turns on [traces and metrics](reference/opentelemetry.md). Over HTTP, `/v1/traces`,"
                                    + " `/v1/metrics` or `/v1/logs` is added to it."),
            SETTINGS.value("otlp.protocol", PROTOCOL)
                    .byDefault("http/protobuf")
                    .otel(EXPORTER + "PROTOCOL")
                    .about("How the data is sent."),
            SETTINGS.list("otlp.headers", PAIR)
                    .otel(EXPORTER + "HEADERS")
                    .about("Headers for each request to the collector. Their values are percent-encoded."));
    private static final Setting<String> SERVICE_NAME = SETTINGS.value("otlp.service-name", TEXT)
            .otherwise("`weir`")
            .otel("OTEL_SERVICE_NAME")
            .about("The attribute `service.name` of all data.");
    private static final Setting<String> ATTRIBUTES = SETTINGS.list("otlp.resource-attributes", PAIR)
            .otel("OTEL_RESOURCE_ATTRIBUTES")
            .about(
                    "More attributes of all data, besides `service.version` and `service.instance.id`, which is the node's name.");
    private static final Setting<String> COMPRESSION = SETTINGS.value("otlp.compression", words("none", "gzip"))
            .byDefault("none")
            .otel(EXPORTER + "COMPRESSION")
            .about("How requests to the collector are compressed.");
    private static final Setting<Duration> TIMEOUT = SETTINGS.value("otlp.timeout", POSITIVE)
            .byDefault("10s")
            .otel(EXPORTER + "TIMEOUT")
            .about("The time for one batch, with its retries.");
    private static final Setting<Path> TRUST = SETTINGS.value("otlp.tls.trust", PEM)
            .otherwise("the system's authorities")
            .otel(EXPORTER + "CERTIFICATE")
            .about("The authorities that sign the collector's certificate. The PEM files are read at the start.");
    private static final Setting<Path> CERTIFICATE = SETTINGS.value("otlp.tls.certificate", PEM)
            .otel(EXPORTER + "CLIENT_CERTIFICATE")
            .about("A certificate that the node shows to the collector.");
    private static final Setting<Path> KEY = SETTINGS.value("otlp.tls.key", PEM)
            .otherwise("required with a certificate")
            .otel(EXPORTER + "CLIENT_KEY")
            .about("The private key of that certificate, in PKCS #8.");
    private static final Setting<Integer> QUEUE = SETTINGS.value("otlp.queue", ValueType.integer(1, 1_000_000))
            .byDefault("4096")
            .otel("OTEL_BSP_MAX_QUEUE_SIZE")
            .about("The number of traces, and of log lines, that may wait.");
    private static final Setting<Duration> DELAY = SETTINGS.value("otlp.delay", POSITIVE)
            .byDefault("1s")
            .otel("OTEL_BSP_SCHEDULE_DELAY")
            .about("The longest wait for a batch of 512 to fill.");

    private static final Setting<String> TRACES_EXPORTER = SETTINGS.value("otlp.traces.exporter", words("otlp", "none"))
            .otherwise("`otlp` if there is an endpoint")
            .otel("OTEL_TRACES_EXPORTER")
            .about(
                    "`none` turns traces off. Without an endpoint, `otlp` sends them to `localhost`, at port 4318 or for gRPC 4317.");
    private static final Signal TRACES = Signal.declare("traces");
    private static final Setting<String> METRICS_EXPORTER = SETTINGS.value(
                    "otlp.metrics.exporter", words("otlp", "none", "prometheus"))
            .otherwise("`otlp` if there is an endpoint")
            .otel("OTEL_METRICS_EXPORTER")
            .about("The same for metrics. `prometheus` turns their export off too.");
    private static final Setting<Duration> INTERVAL = SETTINGS.value("otlp.metrics.interval", POSITIVE)
            .byDefault("60s")
            .otel("OTEL_METRIC_EXPORT_INTERVAL")
            .about("The time between two exports of the metrics.");
    private static final Signal METRICS = Signal.declare("metrics");
    private static final Signal LOGS = Signal.declare("logs");

    private static final Setting<String> SAMPLER = SETTINGS.value(
                    "tracing.sampler",
                    words(
                            "parentbased_traceidratio",
                            "parentbased_always_on",
                            "parentbased_always_off",
                            "traceidratio",
                            "always_on",
                            "always_off"))
            .byDefault("parentbased_traceidratio")
            .otel("OTEL_TRACES_SAMPLER")
            .about(
                    "Which requests are traced: a share of them, all, or none. With `parentbased_`, a peer in the listener's"
                            + " [`trusted`](reference/listeners.md) decides for its requests.");
    private static final Setting<Double> SAMPLE = SETTINGS.value(
                    "tracing.sample",
                    ValueType.text(
                            "0 to 1, or 0% to 100%", OtlpSettingsReader::ratio, "0 to 1, or a percentage such as 1%"))
            .byDefault("100%")
            .otel("OTEL_TRACES_SAMPLER_ARG")
            .about(
                    "The share for `traceidratio`. Requests are chosen at random, because a client can choose its trace id.");
    private static final Setting<Map.Entry<String, Double>> SAMPLE_ROUTES = SETTINGS.list(
                    "tracing.sample-routes", ROUTE_SHARE)
            .about("Other shares for some routes, such as `[\"health=0%\"]`.");
    private static final Setting<Boolean> ERRORS = SETTINGS.value("tracing.errors", FLAG)
            .byDefault("true")
            .about(
                    "Also exports the requests that have a status from 500, a gRPC server error, a failed attempt or an aborted response.");
    private static final Setting<Duration> SLOWER_THAN = SETTINGS.value("tracing.slower-than", DURATION)
            .byDefault("1s")
            .about("Also exports the requests that took longer. With 0s, the time does not matter. A WebSocket or a"
                    + " [stream](reference/usage.md#latency) counts until its response head.");

    static final Map<String, String> VARIABLES_BY_KEY = variables();

    /** The settings that traces, metrics and logs may each have for themselves. */
    private record Signal(String name, Setting<String> endpoint, Setting<String> protocol, Setting<String> headers) {
        static Signal declare(String name) {
            String prefix = "otlp." + name + ".";
            String variable = EXPORTER + name.toUpperCase(Locale.ROOT);
            return new Signal(
                    name,
                    SETTINGS.value(prefix + "endpoint", URL)
                            .otherwise("`weir.otlp.endpoint`")
                            .otel(variable + "_ENDPOINT")
                            .about("The endpoint for " + name + ". No path is added to it."),
                    SETTINGS.value(prefix + "protocol", PROTOCOL)
                            .otherwise("`weir.otlp.protocol`")
                            .otel(variable + "_PROTOCOL")
                            .about("The protocol for " + name + "."),
                    SETTINGS.list(prefix + "headers", PAIR)
                            .otherwise("`weir.otlp.headers`")
                            .otel(variable + "_HEADERS")
                            .about("The headers for " + name + "."));
        }
    }

    private final SettingReader reader;

    OtlpSettingsReader(SettingReader reader) {
        this.reader = reader;
    }

    private static Map<String, String> variables() {
        Map<String, String> all = new TreeMap<>();
        for (Setting<?> setting : SETTINGS.all()) {
            if (!setting.otelVariable().isEmpty()) {
                all.put(setting.key(), setting.otelVariable());
            }
        }
        return all;
    }

    /** Values are checked only if they are used, since the environment may be meant for other programs. */
    OtlpSettings read(String node, boolean logs, List<String> warnings) {
        boolean traces = isOn(TRACES, TRACES_EXPORTER);
        boolean metrics = isOn(METRICS, METRICS_EXPORTER);
        if (!traces && !metrics && !logs) {
            return OtlpSettings.off(warnings);
        }
        Map<String, String> resource = new TreeMap<>(Map.of("service.name", "weir", "service.instance.id", node));
        resource.putAll(pairs(ATTRIBUTES));
        reader.find(SERVICE_NAME).ifPresent(name -> resource.put("service.name", name));
        return new OtlpSettings(
                destination(TRACES, traces),
                destination(METRICS, metrics),
                destination(LOGS, logs),
                resource,
                traces ? sampling() : OtlpSettings.OFF.sampling(),
                reader.get(QUEUE),
                reader.get(DELAY),
                reader.get(INTERVAL),
                warnings);
    }

    private boolean isOn(Signal signal, Setting<String> exporter) {
        if (!reader.isSet(mostSpecific(signal.endpoint, ALL.endpoint))) {
            return reader.find(exporter, TEXT).orElse("").equalsIgnoreCase("otlp");
        }
        return reader.find(exporter).orElse("otlp").equals("otlp");
    }

    private Setting<String> mostSpecific(Setting<String> own, Setting<String> common) {
        return reader.isSet(own) ? own : common;
    }

    private Optional<Destination> destination(Signal signal, boolean on) {
        if (!on) {
            return Optional.empty();
        }
        boolean grpc = reader.find(signal.protocol)
                .orElseGet(() -> reader.get(ALL.protocol))
                .equals("grpc");
        Setting<String> named = mostSpecific(signal.endpoint, ALL.endpoint);
        String endpoint = reader.find(named).orElse(grpc ? "http://localhost:4317" : "http://localhost:4318");
        boolean isBase = !grpc && !reader.isSet(signal.endpoint);
        Optional<URI> url = url(isBase ? endpoint.replaceFirst("/$", "") + "/v1/" + signal.name : endpoint);
        if (url.isEmpty()) {
            malformed(named, "an http or https URL without user or query, such as http://collector:4318");
        }
        Map<String, String> headers = headers(mostSpecific(signal.headers, ALL.headers));
        Optional<Path> certificate = reader.find(CERTIFICATE);
        Optional<Path> key = reader.find(KEY);
        if (certificate.isPresent() != key.isPresent()) {
            reader.problem(key.isEmpty() ? KEY : CERTIFICATE, "is missing (expected both certificate and key)");
        }
        return url.map(valid -> new Destination(
                valid,
                grpc,
                headers,
                reader.get(COMPRESSION),
                reader.get(TIMEOUT),
                reader.find(TRUST),
                certificate,
                key));
    }

    private static Optional<URI> url(String text) {
        try {
            return text.matches("https?://([\\w.-]+|\\[[\\w:.]+])(:[1-9]\\d{0,4})?(/[^?#]*)?")
                    ? Optional.of(new URI(text))
                            .filter(url -> !ServerUrls.host(url).isEmpty() && ServerUrls.port(url) <= 65_535)
                    : Optional.empty();
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    private Map<String, String> headers(Setting<String> setting) {
        Map<String, String> headers = pairs(setting);
        headers.forEach((name, value) -> {
            if (!name.matches("[\\w.-]+") || !value.matches("[ -~]*")) {
                malformed(setting, "header names, and values in printable ASCII");
            }
        });
        return headers;
    }

    private Map<String, String> pairs(Setting<String> setting) {
        Map<String, String> pairs = new TreeMap<>();
        for (String pair : reader.list(setting)) {
            String[] parts = pair.split("=", 2);
            if (parts.length < 2
                    || parts[0].isBlank()
                    || parts[1].replaceAll("%\\p{XDigit}{2}", "").contains("%")) {
                malformed(setting, PAIR.expected());
            } else {
                pairs.put(
                        parts[0].strip(),
                        URLDecoder.decode(parts[1].strip().replace("+", "%2B"), StandardCharsets.UTF_8));
            }
        }
        return pairs;
    }

    /** Does not quote the value, which may contain a credential. */
    private void malformed(Setting<?> setting, String expected) {
        reader.problem(setting.key() + " (" + setting.otelVariable() + ")", "is malformed (expected " + expected + ")");
    }

    private OtlpSettings.Sampling sampling() {
        String sampler = reader.get(SAMPLER);
        double ratio = sampler.endsWith("ratio") ? reader.get(SAMPLE) : sampler.endsWith("on") ? 1 : 0;
        return new OtlpSettings.Sampling(
                sampler.startsWith("parentbased"),
                ratio,
                reader.map(SAMPLE_ROUTES),
                reader.get(ERRORS),
                reader.get(SLOWER_THAN));
    }

    private static Optional<Double> ratio(String text) {
        return text.matches("\\d*\\.?\\d+([eE]-\\d+)?")
                ? Optional.of(Double.parseDouble(text)).filter(ratio -> ratio <= 1)
                : SettingTypes.share(text);
    }

    private static Optional<Duration> positive(String text) {
        return Units.duration(text).filter(time -> time.toMillis() > 0 && time.toHours() < 24);
    }
}
