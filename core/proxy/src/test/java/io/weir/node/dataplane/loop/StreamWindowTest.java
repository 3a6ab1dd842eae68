package io.weir.node.dataplane.loop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamWindowTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a fast distant sender gets all at once, 64, 0, 40, 8192",
        "a slow distant sender needs no more, 64, 320, 40, 64",
        "a sender that waited for the window gets twice as much, 64, 40, 40, 128",
        "the window follows the rate, 64, 4, 40, 1280",
        "a near sender grows in steps, 64, 0, 0, 256",
        "a near sender stops earlier, 4096, 0, 0, 4096",
        "a late acknowledgement does not lift the limit, 64, 0, 60000, 8192"
    })
    void coversTheBandwidthDelayProduct(
            String name, int kib, long halfWindowMillis, long roundTripMillis, int expectedKib) {
        assertThat(StreamWindow.wanted(
                        kib * 1024, kib * 512L, halfWindowMillis * 1_000_000, roundTripMillis * 1_000_000))
                .isEqualTo(expectedKib * 1024);
    }
}
