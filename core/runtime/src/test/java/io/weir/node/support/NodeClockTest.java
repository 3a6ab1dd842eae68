package io.weir.node.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class NodeClockTest {
    private static final Duration SHORT = Duration.ofMillis(1);

    private final NodeClock clock = NodeClock.SYSTEM;

    @Test
    void aPolledDeadlineIsMissedFromItsFirstMomentOn() {
        assertThat(clock.isMissed(-1)).isFalse();
        assertThat(clock.isMissed(0)).isTrue();
        assertThat(clock.nextCheck(123)).isEqualTo(123);
    }

    @Test
    void aDeadlineFailsOrCompletesTheFutureItself() {
        CompletableFuture<String> failing = new CompletableFuture<>();
        assertThat(clock.orTimeout(failing, SHORT)).isSameAs(failing);
        assertThatThrownBy(failing::join).hasCauseInstanceOf(TimeoutException.class);
        assertThat(clock.completeOnTimeout(new CompletableFuture<String>(), "late", SHORT)
                        .join())
                .isEqualTo("late");
    }

    @Test
    void aResultBeforeTheDeadlineStays() {
        CompletableFuture<String> reply =
                clock.completeOnTimeout(new CompletableFuture<>(), "late", Duration.ofHours(1));
        reply.complete("in time");
        assertThat(reply).isCompletedWithValue("in time");
        assertThat(clock.orTimeout(reply, Duration.ZERO)).isCompletedWithValue("in time");
    }

    @Test
    void cancellingADeadlineDoesNotRunItsTask() {
        AtomicBoolean ran = new AtomicBoolean();
        clock.onDeadline(Duration.ofHours(1), () -> ran.set(true)).run();
        assertThat(ran).isFalse();
    }

    @Test
    void librariesGetTheirUsualTimeouts() {
        assertThat(clock.timeout(SHORT)).isEqualTo(SHORT);
        CompletionStage<Duration> given = clock.within(SHORT, CompletableFuture::completedFuture);
        assertThat(given).isCompletedWithValue(SHORT);
    }
}
