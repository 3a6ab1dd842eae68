package io.weir.node.state.decide;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyCapacityTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "600 | true  | true  |",
                "799 | true  | true  | low on memory: keys use 99 % of their part of the heap",
                "800 | false | true  | low on memory: keys fill their part of the heap, so new keys are refused",
                "900 | false | false | low on memory: keys fill their part of the heap, so new keys are refused"
            })
    void itWarnsBeforeItIsFull(long bytes, boolean room, boolean reserve, String warning) {
        KeyCapacity capacity = new KeyCapacity(800);
        capacity.add(bytes);

        assertThat(capacity.hasRoom()).isEqualTo(room);
        assertThat(capacity.hasReserve()).isEqualTo(reserve);
        assertThat(capacity.warning("keys").orElse(null)).isEqualTo(warning);
    }
}
