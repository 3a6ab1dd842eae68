package io.weir.config.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.OwnKinds;
import io.weir.config.change.ConfigDiff.ResourceChange;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OwnKinds.class)
class ConfigDiffTest {
    private static final String BASE = """
            weir: 1
            upstreams: [ { name: a, endpoints: [localhost:1] } ]
            routes:
              - { name: one, match: { path: /one }, to: a }
              - { name: two, match: { path: /two }, to: a }
            """;

    @Test
    void resourcesAreAddedChangedAndRemovedByName() {
        String next = """
                weir: 1
                upstreams: [ { name: a, endpoints: [localhost:1] } ]
                policies: [ { name: p, rate-limit: { key: address, rate: 1/s } } ]
                routes:
                  - { name: three, match: { path: /three }, to: a }
                  - { name: two, match: { path: /two }, policies: [p], to: a }
                """;

        assertThat(ConfigDiff.between(read(BASE), read(next)))
                .extracting(ResourceChange::toString)
                .containsExactly("policy p: added", "route three: added", "route two: changed", "route one: removed");
    }

    @Test
    void equalDocumentsDoNotDiffer() {
        assertThat(ConfigDiff.between(read(BASE), read(BASE))).isEmpty();
        assertThat(ConfigDiff.between(GatewayConfig.EMPTY, read(BASE))).hasSize(3);
    }

    @Test
    void anotherDefaultIsAChange() {
        assertThat(ConfigDiff.between(read(BASE), read(BASE + "defaults: { authorize: deny }\n")))
                .extracting(ResourceChange::toString)
                .containsExactly("defaults authorize: changed");
        assertThat(ConfigDiff.between(read(BASE), read(BASE + "defaults: { currency: USD, scope: region }\n")))
                .extracting(ResourceChange::toString)
                .containsExactly("defaults currency: changed", "defaults scope: changed");
    }

    private static GatewayConfig read(String text) {
        return ConfigReader.read(text, "test.yaml").orThrow();
    }
}
