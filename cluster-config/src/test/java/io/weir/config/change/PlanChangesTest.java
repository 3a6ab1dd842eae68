package io.weir.config.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.OwnKinds;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(OwnKinds.class)
class PlanChangesTest {
    private static GatewayConfig with(String plan) {
        return ConfigReader.read("""
                weir: 1
                consumers: [{ name: acme, plan: %s }]
                policies:
                  - { name: monthly, rate-limit: { key: consumer, quota: { requests: 5, per: month }, plans: [{ name: gold, quota: { requests: 9, per: month } }] } }
                  - { name: fast, rate-limit: { key: consumer, rate: 5/s, plans: [{ name: gold, rate: 9/s }, { name: silver, rate: 7/s }] } }
                """.formatted(plan), "weir.yaml").orThrow();
    }

    @ParameterizedTest
    @CsvSource({"free, gold, 1", "gold, free, 1", "free, silver, 0", "gold, gold, 0"})
    void warnsIfTheQuotaIsCountedElsewhere(String before, String after, int warnings) {
        assertThat(PlanChanges.warnings(with(before), with(after)))
                .hasSize(warnings)
                .allMatch(text -> text.contains("acme has used of the quota monthly"));
    }
}
