package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MajorityClockTest {
    @Test
    void aMinorityOfClocksDecidesNothing() {
        assertThat(MajorityClock.passed(List.of(9_999L, 10L, 11L), 3)).contains(11L);
        assertThat(MajorityClock.passed(List.of(0L, 10L, 11L), 3)).contains(10L);
        assertThat(MajorityClock.passed(List.of(9_999L, 10L), 3)).contains(10L);
        assertThat(MajorityClock.passed(List.of(9_999L, 10L), 2)).contains(10L);
        assertThat(MajorityClock.passed(List.of(9_999L), 3)).isEmpty();
        assertThat(MajorityClock.passed(List.of(10L), 1)).contains(10L);
    }
}
