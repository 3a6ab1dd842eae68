package io.weir.node.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Await;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CollectorPausesTest {
    @Test
    void aPauseLeavesTheLastMinuteButStaysCounted() {
        AtomicLong nanos = new AtomicLong();
        CollectorPauses pauses = new CollectorPauses(nanos::get);
        pauses.add(250);
        nanos.set(Duration.ofSeconds(30).toNanos());
        pauses.add(7);
        pauses.add(7);
        assertThat(pauses.lastMinute().getMax()).isEqualTo(250);

        nanos.set(Duration.ofSeconds(61).toNanos());
        assertThat(pauses.lastMinute().getMax()).isEqualTo(7);
        assertThat(pauses.lastMinute().getCount()).isEqualTo(2);

        nanos.set(Duration.ofSeconds(91).toNanos());
        assertThat(pauses.lastMinute().getCount()).isZero();
        assertThat(pauses.countsByMillis()).isEqualTo(Map.of(250L, 1L, 7L, 2L));
    }

    @Test
    void theJvmReportsItsCollections() {
        Map<Long, Long> before = CollectorPauses.ofProcess().countsByMillis();
        System.gc();
        Await.until(
                () -> "a further pause",
                () -> !CollectorPauses.ofProcess().countsByMillis().equals(before));
    }
}
