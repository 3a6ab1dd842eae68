package io.weir.node.limits.decide;

import static io.weir.node.limits.decide.Fixture.ms;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class OwnerSearchTest {
    private final OwnerSearch search = new OwnerSearch();

    @Test
    void retriesBackOff() {
        assertThat(LongStream.range(0, 50).map(i -> 100 * i).filter(at -> search.attempt(7, true, ms(at))))
                .containsExactly(0L, 400L, 1200L, 2800L, 4400L);
    }

    @Test
    void fewPartitionsAreSoughtAtATimeAndRequestsComeFirst() {
        assertThat(attempts(0, 100, false, 0)).isEqualTo(12);
        assertThat(attempts(100, 200, true, 0)).isEqualTo(12);
        search.found(0, ms(1));
        assertThat(attempts(200, 300, true, 1)).isEqualTo(1);
    }

    @Test
    void partitionsThatCannotBePlacedHoldUpOthersForASecond() {
        attempts(0, 100, true, 0);
        assertThat(attempts(100, 200, true, 999)).isZero();
        assertThat(attempts(100, 200, true, 1000)).isEqualTo(24);
    }

    private long attempts(int from, int to, boolean awaited, long millis) {
        return IntStream.range(from, to)
                .filter(partition -> search.attempt(partition, awaited, ms(millis)))
                .count();
    }
}
