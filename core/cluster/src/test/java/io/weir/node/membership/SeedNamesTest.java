package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SeedNamesTest {
    private static Optional<String> warning(String own, String... seeds) {
        List<HostPort> parsed =
                List.of(seeds).stream().map(host -> new HostPort(host, 7411)).toList();
        return Membership.seedAliasWarning(new NodeSettings.Cluster(
                new HostPort(own, 7411),
                parsed,
                Optional.empty(),
                Duration.ofSeconds(1),
                Optional.empty(),
                Optional.empty()));
    }

    @Test
    void aSeedThatIsThisNodeByAnotherNameIsTold() {
        assertThat(warning("127.0.0.1", "127.0.0.2", "localhost"))
                .hasValueSatisfying(text -> assertThat(text)
                        .contains("calls this node localhost:7411")
                        .contains("weir.cluster.address is 127.0.0.1"));
    }

    @Test
    void theSameNameAndOtherNodesAreFine() {
        assertThat(warning("127.0.0.1", "127.0.0.1", "127.0.0.2")).isEmpty();
        assertThat(warning("localhost", "LOCALHOST")).isEmpty();
    }
}
