package io.weir.node.cluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RepairScheduleTest {
    /** The seconds of the repairs, with one comparison each second. */
    private static List<Integer> repairs(IntPredicate differs) {
        RepairSchedule schedule = new RepairSchedule();
        return IntStream.range(0, 120)
                .filter(second -> schedule.isDue(differs.test(second), second * 1_000_000_000L))
                .boxed()
                .toList();
    }

    @Test
    void changesThatAreUnderWayCauseNoRepair() {
        assertThat(repairs(second -> second % 3 != 0)).isEmpty();
    }

    @Test
    void repairsOfALastingDifferenceBackOff() {
        assertThat(repairs(_ -> true)).containsExactly(2, 5, 11, 23, 47, 77, 107);
    }

    @Test
    void theNextDifferenceIsRepairedSoonAgain() {
        assertThat(repairs(second -> second < 50 || second >= 60 && second < 63))
                .containsExactly(2, 5, 11, 23, 47, 62);
    }
}
