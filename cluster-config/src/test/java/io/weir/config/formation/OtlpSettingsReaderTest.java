package io.weir.config.formation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OtlpSettingsReaderTest {
    private static final String ENDPOINT = "OTEL_EXPORTER_OTLP_ENDPOINT";

    private static OtlpSettings read(Map<String, String> environment, String... sets) throws Exception {
        return NodeSettingsReader.read(
                        new NodeSettingsReader.SettingSources(Optional.empty(), List.of(sets), environment, "box"))
                .otlp();
    }

    @Test
    void isOffWithoutAnEndpoint() throws Exception {
        assertThat(read(Map.of(ENDPOINT, "", "OTEL_TRACES_SAMPLER", "xray", "OTEL_TRACES_EXPORTER", "zipkin"))
                        .isOn())
                .isFalse();
        assertThat(read(Map.of(ENDPOINT, "http://c", "OTEL_SDK_DISABLED", "true"))
                        .isOn())
                .isFalse();
    }

    @Test
    void addsThePathToTheCommonEndpointOnly() throws Exception {
        OtlpSettings settings = read(
                Map.of(ENDPOINT, "http://overridden", "OTEL_EXPORTER_OTLP_METRICS_ENDPOINT", "https://m/in"),
                "weir.otlp.endpoint=http://c:1/otlp/",
                "weir.otlp.headers=a=secret");
        assertThat(settings.traces().orElseThrow().url()).hasToString("http://c:1/otlp/v1/traces");
        assertThat(settings.metrics().orElseThrow().url()).hasToString("https://m/in");
        assertThat(settings.logs()).isEmpty();
        assertThat(settings.toString()).doesNotContain("secret");
    }

    @Test
    void samplesByRatioAndKeepsFailedAndSlowRequests() throws Exception {
        var sampling = read(Map.of(
                        ENDPOINT, "http://c", "OTEL_TRACES_SAMPLER", "traceidratio", "OTEL_TRACES_SAMPLER_ARG", "0.01"))
                .sampling();
        assertThat(sampling.atStart(true, false, "r", 0.009)).isTrue();
        assertThat(sampling.atStart(true, true, "r", 0.011)).isFalse();
        assertThat(sampling.atEnd(false, 999_000_000)).isFalse();
        assertThat(sampling.atEnd(false, 1_001_000_000)).isTrue();
        assertThat(sampling.atEnd(true, 1)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "otlp.endpoint=c:4317",
                "otlp.endpoint=http://u:secret@c",
                "otlp.endpoint=http://c:99999",
                "otlp.endpoint=http://c:x",
                "otlp.headers=Bearer secret",
                "otlp.headers=a=secret%",
                "otlp.headers=a=secret%0A",
                "otlp.protocol=http/json",
                "otlp.delay=0s",
                "otlp.traces.exporter=zipkin",
                "tracing.sample=2",
                "tracing.sampler=xray",
                "tracing.sample-routes=a"
            })
    void namesAWrongSettingWithoutItsSecret(String set) {
        assertThatThrownBy(() -> read(Map.of(ENDPOINT, "http://c"), "weir." + set))
                .hasMessageContainingAll("weir." + set.split("=")[0], "expected")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "TRACES_SAMPLER=parentbased_jaeger_remote TRACES_SAMPLER_ARG=endpoint=x | http://c/v1/traces | 2",
                "TRACES_SAMPLER=xray | http://c/v1/traces | 1",
                "TRACES_EXPORTER=otlp,console | http://c/v1/traces | 0",
                "TRACES_EXPORTER=zipkin | off | 1",
                "EXPORTER_OTLP_PROTOCOL=http/json | http://c/v1/traces | 1",
                "EXPORTER_OTLP_TIMEOUT=0 | http://c/v1/traces | 0",
                "BSP_SCHEDULE_DELAY=0 BSP_MAX_QUEUE_SIZE=-1 EXPORTER_OTLP_COMPRESSION=zstd | http://c/v1/traces | 3",
                "EXPORTER_OTLP_HEADERS=secret RESOURCE_ATTRIBUTES=a | http://c/v1/traces | 2",
                "EXPORTER_OTLP_CLIENT_KEY=a.pem | http://c/v1/traces | 1",
                "EXPORTER_OTLP_ENDPOINT=c:4317 EXPORTER_OTLP_PROTOCOL=grpc | https://c:4317 | 0",
                "EXPORTER_OTLP_ENDPOINT=c:4317 EXPORTER_OTLP_PROTOCOL=grpc EXPORTER_OTLP_INSECURE=true | http://c:4317 | 0",
                "EXPORTER_OTLP_ENDPOINT=c:4317 LOGS_EXPORTER=console,otlp | off | 1",
                "EXPORTER_OTLP_ENDPOINT=http://u:secret@c | off | 1"
            })
    void noVariableStopsTheStart(String variables, String traces, int warnings) throws Exception {
        Map<String, String> environment = new HashMap<>(Map.of(ENDPOINT, "http://c"));
        Stream.of(variables.split(" "))
                .map(pair -> pair.split("=", 2))
                .forEach(pair -> environment.put("OTEL_" + pair[0], pair[1]));

        OtlpSettings settings = read(environment);
        assertThat(settings.traces().map(Object::toString).orElse("off")).isEqualTo(traces);
        assertThat(settings.warnings()).hasSize(warnings).noneMatch(text -> text.contains("secret"));
    }
}
