package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AdmissionsTest {
    @Test
    void aBurstAndThenTheRateIsWithinTheLimit() {
        // 10 at once, then one every 100 ms: burst 10 (and 1 s of refill), 10 a second.
        Admissions admissions = of(IntStream.range(0, 30).map(i -> i < 10 ? 0 : (i - 9) * 100));
        assertThat(admissions.worstExcess(10, 10)).isLessThanOrEqualTo(0);
    }

    @Test
    void oneMoreThanTheBurstIsSeen() {
        Admissions admissions = of(IntStream.range(0, 11).map(_ -> 0));
        assertThat(admissions.worstExcess(10, 10)).isGreaterThan(0.9);
    }

    @Test
    void anExcessInTheMiddleIsSeen() {
        Admissions admissions = of(IntStream.range(0, 100).map(i -> i < 50 ? i * 100 : 5000 + (i - 50) * 50));
        assertThat(admissions.worstExcess(10, 10)).isGreaterThan(10);
    }

    private static Admissions of(IntStream atMillis) {
        List<Answer> responses = atMillis.mapToObj(at -> new Answer(millis(at), millis(at) + 1000, 200, Map.of(), ""))
                .toList();
        return new Admissions(responses);
    }

    private static long millis(long millis) {
        return millis * 1_000_000;
    }
}
