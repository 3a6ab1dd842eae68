package io.weir.node.sessions.former;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.support.NodeClock;
import io.weir.policy.api.testkit.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplyDeadlinesTest {
    private static final long MILLISECOND = 1_000_000;

    private final Scheduler scheduler = new Scheduler();
    private final ReplyDeadlines deadlines = new ReplyDeadlines(new SimulatedClock(), () -> Duration.ofMillis(50));
    private final CompletableFuture<String> choice = new CompletableFuture<>();

    /** In the last row, the reply comes too late to count. */
    @ParameterizedTest
    @CsvSource({"1, 2000, 2000", "350, 2000, 2000", "650, 4000, 5000", "1900, 5500, 7000", "9000, 2000, 2000"})
    void aReplyThatIsSlowWhileARequestWaitsExtendsItsDeadline(long replyMillis, long earliest, long latest) {
        deadlines.unlessDone(choice, Duration.ofSeconds(2), () -> choice.complete("" + scheduler.now() / MILLISECOND));
        replyAfter(replyMillis);
        scheduler.runUntil(60_000 * MILLISECOND);

        assertThat(Long.parseLong(choice.join())).isBetween(earliest, latest);
    }

    @Test
    void aChoiceInTimeEndsTheDeadline() {
        AtomicBoolean missed = new AtomicBoolean();
        deadlines.unlessDone(choice, Duration.ofSeconds(2), () -> missed.set(true));
        choice.complete("of the cluster");
        scheduler.runUntil(60_000 * MILLISECOND);

        assertThat(missed).isFalse();
    }

    private void replyAfter(long millis) {
        CompletableFuture<String> call = new CompletableFuture<>();
        deadlines.timed(call);
        scheduler.after(millis * MILLISECOND, () -> call.complete("reply"));
    }

    private final class SimulatedClock implements NodeClock {
        @Override
        public long nanos() {
            return scheduler.now();
        }

        @Override
        public Runnable onDeadline(Duration after, Runnable task) {
            scheduler.after(after.toNanos(), task);
            return () -> {};
        }

        @Override
        public Instant instant() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isMissed(long overdueNanos) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long nextCheck(long dueNanos) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Duration timeout(Duration usual) {
            throw new UnsupportedOperationException();
        }

        @Override
        public <T> CompletionStage<T> within(Duration timeout, Function<Duration, CompletionStage<T>> call) {
            throw new UnsupportedOperationException();
        }
    }
}
