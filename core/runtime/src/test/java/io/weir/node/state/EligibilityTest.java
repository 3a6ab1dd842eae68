package io.weir.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Upstream;
import io.weir.node.testkit.TestUpstream;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EligibilityTest {
    @ParameterizedTest(name = "{0} with a threshold of {1} %: {2}, as {3}")
    @CsvSource({
        "++++, 50,  false, all are well",
        "++--, 50,  false, just as many as asked for",
        "+---, 50,  true,  fewer",
        "----, 50,  true,  none is left",
        "----, 0,   false, nobody wants panic",
        "+++-, 100, true,  all must be well",
        "+-d,  50,  false, one that drains does not count",
        "--dd, 50,  true,  one that drains does not count",
        "dd,   50,  false, whom would one panic for",
        "+-0,  50,  false, one without weight does not count",
    })
    void fewerUsableEndpointsThanTheThresholdArePanic(String states, int percent, boolean panic, String reason) {
        assertThat(Eligibility.panic(upstream(states, percent))).as(reason).isEqualTo(panic);
    }

    @Test
    void theLastHealthyStandbyOfFirstIsUsedAlone() {
        UpstreamPlan plan = TestUpstream.weights(1, 1, 1)
                .balance(new Upstream.Balance(Upstream.Balance.Kind.FIRST, Optional.empty()))
                .plan();
        plan.endpoints()[0].status().setUsable(false);
        plan.endpoints()[1].status().setUsable(false);
        assertThat(Eligibility.panic(plan)).isFalse();
    }

    @Test
    void aSessionStaysWhereTheEndpointIsUsableOrNothingBetterIsKnown() {
        assertThat(Eligibility.keepsSession(upstream("+-++", 50), TestUpstream.id(1)))
                .isTrue();
        assertThat(Eligibility.keepsSession(upstream("+-++", 50), TestUpstream.id(2)))
                .isFalse();
        assertThat(Eligibility.keepsSession(upstream("---+", 50), TestUpstream.id(2)))
                .as("in panic")
                .isTrue();
        assertThat(Eligibility.keepsSession(upstream("++d+", 50), TestUpstream.id(3)))
                .as("draining")
                .isTrue();
        assertThat(Eligibility.keepsSession(upstream("++++", 50), TestUpstream.id(9)))
                .as("it is gone")
                .isFalse();
    }

    private static UpstreamPlan upstream(String states, int panicPercent) {
        int[] weights = states.chars().map(state -> state == '0' ? 0 : 1).toArray();
        UpstreamPlan plan =
                TestUpstream.weights(weights).panicPercent(panicPercent).plan();
        for (int i = 0; i < states.length(); i++) {
            plan.endpoints()[i].status().setUsable(states.charAt(i) != '-');
            plan.endpoints()[i].status().setDraining(states.charAt(i) == 'd');
        }
        return plan;
    }

    /** {@code +} healthy, {@code -} down, {@code n} new, {@code x} new and down. */
    @ParameterizedTest(name = "{0}: new traffic to {1}, sessions stay at {2}")
    @CsvSource({
        "+nn, 100, 111",
        "+xx, 100, 100",
        "nnn, 111, 111",
        "-nn, 011, 011",
        "xxx, 111, 111",
        "+--x, 1110, 1110",
    })
    void newEndpointsWaitWhileAnotherIsHealthy(String states, String picked, String sessions) {
        int[] weights = states.chars().map(_ -> 1).toArray();
        UpstreamPlan plan = TestUpstream.weights(weights.clone()).probed().plan();
        for (int i = 0; i < weights.length; i++) {
            plan.endpoints()[i].status().setUsable("+n".indexOf(states.charAt(i)) >= 0);
            plan.endpoints()[i].status().setHasPassed("+-".indexOf(states.charAt(i)) >= 0);
        }
        Eligibility.weigh(plan.endpoints(), 0, Eligibility.panic(plan), "", weights);
        for (int i = 0; i < weights.length; i++) {
            assertThat(weights[i]).isEqualTo(picked.charAt(i) - '0');
            assertThat(Eligibility.keepsSession(plan, TestUpstream.id(i + 1))).isEqualTo(sessions.charAt(i) == '1');
        }
    }
}
