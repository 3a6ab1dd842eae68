package io.weir.node.dataplane.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WebSocketTunnelTest {
    @ParameterizedTest
    @CsvSource({"0, 0, 0", "10000, 5000, 7500", "60000, 30000, 55000"})
    void closesAreSpreadOverTheSecondHalfOfTheGraceTime(long graceMillis, long first, long last) {
        LongSummaryStatistics closes = new Random(1)
                .longs(10_000)
                .map(random -> WebSocketTunnel.closeAfterNanos(TimeUnit.MILLISECONDS.toNanos(graceMillis), random))
                .map(TimeUnit.NANOSECONDS::toMillis)
                .summaryStatistics();
        assertThat(closes.getMin()).isBetween(first, first + 100);
        assertThat(closes.getMax()).isBetween(last - 100, last);
    }
}
