package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StartClockTest {
    @ParameterizedTest
    @CsvSource({"6, 2, false", "7, 2, true", "60, 0, false"})
    void aNodeIsStarvedWithLessThanAThirdOfAProcessor(int elapsed, int cpu, boolean starved) {
        assertThat(StartClock.isStarved(Duration.ofSeconds(elapsed), Duration.ofSeconds(cpu)))
                .isEqualTo(starved);
    }
}
