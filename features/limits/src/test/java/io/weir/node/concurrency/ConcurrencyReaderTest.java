package io.weir.node.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Concurrency;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Importance;
import io.weir.config.parse.ConfigReader;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConcurrencyReaderTest {
    private static final String VALID = """
            weir: 1
            listeners: [{ name: web, address: "127.0.0.1:8080" }]
            defaults: { plans: [{ name: gold, importance: critical }] }
            upstreams: [{ name: u, endpoints: ["10.0.0.1:80"], limits: { concurrency: adaptive } }]
            policies:
              - { name: each, concurrency: { key: address, max: 2 } }
              - { name: plans, concurrency: { key: consumer, max: 3, queue: 4, plans: [{ name: gold, max: 9, wait: 1s }] } }
            routes: [{ name: r, policies: [each], to: u, importance: low }]
            """;

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
            concurrency: adaptive | concurrency: 0           | upstreams[0].limits.concurrency | adaptive, or a whole number from 1
            concurrency: adaptive | queue: 5                 | upstreams[0].limits.queue       | no effect without concurrency
            concurrency: adaptive | concurrency: 1, wait: 0  | upstreams[0].limits.wait        | 100ms
            name: web,            | name: web, tcp: { to: u }, | listeners[0].tcp              | limits.concurrency, which requires HTTP
            max: 2                | max: adaptive            | policies[0].concurrency.max     | a whole number from 1
            key: address          | key: consumer            | routes[0].policies              | consumer
            key: address          | key: "path:id"           | routes[0]                       | the path has no {id}
            importance: low       | hedge: { after: p95 }    | routes[0]                       | hedge would exceed limits.concurrency
            importance: low       | importance: high         | routes[0].importance            | critical, normal or low
            to: u,                | respond: {},             | routes[0].importance            | no effect without an upstream
            """)
    void eachMistakeIsFoundWhereItIs(String valid, String wrong, String where, String message) {
        assertThat(ConfigReader.read(VALID.replace(valid, wrong), "t.yaml").mistakes())
                .anySatisfy(mistake -> assertThat(mistake.toString()).contains(where, message));
    }

    @Test
    void aPlanInheritsTheQueueOfItsPolicy() {
        GatewayConfig config = ConfigReader.read(VALID, "t.yaml").orThrow();

        assertThat(((Concurrency.PerKey) config.policies().get(1)).plans())
                .isEqualTo(Map.of("gold", new Concurrency(9, 4, Duration.ofSeconds(1))));
        assertThat(config.defaults().importance()).isEqualTo(Map.of("gold", Importance.CRITICAL));
    }
}
