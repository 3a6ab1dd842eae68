package io.weir.node.dataplane.decide;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeepAliveTest {
    private static final long MILLI = 1_000_000;

    @ParameterizedTest
    @CsvSource({
        "'', -1, 0, 500",
        "max=5, -1, 0, 500",
        "timeout=2, -1, 0, 1000",
        "'max=9, Timeout=75', -1, 0, 74000",
        "'', 200, 0, 100",
        "'', 5000, 0, 2500",
        "timeout=75, 2000, 0, 1000",
        "'', 2, 1000, 1",
        "'', 2, 3000, 500"
    })
    void limitsTheIdleTimeForRequestsThatCannotBeRepeated(String header, long closedAfter, long now, long limit) {
        KeepAlive keepAlive = new KeepAlive();
        keepAlive.announce(header);
        if (closedAfter >= 0) {
            keepAlive.closedAfter(closedAfter * MILLI, 0);
        }
        assertThat(keepAlive.isSafe(limit * MILLI - 1, now * MILLI)).isTrue();
        assertThat(keepAlive.isSafe(limit * MILLI, now * MILLI)).isFalse();
    }
}
