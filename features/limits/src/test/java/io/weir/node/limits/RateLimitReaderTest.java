package io.weir.node.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigReader;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RateLimitReaderTest {
    private static Policy.RateLimit read(String fields) {
        return (Policy.RateLimit)
                ConfigReader.read("weir: 1\npolicies: [{ name: p, rate-limit: { " + fields + " } }]", "t.yaml")
                        .orThrow()
                        .policies()
                        .getFirst();
    }

    @ParameterizedTest
    @CsvSource({
        "month, Europe/Zurich, 2028-02-28T23:00:00Z, 2028-02-29T23:00:00Z",
        "month, UTC, 2027-01-31T23:59:59.999Z, 2027-02-01T00:00:00Z",
        "day, Europe/Zurich, 2027-03-27T23:00:00Z, 2027-03-28T22:00:00Z",
        "hour, Europe/Zurich, 2027-10-31T01:30:00Z, 2027-10-31T02:00:00Z",
        "hour, Asia/Kolkata, 2027-01-01T00:00:00Z, 2027-01-01T00:30:00Z",
        "minute, UTC, 2027-01-01T00:00:30Z, 2027-01-01T00:01:00Z",
        "week, UTC, 2027-01-04T00:00:00Z, 2027-01-11T00:00:00Z",
        "year, America/New_York, 2027-01-01T04:00:00Z, 2027-01-01T05:00:00Z"
    })
    void periodsFollowTheCalendarOfTheZone(String per, String zone, Instant now, Instant end) {
        Policy.RateLimit limit = read("key: route, quota: { requests: 1, per: " + per + ", zone: " + zone + " }");
        assertThat(limit.allowance().quota().orElseThrow().periodEnd(now)).isEqualTo(end);
    }

    @Test
    void plansInheritWhatTheyLeaveOut() {
        Policy.RateLimit limit = read("key: consumer, rate: 9/m, quota: { requests: 5, per: day }, "
                + "plans: [{ name: a, rate: 70/h }, { name: b, quota: { requests: 6, per: day } }]");
        assertThat(limit.ofPlan("a").burst()).isEqualTo(70);
        assertThat(limit.ofPlan("a").allowance().quota())
                .isEqualTo(limit.allowance().quota());
        assertThat(limit.ofPlan("b").burst()).isEqualTo(9);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "key: [], rate: 1/s | is missing", "key: [route, route], rate: 1/s | a part twice",
                        "key: route | is missing",
                "key: route, rate: 5/s, cost: 6 | less than the cost",
                        "key: route, rate: 5/s, cost: 0 | response-header",
                        "key: route, rate: 5/s, mode: dry | enforce or shadow",
                "key: route, quota: { requests: 1, per: day, zone: Zurich } | a time zone",
                        "key: route, burst: 5, quota: { requests: 1, per: day } | a rate such as"
            })
    void rejectsMistakes(String fields, String message) {
        assertThatThrownBy(() -> read(fields)).hasMessageContaining(message);
    }
}
