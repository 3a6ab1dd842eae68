package io.weir.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class IsolationLimitTest {
    private final IsolationLimit limit = new IsolationLimit();

    @BeforeEach
    void allowAnHour() {
        limit.set(Duration.ofHours(1));
    }

    private void cutOff(long minutes) {
        limit.pass(Duration.ofMinutes(minutes), false, false);
    }

    private void contact() {
        limit.pass(Duration.ofSeconds(1), true, false);
    }

    @Test
    void endsAMinuteEarlyBecauseACutIsNoticedLate() {
        contact();
        assertThat(limit.left()).isEmpty();
        cutOff(58);
        assertThat(limit.left()).hasValue(Duration.ofMinutes(1));
        assertThat(limit.isEnforced()).isFalse();
        cutOff(1);
        assertThat(limit.isEnforced()).isTrue();
        contact();
        assertThat(limit.isEnforced()).isFalse();
    }

    @Test
    void aNodeThatCatchesUpKeepsItsOpenRequests() {
        limit.pass(Duration.ofDays(1), false, true);
        assertThat(limit.hasPassed()).isTrue();
        assertThat(limit.isEnforced()).isFalse();
    }

    @Test
    void anExtensionCountsFromNowAndEndsWithTheCut() {
        cutOff(90);
        assertThat(limit.extend(Duration.ofHours(4))).isTrue();
        cutOff(239);
        assertThat(limit.isEnforced()).isFalse();
        contact();
        assertThat(limit.extend(Duration.ofHours(4))).isFalse();
        cutOff(60);
        assertThat(limit.isEnforced()).isTrue();
    }

    @Test
    void theAgeOfAStoredStateCountsUntilTheFirstContact() {
        limit.startedWith(Duration.ofMinutes(50));
        cutOff(9);
        assertThat(limit.isEnforced()).isTrue();
        contact();
        limit.startedWith(Duration.ofDays(1));
        cutOff(1);
        assertThat(limit.isEnforced()).isFalse();
    }

    @Test
    void reportsContactOnceAMinute() {
        AtomicInteger reports = new AtomicInteger();
        limit.onContact(reports::incrementAndGet);
        for (int second = 0; second < 150; second++) {
            contact();
        }
        cutOff(10);
        assertThat(reports).hasValue(3);
    }

    @Test
    void theTimeCountsFromWhenTheNodeLastKnewThatItHadMissedNothing() {
        IsolationLimit confirmed = new IsolationLimit();
        confirmed.set(Duration.ofHours(1));
        confirmed.pass(Duration.ofMinutes(50), false, false);

        confirmed.confirm();
        confirmed.pass(Duration.ofMinutes(50), false, false);

        assertThat(confirmed.left()).contains(Duration.ofMinutes(9));
    }
}
