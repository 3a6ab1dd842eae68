package io.weir.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigReader;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkCountsTest {
    private static GatewayConfig quota(String name, String per) {
        String text =
                "weir: 1\npolicies: [{ name: %s, rate-limit: { key: address, quota: { requests: 1, per: %s } } }]";
        return ConfigReader.read(text.formatted(name, per), "weir.yaml").orThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "2027-05-01T23:59:59Z, old, day,   true",
        "2027-05-02T00:00:00Z, old, day,   false",
        "2027-05-02T00:00:00Z, new, day,   true",
        "2027-05-02T00:00:00Z, old, month, true"
    })
    void onlyFormerCountsFinishTheirPeriodByAddress(Instant update, String name, String per, boolean byNetwork) {
        NetworkCounts counts = new NetworkCounts(InstantSource.fixed(Instant.parse("2027-05-02T12:00:00Z")));
        counts.know(NetworkCounts.Former.parse(NetworkCounts.Former.of(quota("old", "day"), update.toEpochMilli())
                .text()));

        assertThat(counts.of((Policy.RateLimit) quota(name, per).policies().getFirst())
                        .getAsBoolean())
                .isEqualTo(byNetwork);
    }
}
