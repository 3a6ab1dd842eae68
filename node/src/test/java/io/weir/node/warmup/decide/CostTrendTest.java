package io.weir.node.warmup.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.warmup.decide.CostTrend.Round;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CostTrendTest {
    private static final int WINDOW = CostTrend.WINDOW_REQUESTS;

    @ParameterizedTest
    @CsvSource({
        "100, 100, 0, true",
        "100, 96, 0, true",
        "100, 120, 0, true",
        "100, 94, 0, false",
        "100, 100, 25, true",
        "100, 100, 26, false"
    })
    void settlesWhenTheCostIsFlatAndTheCompilerIsDone(long before, long last, long compiling, boolean settled) {
        List<Round> rounds =
                List.of(round(WINDOW, 900, 900), round(WINDOW, before, 500), round(WINDOW, last, compiling));

        assertThat(CostTrend.hasSettled(rounds)).isEqualTo(settled);
    }

    /** Real traffic cuts rounds short, even to no request. */
    @Test
    void theSizeOfRoundsDoesNotMatter() {
        Random random = new Random(1);
        for (int run = 0; run < 50; run++) {
            List<Round> flat = new ArrayList<>();
            List<Round> falling = new ArrayList<>();
            int maxSize = 100 + random.nextInt(4_000);
            for (long sent = 0; sent < 4 * WINDOW; ) {
                int size = random.nextInt(4) == 0 ? 0 : random.nextInt(maxSize);
                sent += size;
                flat.add(round(size, 100, 0));
                falling.add(round(size, 1_000 - 200 * sent / WINDOW, 0));
                if (sent < 2 * WINDOW) {
                    assertThat(CostTrend.hasSettled(flat)).isFalse();
                }
            }
            assertThat(CostTrend.hasSettled(flat)).isTrue();
            assertThat(CostTrend.hasSettled(falling)).isFalse();
        }
    }

    private static Round round(long requests, long cpuOfEach, long compilingOfEach) {
        return new Round(requests, requests * cpuOfEach, requests * compilingOfEach);
    }
}
