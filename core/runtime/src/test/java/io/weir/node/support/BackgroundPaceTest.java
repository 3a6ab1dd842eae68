package io.weir.node.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackgroundPaceTest {
    private static final long MILLI = 1_000_000;

    @ParameterizedTest
    @CsvSource({"-1000, 1000", "3000, 4800", "100000, 20000"})
    void aSecondOfWorkTakesLongerWhileALoopIsBehind(long behindUntilMillis, long expectedMillis) {
        AtomicLong now = new AtomicLong();
        BackgroundPace pace =
                new BackgroundPace(now::get, () -> Math.min(now.get(), behindUntilMillis * MILLI), now::addAndGet);
        for (int i = 0; i < 1000; i++) {
            now.addAndGet(MILLI);
            pace.step();
        }
        assertThat(now).hasValue(expectedMillis * MILLI);
    }
}
