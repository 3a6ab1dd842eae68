package io.weir.node.dataplane.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.protocol.http.Problem;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BusyRejectionsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Problem BUSY = Problem.of(503, "overloaded", "Too many bodies are waiting");

    private final BusyRejections rejections = new BusyRejections();

    private long delayed(Problem problem, int count, long second) {
        return IntStream.range(0, count)
                .filter(_ -> rejections.delays(problem, second * SECOND))
                .count();
    }

    @Test
    void delaysRejectionsWhileTheyAreFrequent() {
        assertThat(delayed(BUSY, 50, -9)).isZero();
        assertThat(delayed(BUSY, 100, -8)).isEqualTo(100 - BusyRejections.MAX_AT_ONCE);
        assertThat(delayed(BUSY, 10, -7)).isEqualTo(10);
        assertThat(delayed(BUSY, 10, -6)).isZero();

        assertThat(delayed(BUSY, 100, 0)).isPositive();
        assertThat(delayed(BUSY, 10, 60)).isZero();
    }

    @Test
    void delaysNoOtherDenial() {
        assertThat(delayed(Problem.of(503, "maintenance", "Down for maintenance"), 1000, 0))
                .isZero();
        assertThat(delayed(Problem.of(429, "rate-limited", "Too many requests"), 1000, 0))
                .isZero();
    }
}
