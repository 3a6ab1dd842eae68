package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

final class EndpointSlicesTest {
    private static final Map<String, JsonNode> CONDITIONS = Map.of(
            "unknown", mapping(),
            "ready", mapping("ready", true),
            "starting", mapping("ready", false, "serving", false),
            "ending", mapping("ready", false, "serving", true, "terminating", true),
            "ended", mapping("ready", false, "serving", false, "terminating", true));

    /** From {@code HOST=STATE}. */
    private static JsonNode slice(String endpoint) {
        String[] parts = endpoint.split("=", -1);
        return mapping(
                "ports",
                        List.of(
                                mapping("name", "web", "port", 8080),
                                mapping("port", 9090),
                                mapping("name", "dns", "port", 53, "protocol", "UDP")),
                "endpoints",
                        List.of(mapping(
                                "addresses",
                                List.of(parts[0]),
                                "conditions",
                                Objects.requireNonNull(CONDITIONS.get(parts[1])))));
    }

    @ParameterizedTest
    @CsvSource({
        "web, b=ready a=unknown c=starting, a:8080 b:8080",
        "'',  a=ready,                      a:9090",
        "dns, a=ready,                      ''",
        "web, a=ending b=ready c=ended,     a:8080/draining b:8080",
        "web, a=ending b=starting,          a:8080",
        "web, a=ending a=ready b=ready,     a:8080 b:8080"
    })
    void usesReadyEndpointsAndDrainsTerminatingOnes(String port, String slices, String expected) {
        assertThat(
                        EndpointSlices.endpoints(
                                        Stream.of(slices.split(" "))
                                                .map(EndpointSlicesTest::slice)
                                                .toList(),
                                        port)
                                .stream()
                                .map(one -> one.host() + ":" + one.port() + (one.draining() ? "/draining" : ""))
                                .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }
}
