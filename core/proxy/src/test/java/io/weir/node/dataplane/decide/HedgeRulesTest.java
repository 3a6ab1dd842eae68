package io.weir.node.dataplane.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Route.Action.Hedge;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class HedgeRulesTest {
    private static final long MILLI = 1_000_000;

    private final HedgeRules rules = new HedgeRules(new Hedge(Duration.ZERO, 95, 0.05, false));

    @Test
    void learnsThePercentileAndFollowsAChange() {
        for (int i = 0; i < 19; i++) {
            rules.onResponse(MILLI);
        }
        assertThat(rules.delayNanos()).isEqualTo(HedgeRules.UNKNOWN);
        rules.onResponse(MILLI);
        assertThat(rules.delayNanos()).isEqualTo(MILLI);
        for (long scale : new long[] {10, 1}) {
            for (int i = 0; i < 3000; i++) {
                rules.onResponse((i * 37 % 100 + 1) * scale * MILLI);
            }
            assertThat(rules.delayNanos()).isBetween(94 * scale * MILLI, 105 * scale * MILLI);
        }
    }

    @Test
    void aSlowUpstreamGetsOnlyTheBudgetAndWhatWasSaved() {
        for (int i = 0; i < 10_000; i++) {
            rules.onRequest();
        }
        int hedges = 0;
        for (int i = 0; i < 1000; i++) {
            rules.onRequest();
            if (rules.hasBudget()) {
                rules.onHedge();
                hedges++;
            }
        }
        assertThat(hedges).isBetween(59, 60);
    }
}
