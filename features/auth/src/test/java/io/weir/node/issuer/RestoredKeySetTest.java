package io.weir.node.issuer;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.change.RestoredAccess;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.Configuration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class RestoredKeySetTest {
    private static GatewayConfig model(String text) {
        return Configuration.of(text).document();
    }

    private static String restored(String earlier, String live, String next) {
        RestoredAccess access = new RestoredAccess(
                model(live),
                model(next),
                new RestoredAccess.Revoked(_ -> false, hash -> hash.startsWith("0f"), _ -> false),
                Instant.parse("2027-01-01T00:00:00Z"));
        if (access.mayBeIn(earlier)) {
            access.compareWith(model(earlier));
        }
        return String.join("; ", access.actions());
    }

    @Test
    void reportsAnEarlierKeySet() {
        String endpoint =
                "weir: 1\nroutes: [{ name: t, match: { path: /t }, token-endpoint: { issuer: 'https://example.com'%s } }]";
        String leaked = endpoint.formatted("");
        String replaced = endpoint.formatted(", key-set: b");

        assertThat(restored(leaked, leaked, replaced)).isEmpty();
        assertThat(restored(leaked, replaced, leaked))
                .isEqualTo("accept the signing keys of the key set default again");
    }
}
