package io.weir.config.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import org.junit.jupiter.api.Test;

class SharedItemsTest {
    private static final String TEXT = """
            weir: 1
            upstreams: [{ name: a, endpoints: [127.0.0.1:1] }]
            routes:
              - { name: one, match: { path: /one }, to: a }
              - { name: two, match: { path: /two }, to: a }
            """;

    @Test
    void revisionsShareWhatIsEqualInThem() {
        GatewayConfig before = read(TEXT);
        GatewayConfig next = read(TEXT.replace("path: /two", "path: /other"));
        GatewayConfig shared = SharedItems.of(before, next);
        assertThat(shared).isEqualTo(next);
        assertThat(shared.upstreams()).isSameAs(before.upstreams());
        assertThat(shared.routes().get(0)).isSameAs(before.routes().get(0));
        assertThat(shared.routes().get(1).match().path()).isEqualTo("/other");
    }

    @Test
    void theOrderAndWhatIsGoneAreThoseOfTheNext() {
        GatewayConfig next = read(TEXT.replace("name: one", "name: three"));
        assertThat(SharedItems.of(read(TEXT), next)).isEqualTo(next);
        assertThat(SharedItems.of(read(TEXT), GatewayConfig.EMPTY)).isEqualTo(GatewayConfig.EMPTY);
    }

    private static GatewayConfig read(String text) {
        return ConfigReader.read(text, "t.yaml").orThrow();
    }
}
