package io.weir.node.app.demo;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Warnings;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.Repository;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
class DemoPlanTest {
    @Test
    void theDefaultPortsAreThoseOfTheExampleDocument() throws IOException {
        DemoPlan plan = new DemoPlan(3, 8080, false);
        String example = Files.readString(Repository.path("examples/weir.yaml"));
        assertThat(plan.document(example)).isEqualTo(example);
        assertThat(plan.dataPort(3)).isEqualTo(8082);
        assertThat(plan.adminPort(1)).isEqualTo(8180);
        assertThat(plan.securePort(1)).isEqualTo(8443);
        assertThat(plan.backendPort(3)).isEqualTo(9103);
    }

    @Test
    @NeedsFeature(PORTAL)
    void anotherBasePortMovesEveryPortOfTheDocument() throws IOException {
        DemoPlan plan = new DemoPlan(3, 20_000, false);
        String document = plan.document(Files.readString(Repository.path("examples/weir.yaml")));
        assertThat(document)
                .contains("127.0.0.1:20000", "127.0.0.1:20363", "127.0.0.1:21021", "127.0.0.1:21023")
                .doesNotContain("127.0.0.1:8080", "127.0.0.1:8443", "127.0.0.1:910");
        assertThat(ConfigReader.read(document, "weir.yaml").mistakes()).isEmpty();
    }

    @Test
    void noTwoNeedsShareAPort() {
        DemoPlan plan = new DemoPlan(9, 8080, false);
        assertThat(plan.requiredPorts()).extracting(DemoPlan.RequiredPort::port).doesNotHaveDuplicates();
    }

    @Test
    void aPortInUseIsNamedWithWhoNeedsIt() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            assertThat(new DemoPlan(1, port, false).conflict())
                    .hasValue("port " + port + " is in use (needed by node 1's listener public)");
        }
    }

    @Test
    void whatCannotBeIsRefused() {
        assertThatThrownBy(() -> new DemoPlan(0, 8080, false)).hasMessage("--nodes must be 1 to 9, not 0");
        assertThatThrownBy(() -> new DemoPlan(3, 65_000, false)).hasMessageStartingWith("--base-port must be 1 to ");
    }

    @Test
    void eachRegionGetsNodesAndTheBackendOfTheExample() throws IOException {
        DemoPlan plan = new DemoPlan(4, 20_000, true);
        String document = plan.document(Files.readString(Repository.path(plan.example())));

        assertThat(ConfigReader.read(document, "weir.yaml").mistakes()).isEmpty();
        for (int backend = 1; backend <= DemoPlan.BACKENDS; backend++) {
            assertThat(document).contains(plan.backendPort(backend) + ", region: " + plan.region(backend));
        }
        assertThat(plan.region(4)).isEqualTo("eu");
        assertThatThrownBy(() -> new DemoPlan(2, 8080, true))
                .hasMessage("--nodes must be 3 to 9 with --regions, not 2");
    }

    @Test
    void theExampleHasNoWarning() throws IOException {
        String example = Files.readString(Repository.path("examples/weir.yaml"));
        assertThat(Warnings.of(
                        ConfigReader.read(example, "weir.yaml").document().orElseThrow()))
                .isEmpty();
    }
}
