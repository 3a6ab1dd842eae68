package io.weir.node.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParallelismTest {
    @ParameterizedTest
    @CsvSource({
        "1, 96, 1, 32768",
        "2, 256, 2, 32768",
        "8, 512, 8, 32768",
        "32, 512, 32, 8192",
        "96, 256, 32, 4096",
        "192, 512, 64, 4096",
        "192, 2048, 192, 8192",
        "192, 16384, 192, 32768"
    })
    void theHeapLimitsTheCoresAndTheirQueues(int processors, long heapMib, int cores, int completions) {
        assertThat(Parallelism.of(processors, heapMib << 20))
                .extracting(Parallelism::cores, Parallelism::completions)
                .containsExactly(cores, completions);
    }

    @ParameterizedTest
    @CsvSource({"2, 256, 256", "8, 512, 256", "32, 512, 64", "192, 512, 32", "192, 16384, 256"})
    void theLimitsOfManyLoopsShrink(int processors, long heapMib, int limit) {
        assertThat(Parallelism.of(processors, heapMib << 20).limitPerLoop(256)).isEqualTo(limit);
    }

    @Test
    void theQueuesOfAnyMachineAreLargeEnoughAndLeaveTheHeapToRequests() {
        for (long heap = 32L << 20; heap <= 64L << 30; heap += heap / 7) {
            for (int processors = 1; processors <= 1024; processors++) {
                Parallelism sizes = Parallelism.of(processors, heap);
                assertThat(sizes.completions()).isGreaterThanOrEqualTo(4096);
                assertThat(72L * sizes.cores() * sizes.completions()).isLessThanOrEqualTo(heap / 16);
            }
        }
    }
}
