package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.OwnKinds;
import io.weir.config.model.GatewayConfig;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(OwnKinds.class)
class UnknownNamesTest {
    private static GatewayConfig config(String consumer, String when) {
        return Configuration.of("""
                weir: 1
                consumers: [{ name: acme, plan: basic }, { name: beta, %s }]
                policies:
                  - { name: tier, rate-limit: { key: consumer, rate: 1/s, plans: [{ name: gold, rate: 9/s }] } }
                  - { name: staff, authorize: { group: admins } }
                  - { name: keys, authenticate: { any-of: [{ api-key: { header: K } }] } }
                routes: [{ name: r, policies: [keys, tier, staff], respond: { status: 200 } }]
                alerts: [{ name: watch, when: "%s > 1", to: [] }]
                """.formatted(consumer, when)).document();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "plan: glod | no policy names the plan \"glod\"; did you mean gold?",
                "plan: platinum | no policy names the plan \"platinum\"",
                "plan: gold | ''",
                "plan: basic | ''",
                "groups: [admin] | no policy names the group \"admin\"; did you mean admins?",
                "groups: [billing] | ''"
            })
    void aChangeReportsNewNamesThatNoPolicyHas(String consumer, String expected) {
        assertThat(String.join(
                        "", UnknownNames.introduced(config("groups: []", "errors(*)"), config(consumer, "errors(*)"))))
                .isEqualTo(expected);
    }

    @Test
    void eachUnknownPlanOfStoredConsumersIsNamed() {
        assertThat(UnknownNames.ofPlans(config("plan: gold", "errors(*)"), Set.of("gold", "platinum")))
                .containsExactly("no policy names the plan \"platinum\"");
        assertThat(UnknownNames.ofPlans(GatewayConfig.EMPTY, Set.of("platinum")))
                .isEmpty();
    }

    @Test
    void misspelledNamesLoadWithAWarning() {
        assertThat(Warnings.of(config("plan: glod", "errors(consumer:acne)")))
                .containsExactly(
                        "consumer \"beta\": no policy names the plan \"glod\"; did you mean gold?",
                        "alert \"watch\": there is no consumer \"acne\"; did you mean acme?");
    }

    @Test
    void anAlertCanNameOnePlanOfALimit() {
        assertThat(config("plan: gold", "limited(tier/gold)")
                        .alerts()
                        .getFirst()
                        .when()
                        .subject())
                .isEqualTo("tier/gold");
        assertThatThrownBy(() -> config("plan: gold", "limited(tier/glod)"))
                .hasMessageContaining("did you mean tier/gold");
    }
}
