package io.weir.node.cluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AskPaceTest {
    private static final long MS = 1_000_000;
    private static final long START = Long.MAX_VALUE - 500 * MS;

    private final AskPace pace = new AskPace(START);

    @ParameterizedTest
    @CsvSource({"3, 3", "30, 3", "100, 10", "200, 20", "1000, 20"})
    void aBusyNodeSendsOneRoundForEachInterval(int members, int intervalMillis) {
        pace.setMembers(members, START);
        long now = START;
        for (int round = 0; round < 1000; round++) {
            long wait = pace.waitNanos(now);
            assertThat(wait).as("round " + round).isEqualTo(round < 32 ? 0 : intervalMillis * MS);
            now += wait;
            pace.onRound(now);
        }
    }

    @Test
    void roundsThatAreRareEnoughNeverWait() {
        for (int round = 0; round < 1000; round++) {
            long now = START + round * MS * 3;
            assertThat(pace.waitNanos(now)).isZero();
            pace.onRound(now);
        }
    }

    @Test
    void noRoundWaitsLongerThanAnIntervalWhenMembersLeave() {
        pace.setMembers(200, START);
        for (int round = 0; round < 32; round++) {
            pace.onRound(START);
        }

        pace.setMembers(3, START);
        assertThat(pace.waitNanos(START)).isEqualTo(3 * MS);
        assertThat(pace.waitNanos(START + 3 * MS)).isZero();
    }
}
