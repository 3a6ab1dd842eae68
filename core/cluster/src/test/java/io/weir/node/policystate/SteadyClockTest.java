package io.weir.node.policystate;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SteadyClockTest {
    private static final long START = 1_800_000_000_000L;

    private long elapsed;
    private long step;
    private final SteadyClock clock =
            new SteadyClock(() -> Instant.ofEpochMilli(START + elapsed + step), () -> elapsed * 1_000_000);

    @ParameterizedTest
    @ValueSource(longs = {5_000, -5_000, 1L << 36, -(1L << 36)})
    void acceptsAStepOnlyAfterItHasLastedForADay(long millis) {
        long day = SteadyClock.ACCEPTED_AFTER.toMillis();
        step = millis;
        clock.read();
        step = 0;
        clock.read();
        elapsed = day;

        step = millis;
        assertThat(clock.read().earliest()).isEqualTo(START + day + Math.min(0, step));
        assertThat(clock.read().latest()).isEqualTo(START + day + Math.max(0, step));
        elapsed = 2 * day - 1;
        assertThat(clock.read().steady()).isEqualTo(START + elapsed);
        elapsed = 2 * day;
        assertThat(clock.read().steady()).isEqualTo(clock.read().steady()).isEqualTo(START + elapsed + step);
    }
}
