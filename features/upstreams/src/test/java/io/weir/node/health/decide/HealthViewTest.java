package io.weir.node.health.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.health.decide.HealthStatus.Reason;
import io.weir.protocol.cluster.HealthMessage.NodeHealth;
import io.weir.protocol.cluster.HealthMessage.Probed;
import io.weir.protocol.cluster.HealthMessage.Report;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class HealthViewTest {
    private static final Report DOWN = new Report(Probed.DOWN, "refused", false, null);
    private static final Report UP = new Report(Probed.UP, "", false, null);
    private static final Report EJECTED = new Report(Probed.UNKNOWN, "", true, null);
    private static final List<String> ENDPOINTS = List.of("e:1", "e:2");

    private final Map<String, NodeHealth> observed = new HashMap<>();

    @Test
    void onlyWhatMembersThatAreAliveSayCounts() {
        saw("a", "u/e:1", DOWN);
        saw("b", "u/e:1", DOWN);
        saw("c", "u/e:1", UP);
        assertThat(verdict(Set.of("a", "b", "c"), "e:1").usable()).isFalse();
        assertThat(verdict(Set.of("b", "c"), "e:1").usable()).as("one of two").isTrue();
        assertThat(verdict(Set.of("b"), "e:1").usable()).as("one of one").isFalse();
        assertThat(verdict(Set.of(), "e:1")).as("nobody is left to say so").isEqualTo(HealthStatus.HEALTHY);
    }

    @Test
    void eachUpstreamAndEndpointHasItsOwnVerdict() {
        saw("a", "u/e:1", DOWN);
        assertThat(verdict(Set.of("a"), "e:1").usable()).isFalse();
        assertThat(verdict(Set.of("a"), "e:2").usable()).isTrue();
        HealthView view = new HealthView(observed, Set.of("a"), Set.of());
        assertThat(view.verdicts("other", ENDPOINTS, 3, false, Set.of(), _ -> HealthStatus.HEALTHY))
                .containsOnlyKeys("e:1", "e:2")
                .containsEntry("e:1", HealthStatus.HEALTHY);
    }

    @Test
    void anEjectionByAnyMemberHoldsWithoutActiveChecksToo() {
        saw("a", "u/e:1", EJECTED);
        HealthView view = new HealthView(observed, Set.of("a", "b"), Set.of());
        assertThat(Objects.requireNonNull(view.verdicts("u", ENDPOINTS, 0, false, Set.of(), _ -> HealthStatus.HEALTHY)
                                .get("e:1"))
                        .usable())
                .isFalse();
        HealthView without = new HealthView(observed, Set.of("b"), Set.of());
        assertThat(without.verdicts("u", ENDPOINTS, 0, false, Set.of(), _ -> HealthStatus.HEALTHY))
                .as("the member that ejected it is gone")
                .containsEntry("e:1", HealthStatus.HEALTHY);
    }

    @Test
    void whatAnOperatorDrainsIsDraining() {
        HealthView view = new HealthView(observed, Set.of("a"), Set.of("u/e:2"));
        assertThat(view.verdicts("u", ENDPOINTS, 3, false, Set.of(), _ -> HealthStatus.HEALTHY)
                        .values())
                .extracting(HealthStatus::draining)
                .containsExactly(false, true);
    }

    @Test
    void viewsThatAgreeHaveOneHashAndOthersDoNot() {
        HealthStatus down = new HealthStatus(false, DrainMode.NO, List.of(Reason.DRAINED));
        HealthStatus draining = new HealthStatus(true, DrainMode.SESSIONS_STAY, List.of());
        String hash = HealthView.hash(Map.of("u/e:1", down, "u/e:2", HealthStatus.HEALTHY));
        assertThat(hash).hasSize(16);
        assertThat(HealthView.hash(Map.of(
                        "u/e:2",
                        HealthStatus.HEALTHY,
                        "u/e:1",
                        new HealthStatus(false, DrainMode.NO, List.of(Reason.HALF_IS_EJECTED)))))
                .as("reasons may name other witnesses")
                .isEqualTo(hash);
        assertThat(Set.of(
                        hash,
                        HealthView.hash(Map.of("u/e:1", HealthStatus.HEALTHY, "u/e:2", down)),
                        HealthView.hash(Map.of("u/e:1", down, "u/e:2", draining)),
                        HealthView.hash(Map.of("u/e:1", down)),
                        HealthView.hash(Map.of())))
                .hasSize(5);
    }

    private void saw(String member, String key, Report report) {
        observed.put(member, new NodeHealth(member, 1, Map.of(key, report)));
    }

    private HealthStatus verdict(Set<String> live, String endpoint) {
        return Objects.requireNonNull(new HealthView(observed, live, Set.of())
                .verdicts("u", ENDPOINTS, 3, false, Set.of(), _ -> HealthStatus.HEALTHY)
                .get(endpoint));
    }
}
