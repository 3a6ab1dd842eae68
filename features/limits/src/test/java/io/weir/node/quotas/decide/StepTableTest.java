package io.weir.node.quotas.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Seeds;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class StepTableTest {
    private final SplittableRandom random = new SplittableRandom(Seeds.ofCommit());
    private final Map<Long, Integer> expected = new HashMap<>();

    @Test
    void keepsTheLastNumberOfEachIdWhileItGrows() {
        StepTable table = filled(1 << 16, 20_000);
        expected.replaceAll((_, number) -> number % 3);
        expected.forEach(table::put);

        assertThat(expected)
                .allSatisfy((id, number) -> assertThat(table.get(id)).isEqualTo(number));
        assertThat(random.longs(1_000).map(table::get)).containsOnly(0L);
    }

    @Test
    void anIdThatDoesNotFitIsUnknownAndNeverZero() {
        StepTable table = filled(1 << 10, 1_100);

        assertThat(expected)
                .allSatisfy((id, number) -> assertThat(table.get(id)).isIn(number, StepTable.UNKNOWN));
        assertThat(expected.keySet().stream().filter(id -> table.get(id) > 0).count())
                .isBetween(900L, 1_024L);
    }

    @Test
    void aNumberThatDoesNotFitIsUnknown() {
        StepTable table = new StepTable(1 << 10);
        table.put(0, 1L << 32);

        assertThat(table.get(0)).isEqualTo(StepTable.UNKNOWN);
    }

    private StepTable filled(int maxSlots, int ids) {
        StepTable table = new StepTable(maxSlots);
        random.longs(ids).forEach(id -> expected.put(id, 1 + random.nextInt(200)));
        expected.forEach(table::put);
        return table;
    }
}
