package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class TestClockTest {
    private static final Instant DATE = Instant.parse("2031-01-31T23:59:00Z");
    private static final Duration HOUR = Duration.ofHours(1);

    private final TestClock clock = new TestClock(() -> Instant.EPOCH);

    @Test
    void settingTheDateLeavesTheMonotonicClockAlone() {
        clock.setTo(DATE);
        assertThat(clock.instant()).isEqualTo(DATE);
        assertThat(clock.millis()).isEqualTo(DATE.toEpochMilli());
        assertThat(clock.nanos()).isLessThanOrEqualTo(System.nanoTime());
    }

    @Test
    void advancingMovesBothClocksAndEndsTheDeadlinesThatItPasses() {
        CompletableFuture<String> passed = clock.completeOnTimeout(new CompletableFuture<>(), "missed", HOUR);
        CompletableFuture<String> later =
                clock.completeOnTimeout(new CompletableFuture<>(), "missed", Duration.ofDays(1));
        long before = clock.nanos();
        clock.advance(HOUR.multipliedBy(2));
        assertThat(clock.instant()).isEqualTo(Instant.EPOCH.plus(HOUR.multipliedBy(2)));
        assertThat(clock.nanos() - before).isGreaterThanOrEqualTo(2 * HOUR.toNanos());
        assertThat(passed.join()).isEqualTo("missed");
        assertThat(later).isNotDone();
        later.complete("in time");
    }

    @Test
    void aCancelledDeadlineIsNeverMissed() {
        AtomicBoolean ran = new AtomicBoolean();
        clock.onDeadline(HOUR, () -> ran.set(true)).run();
        CompletableFuture<Boolean> after =
                clock.completeOnTimeout(new CompletableFuture<>(), true, HOUR.plusSeconds(1));
        clock.advance(HOUR.multipliedBy(2));
        after.join();
        assertThat(ran).isFalse();
    }

    @Test
    void noDeadlineIsMissedWhileAThreadWorks() {
        assumeTrue(Files.isDirectory(Path.of("/proc/self/task")), "the states of threads are only known on Linux");
        CompletableFuture<String> reply = clock.orTimeout(new CompletableFuture<>(), Duration.ofMillis(1));
        long end = System.nanoTime() + Duration.ofMillis(600).toNanos();
        while (System.nanoTime() - end < 0) {
            Thread.onSpinWait();
        }
        assertThat(reply.complete("slow")).isTrue();
    }

    @Test
    void theWaitForAReplyThatNeverComesEnds() {
        CompletableFuture<Duration> given = new CompletableFuture<>();
        CompletableFuture<String> reply = clock.<String>within(Duration.ofMillis(1), timeout -> {
                    given.complete(timeout);
                    return new CompletableFuture<>();
                })
                .toCompletableFuture();
        assertThat(given).isCompletedWithValue(TestClock.OUT_OF_REACH);
        assertThatThrownBy(reply::join).hasCauseInstanceOf(TimeoutException.class);
    }
}
