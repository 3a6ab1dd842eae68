package io.weir.node.cluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SilenceTest {
    private final Silence silence = new Silence(Duration.ofMillis(500), 0);

    @Test
    void aNodeThatIsOnTimeExcusesNothing() {
        for (long millis = 600; millis < 6_000; millis += 600) {
            assertThat(isExcused(millis)).isFalse();
        }
    }

    @Test
    void aNodeThatWasHeldUpGivesTheOtherItsFullTimeAfterwards() {
        assertThat(isExcused(20_000)).isTrue();
        for (long millis = 20_500; millis < 23_000; millis += 500) {
            assertThat(isExcused(millis)).isTrue();
        }
        assertThat(isExcused(23_000)).isFalse();
    }

    @Test
    void aPauseDoesNotClearAnAccusation() {
        for (long millis = 500; millis <= 4_000; millis += 500) {
            isExcused(millis);
        }
        assertThat(isExcused(30_000)).isFalse();
    }

    @Test
    void aHeartbeatEndsTheExcuse() {
        assertThat(isExcused(20_000)).isTrue();
        silence.heard(20_100_000_000L);
        assertThat(isExcused(20_500)).isFalse();
    }

    private boolean isExcused(long millis) {
        return silence.isExcused(Duration.ofMillis(3_500), millis * 1_000_000);
    }
}
