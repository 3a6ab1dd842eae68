package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TextDeltaTest {
    @ParameterizedTest
    @CsvSource({"2000000000, 0", "0, 2000000000", "6, 5", "-1, 1", "1, -1"})
    void rejectsADifferenceThatKeepsMoreThanItsBaseHas(int start, int end) {
        byte[] delta = ByteBuffer.allocate(8).putInt(start).putInt(end).array();
        assertThatThrownBy(() -> TextDelta.apply(new byte[10], delta)).isInstanceOf(IllegalArgumentException.class);
    }
}
