package io.weir.config.formation;

import static io.weir.config.formation.OtlpSettingsReader.OTLP;
import static io.weir.config.formation.OtlpSettingsReader.VARIABLES_BY_KEY;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The standard {@code OTEL_} variables as settings. Platforms set them for all programs, so a value that Weir cannot use gives a
 * warning and does not stop the start (OpenTelemetry specification, "SDK environment variables").
 */
final class OtelVariables {
    private static final String ORIGIN = "environment variable ";
    private static final String LOG_OUTPUT = "weir.access-log.output";
    private static final List<String> SIGNALS = List.of("traces", "metrics", "logs");
    private static final Set<String> IN_MILLIS = Set.of(OTLP + "timeout", OTLP + "delay", OTLP + "metrics.interval");

    /** For a timeout of 0, which means no limit. */
    private static final String LONG_TIMEOUT = "1h";

    private OtelVariables() {}

    /** An empty variable counts as not set. */
    static Config read(Map<String, String> environment) {
        Config config = ConfigFactory.empty();
        if ("true".equalsIgnoreCase(environment.get("OTEL_SDK_DISABLED"))) {
            return config;
        }
        for (Map.Entry<String, String> known : VARIABLES_BY_KEY.entrySet()) {
            String value = environment.getOrDefault(known.getValue(), "").strip();
            if (!value.isEmpty()) {
                config = with(config, known.getKey(), asSetting(known.getKey(), value), known.getValue());
            }
        }
        return listsOtlp(environment.getOrDefault("OTEL_LOGS_EXPORTER", ""))
                ? with(config, LOG_OUTPUT, "otlp", "OTEL_LOGS_EXPORTER")
                : config;
    }

    private static String asSetting(String key, String value) {
        if (key.endsWith(".exporter") && listsOtlp(value)) {
            return "otlp";
        }
        if (key.equals(OTLP + "timeout") && value.matches("0+")) {
            return LONG_TIMEOUT;
        }
        return IN_MILLIS.contains(key) && value.matches("\\d+") ? value + "ms" : value;
    }

    private static boolean listsOtlp(String exporters) {
        return Stream.of(exporters.split(",")).map(String::strip).anyMatch("otlp"::equalsIgnoreCase);
    }

    private static Config with(Config config, String key, String value, String variable) {
        return config.withValue(key, ConfigValueFactory.fromAnyRef(value, ORIGIN + variable));
    }

    private static boolean isVariable(Config config, String key) {
        return config.hasPath(key)
                && config.getValue(key).origin().description().startsWith(ORIGIN + "OTEL_");
    }

    /** Removes the variables that the reader would reject, with a warning for each. */
    static Config tolerate(Config said, Map<String, String> environment, List<String> warnings) {
        Config config = said;
        for (String signal : SIGNALS) {
            config = withScheme(config, signal, environment);
        }
        for (int round = 0; round < VARIABLES_BY_KEY.size(); round++) {
            List<String> problems = new ArrayList<>();
            SettingReader reader = new SettingReader(config, NodeSettings.Profile.LOCAL, problems);
            boolean logs = text(config, LOG_OUTPUT).equalsIgnoreCase("otlp");
            new OtlpSettingsReader(reader).read("", logs, List.of());
            Config repaired = repair(config, problems, warnings);
            if (repaired.equals(config)) {
                break;
            }
            config = repaired;
        }
        return config;
    }

    /** A gRPC endpoint may have no scheme. It then uses TLS, unless {@code OTEL_EXPORTER_OTLP_INSECURE} is true. */
    private static Config withScheme(Config config, String signal, Map<String, String> environment) {
        String key = mostSpecific(config, signal, "endpoint");
        if (!isVariable(config, key)
                || text(config, key).contains("/")
                || !text(config, mostSpecific(config, signal, "protocol")).equalsIgnoreCase("grpc")) {
            return config;
        }
        String own = OTLP + signal + ".endpoint";
        String variable = VARIABLES_BY_KEY.getOrDefault(own, "");
        String insecure = environment.getOrDefault(
                variable.replace("ENDPOINT", "INSECURE"), environment.getOrDefault("OTEL_EXPORTER_OTLP_INSECURE", ""));
        return with(
                config,
                own,
                (insecure.equalsIgnoreCase("true") ? "http://" : "https://") + text(config, key),
                variable);
    }

    /** Repairs the first variable that has a problem. */
    private static Config repair(Config config, List<String> problems, List<String> warnings) {
        for (Map.Entry<String, String> known : VARIABLES_BY_KEY.entrySet()) {
            String key = known.getKey();
            boolean pair = key.equals(OTLP + "tls.key") || key.equals(OTLP + "tls.certificate");
            Optional<String> problem = problems.stream()
                    .filter(text -> text.startsWith(ORIGIN + known.getValue() + ":")
                            || text.startsWith(key + " (")
                            || pair && text.startsWith(OTLP + "tls.") && text.contains(": is missing"))
                    .findFirst();
            if (problem.isEmpty() || !isVariable(config, key)) {
                continue;
            }
            // Data must not go to a place that nobody has chosen, such as the default endpoint.
            boolean off = key.endsWith(".endpoint") || key.endsWith(".exporter");
            Config repaired = off ? withoutSignalsOf(config, key) : config.withoutPath(key);
            if (!repaired.equals(config)) {
                warnings.add(problem.get() + (off ? "; this export is off" : "; the variable is ignored"));
                return repaired;
            }
        }
        return config;
    }

    private static Config withoutSignalsOf(Config config, String key) {
        Config result = config;
        for (String signal : SIGNALS) {
            String exporter = OTLP + signal + ".exporter";
            if (key.equals(exporter) || key.equals(mostSpecific(config, signal, "endpoint"))) {
                if (!signal.equals("logs")) {
                    result = result.withValue(exporter, ConfigValueFactory.fromAnyRef("none"));
                } else if (isVariable(config, LOG_OUTPUT)) {
                    result = result.withoutPath(LOG_OUTPUT);
                }
            }
        }
        return result;
    }

    private static String mostSpecific(Config config, String signal, String name) {
        String own = OTLP + signal + "." + name;
        return config.hasPath(own) ? own : OTLP + name;
    }

    private static String text(Config config, String key) {
        return config.hasPath(key) ? String.valueOf(config.getAnyRef(key)) : "";
    }
}
