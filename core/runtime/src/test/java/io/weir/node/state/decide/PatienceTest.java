package io.weir.node.state.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PatienceTest {
    private static final long MILLI = 1_000_000;

    private final Patience patience = new Patience(Duration.ofSeconds(24));

    @ParameterizedTest
    @CsvSource({"-900, 0", "300, 0", "500, 2000", "1300, 10000", "60000, 24000"})
    void growsWithTheDelayOfAHeartbeat(long lateMillis, long extraMillis) {
        patience.late(lateMillis * MILLI, -5);
        assertThat(patience.extraNanos(-5)).isEqualTo(extraMillis * MILLI);
    }

    @Test
    void fadesWithTimeAndNotWithPunctualHeartbeats() {
        patience.late(1100 * MILLI, 0);
        patience.late(0, 10_000 * MILLI);
        assertThat(patience.extraNanos(10_000 * MILLI)).isEqualTo(4000 * MILLI);
        assertThat(patience.extraNanos(80_000 * MILLI)).isLessThan(50 * MILLI);
    }
}
