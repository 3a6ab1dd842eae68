package io.weir.node.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Endpoint;
import io.weir.config.model.HostPort;
import io.weir.node.discovery.RegistrationService.Registration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterRegistrationsTest {
    private static Registration expiring(String upstream, int second) {
        return new Registration(
                upstream, new Endpoint(new HostPort("127.0.0.1", second), 1), Instant.ofEpochSecond(second));
    }

    @Test
    void aNodeThatStartsCutOffKeepsThoseThatWereRenewedLast() {
        List<Registration> stored = List.of(
                expiring("a", 100),
                expiring("a", 480),
                expiring("a", 500),
                expiring("b", 9_000),
                expiring("b", 3_000),
                expiring("b", 300));

        assertThat(ClusterRegistrations.lastRenewed(stored, Instant.ofEpochSecond(2_000)))
                .isEqualTo(stored.subList(1, 5));
    }
}
