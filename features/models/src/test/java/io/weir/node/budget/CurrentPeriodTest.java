package io.weir.node.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CurrentPeriodTest {
    @Test
    void usesTheCalendarOnlyForAnotherPeriodOrAfterTheClockWasSetBack() {
        List<Long> calculated = new ArrayList<>();
        CurrentPeriod minute = new CurrentPeriod(now -> {
            calculated.add(now.getEpochSecond());
            return Instant.ofEpochSecond(now.getEpochSecond() / 60 * 60 + 60);
        });

        assertThat(LongStream.of(10, 10, 59, 60, 61, 59)
                        .map(now -> minute.end(Instant.ofEpochSecond(now)).getEpochSecond()))
                .containsExactly(60L, 60L, 60L, 120L, 120L, 60L);
        assertThat(calculated).containsExactly(10L, 60L, 59L);
    }
}
