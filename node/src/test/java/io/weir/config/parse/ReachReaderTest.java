package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.Concurrency;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Reach;
import io.weir.config.model.Upstream;
import io.weir.node.issuer.TokenEndpoint;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReachReaderTest {
    private static final String TEXT = """
            weir: 1
            upstreams:
              - { name: u, endpoints: ["127.0.0.1:1"], sticky: { key: address }, limits: { concurrency: 5 } }
            policies:
              - { name: a, rate-limit: { key: consumer, rate: 9/s, plans: [{ name: p, rate: 5/s }] } }
              - { name: b, rate-limit: { key: consumer, rate: 9/s, scope: gateway, plans: [{ name: p, rate: 5/s }] } }
              - { name: c, rate-limit: { key: address, rate: 9/s, scope: region } }
              - { name: d, rate-limit: { key: address, quota: { requests: 5, per: day } } }
              - { name: e, concurrency: { key: address, max: 5 } }
              - { name: f, authenticate: { any-of: [{ basic: {} }] } }
              - { name: g, authenticate: { any-of: [{ basic: {} }], failure-limit: { scope: gateway } } }
              - { name: h, authenticate: { any-of: [{ basic: {} }], failure-limit: { scope: region } } }
            routes:
              - { name: i, match: { path: /token }, token-endpoint: { issuer: "https://example.com" } }
            """;

    @Test
    void theDefaultAppliesWhereScopeIsLeftOutAlsoToReusedItems() {
        RevisionReader reader = new RevisionReader(0);
        GatewayConfig live = GatewayConfig.EMPTY;
        for (boolean regional : List.of(false, true, false)) {
            live = reader.read(TEXT + (regional ? "defaults: { scope: region }" : "defaults: {}"), "t.yaml", live)
                    .orThrow();
            assertThat(live.policies().subList(0, 4).stream()
                            .flatMap(policy -> ((Policy.RateLimit) policy).withPlanLimits()))
                    .extracting(limit -> limit.allowance().scope().isRegional())
                    .containsExactly(regional, regional, false, false, true, false);
            assertThat(live.policies().subList(5, 9))
                    .map(policy -> policy instanceof TokenEndpoint endpoint
                            ? endpoint.failureLimit()
                            : ((Policy.Authenticate) policy).guessing())
                    .map(limit -> limit.orElseThrow().scope().isRegional())
                    .containsExactly(regional, false, true, regional);
            Upstream upstream = live.upstreams().get(0);
            assertThat(List.of(
                            ((Concurrency.PerKey) live.policies().get(4))
                                    .limit()
                                    .scope(),
                            upstream.limits().concurrency().orElseThrow().scope(),
                            ((Upstream.Sticky.Learned) upstream.sticky().orElseThrow()).scope()))
                    .extracting(Reach::isRegional)
                    .containsOnly(regional);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "per: day } | per: day, scope: region } | not available for a quota",
                "per: day } | per: day }, scope: region | applies only to a rate",
                "concurrency: { key: address, max: 5 | budget: { key: address, amount: 5, per: day, scope: region | not available for a budget",
                "sticky: { key: address | sticky: { cookie: c, scope: region | not available for a cookie",
                "concurrency: 5 | scope: region | has no effect without concurrency",
                "scope: gateway | scope: region-by-default | region-by-default"
            })
    void rejectsAScopeThatCannotApply(String written, String replacement, String message) {
        assertThatThrownBy(() -> ConfigReader.read(TEXT.replace(written, replacement), "t.yaml")
                        .orThrow())
                .hasMessageContaining(message);
    }
}
