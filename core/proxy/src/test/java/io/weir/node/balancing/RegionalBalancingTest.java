package io.weir.node.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.Eligibility;
import io.weir.node.state.HostResolver;
import io.weir.node.state.Snapshots;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The node is in the zone {@code here} of the region {@code eu}. */
@Tag("wire")
final class RegionalBalancingTest {
    private static final HostResolver IN_EU = new HostResolver() {
        @Override
        public List<Address> addresses(String name) {
            return List.of();
        }

        @Override
        public String region() {
            return "eu";
        }
    };

    private static TestGateway gateway(String... endpoints) {
        return TestGateway.resolving(new Snapshots(), IN_EU, """
                weir: 1
                listeners: [{ name: public, address: 127.0.0.1:0 }]
                upstreams: [{ name: backend, endpoints: [%s] }]
                routes: [{ name: all, match: { path: /** }, to: backend }]
                """.formatted(Arrays.stream(endpoints)
                .map(fields -> "{ address: " + fields + " }")
                .collect(Collectors.joining(", "))));
    }

    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "++++++, 100000, 111111, false, the zone",
        "-+++++, 011000, 011111, false, the region with the endpoint that has none",
        "--++++, 001000, 001111, false, the last one of the region",
        "---+++, 000111, 000111, false, all others whatever their zones",
        "-++---, 011000, 011000, false, those out of reach cause no panic",
        "--+---, 111000, 111000, true, panic stays in the region",
        "------, 111000, 111000, true, also if nothing is healthy"
    })
    void prefersTheZoneAndThenTheRegion(String health, String picked, String sessions, boolean panic, String why) {
        try (TestGateway gateway = gateway(
                "127.0.0.1:1, region: eu, zone: here",
                "127.0.0.1:2, region: eu",
                "127.0.0.1:3",
                "127.0.0.1:4, region: us, zone: here",
                "127.0.0.1:5, region: us",
                "127.0.0.1:6, region: ap")) {
            UpstreamPlan plan = Objects.requireNonNull(
                    gateway.snapshots().current().upstreams().get("backend"));
            int[] weights = new int[health.length()];
            for (int i = 0; i < weights.length; i++) {
                plan.endpoints()[i].status().setUsable(health.charAt(i) == '+');
            }
            Eligibility.weigh(plan.endpoints(), 0, panic, "here", weights);

            assertThat(Eligibility.panic(plan)).as(why).isEqualTo(panic);
            assertThat(Arrays.stream(weights).mapToObj(String::valueOf).collect(Collectors.joining()))
                    .isEqualTo(picked);
            assertThat(Arrays.stream(plan.endpoints())
                            .map(one -> Eligibility.keepsSession(plan, one.id()) ? "1" : "0")
                            .collect(Collectors.joining()))
                    .isEqualTo(sessions);
        }
    }

    /** Four endpoints that refuse connections, and one more. */
    private static TestGateway withRefusing(String region, String other) {
        return gateway(Stream.concat(
                        Stream.of(other),
                        Ports.lasting(4).stream().map(port -> "127.0.0.1:" + port + ", region: " + region))
                .toArray(String[]::new));
    }

    @Test
    void aRequestFailsOverWithoutProbes() {
        try (TestBackend far = TestBackend.saying("far");
                TestGateway gateway = withRefusing("eu", far.address() + ", region: us");
                WireClient client = gateway.client()) {
            assertThat(client.get("/").body()).isEqualTo("far");
        }
    }

    @Test
    void aRequestReturnsToAnEjectedEndpointIfOtherRegionsAreOutOfReach() {
        try (TestBackend near = TestBackend.saying("near");
                TestGateway gateway = withRefusing("us", near.address() + ", region: eu");
                WireClient client = gateway.client()) {
            gateway.endpoint("backend", 0).status().setUsable(false);

            assertThat(client.get("/").body()).isEqualTo("near");
        }
    }
}
