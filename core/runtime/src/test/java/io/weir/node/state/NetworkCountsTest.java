package io.weir.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkCountsTest {
    @ParameterizedTest
    @CsvSource({
        "1970-01-01T00:00:00Z, true,  true",
        "2027-05-01T23:59:59Z, true,  false",
        "2027-05-02T00:00:00Z, false, false",
        "2027-05-02T09:00:00Z, false, false"
    })
    void thePeriodOfTheUpdateKeepsItsAddresses(Instant since, boolean daily, boolean balance) {
        NetworkCounts counts = new NetworkCounts(InstantSource.fixed(Instant.parse("2027-05-02T12:00:00Z")));
        counts.since(since.toEpochMilli());

        assertThat(counts.of(time -> time.truncatedTo(ChronoUnit.DAYS).plus(1, ChronoUnit.DAYS))
                        .getAsBoolean())
                .isEqualTo(daily);
        assertThat(counts.of(time -> Instant.MAX).getAsBoolean()).isEqualTo(balance);
    }
}
