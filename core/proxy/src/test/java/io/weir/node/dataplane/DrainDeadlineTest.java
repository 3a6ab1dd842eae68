package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrainDeadlineTest {
    @ParameterizedTest
    @CsvSource({"0, 300, 10", "45, 300, 55", "999, 300, 300", "999, 0, 10"})
    void aDrainWaitsWhileResponsesFlow(long flowsUntil, long maxWait, long end) {
        DrainDeadline deadline = new DrainDeadline(0, Duration.ofNanos(10), Duration.ofNanos(maxWait));

        assertThat(LongStream.range(0, 999)
                        .filter(now -> deadline.hasPassed(now, Math.min(now, flowsUntil)))
                        .findFirst())
                .hasValue(end);
    }
}
