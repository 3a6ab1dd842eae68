package io.weir.config.size;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryEstimateTest {
    private static final long MIB = 1 << 20;
    private static final GatewayConfig ONE =
            ConfigReader.read("""
                    weir: 1
                    upstreams: [{ name: a, endpoints: [127.0.0.1:1] }]
                    routes: [{ name: r, match: { path: /r }, to: a }]
                    consumers: [{ name: c, api-keys: [{ sha256: "%s" }] }]
                    """.formatted("0".repeat(64)), "one.yaml").orThrow();

    @Test
    void tellsWhatIsTooLargeAndTheSettingThatRaisesTheLimit() {
        MemoryEstimate need = MemoryEstimate.of(routes(400_000), 40_000_000);
        assertThat(need.rejectionReason(MemoryEstimate.NONE, 256 * MIB).orElseThrow())
                .contains("400000 routes")
                .contains("has 256 MiB")
                .contains("-Xmx");
        assertThat(need.rejectionReason(MemoryEstimate.NONE, 4096 * MIB)).isEmpty();
    }

    @Test
    void theConfigurationBeforeStaysInMemoryMeanwhile() {
        MemoryEstimate need = MemoryEstimate.of(routes(100_000), 13_000_000);
        assertThat(need.rejectionReason(MemoryEstimate.NONE, 256 * MIB)).isEmpty();
        assertThat(need.rejectionReason(need, 256 * MIB)).isPresent();
        assertThat(need.rejectionReason(need, 512 * MIB)).isEmpty();
    }

    @Test
    void whatReleasedNodesTakeStaysAllowed() {
        MemoryEstimate need = MemoryEstimate.of(routes(35_000), 3_500_000);
        assertThat(need.rejectionReason(need, 247 * MIB)).isEmpty();
    }

    @Test
    void countsEndpointsConsumersAndTheirCredentials() {
        GatewayConfig endpoints = ConfigReader.read(
                        "weir: 1\nupstreams: [{ name: a, endpoints: [127.0.0.1:1, 127.0.0.1:2, 127.0.0.1:3] }]",
                        "e.yaml")
                .orThrow();
        assertThat(MemoryEstimate.of(endpoints, 0).parts()).contains(MemoryEstimate.Part.of("endpoints", 3, 2_000));
        Consumer consumer = ONE.consumers().getFirst();
        GatewayConfig consumers = with(ONE, ONE.routes().size(), Collections.nCopies(500_000, consumer));
        assertThat(MemoryEstimate.of(consumers, 0)
                        .rejectionReason(MemoryEstimate.NONE, 512 * MIB)
                        .orElseThrow())
                .contains("500000 consumers");
    }

    private static GatewayConfig routes(int count) {
        return with(ONE, count, List.of());
    }

    private static GatewayConfig with(GatewayConfig document, int routes, List<Consumer> consumers) {
        return new GatewayConfig(
                document.listeners(),
                document.upstreams(),
                document.policies(),
                document.apis(),
                Collections.nCopies(routes, document.routes().getFirst()),
                consumers,
                document.certificates(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                document.defaults());
    }
}
