package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StartDelayTest {
    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "6,   2, 1, 0,  a node with a third of a processor joins at once",
        "60,  0, 1, 0,  so does one whose CPU time is unknown",
        "16,  2, 0, 4,  a starved node leaves the core nodes a head start",
        "16,  2, 1, 24, and joins at a random time",
        "600, 2, 1, 60, within a minute"
    })
    void followsTheTimeWithoutAProcessor(int elapsed, int cpu, double random, int delay, String why) {
        assertThat(StartDelay.of(Duration.ofSeconds(elapsed), Duration.ofSeconds(cpu), random))
                .as(why)
                .isEqualTo(Duration.ofSeconds(delay));
    }
}
