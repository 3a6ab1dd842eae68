package io.weir.protocol.http.value;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WeightedListTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "0., 0",
        "0.0000, 0",
        ".0, 0",
        "0.5, 500",
        "0.05, 50",
        "0.123, 123",
        "1, 1000",
        "1., 1000",
        "1.0000, 1000",
        ".2, 200",
        "' 0.5 ', 500",
        "\"0.5\", 500",
        "0.30000000000000004, 300",
        "0.0001, 1",
        "'', 1",
        "., 1",
        "1.001, 1",
        "2, 1",
        "00, 1",
        "0x5, 1",
        "0.x, 1",
        "-1, 1"
    })
    void onlyZeroIsARefusal(String text, int thousandths) {
        assertThat(WeightedList.parse("a;q=" + text)).containsExactly(new WeightedList.Member("a", thousandths));
    }

    @Test
    void quotedStringsSeparateNothing() {
        assertThat(WeightedList.parse(" , A/B;profile=\"x,y;q=0\\\"\" ; Q = 0.5,, c"))
                .containsExactly(new WeightedList.Member("a/b", 500), new WeightedList.Member("c", 1000));
    }
}
