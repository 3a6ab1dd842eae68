package io.weir.node.support;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node's source of time: its wall clock, the monotonic clock of its control plane, and its deadlines. A deadline ends the wait for
 * something that has not happened, such as a reply. Intervals and delays are no deadlines. Thread-safe.
 */
public interface NodeClock extends InstantSource {
    NodeClock SYSTEM = new OfSystem();

    /** Do not compare it with the time of the request path, which is {@link System#nanoTime}. */
    long nanos();

    /** For a deadline that is polled: whether it counts as missed, this long after it. The time is negative before the deadline. */
    boolean isMissed(long overdueNanos);

    /** Whether a long gap between two ticks means that this node alone was paused. */
    default boolean showsPauses() {
        return true;
    }

    /** For a deadline at this value of {@link #nanos}: the {@link System#nanoTime} at which to ask {@link #isMissed} next. */
    long nextCheck(long dueNanos);

    /** Runs the task, which must not block, when the deadline is missed. Returns what cancels it. */
    Runnable onDeadline(Duration after, Runnable task);

    /** The value for a timeout that a library or an event loop watches. Prefer the other methods: in tests, this one never ends. */
    Duration timeout(Duration usual);

    /** For a call that watches the timeout which it is given, such as an ask of Pekko. It fails with a {@link TimeoutException}. */
    <T> CompletionStage<T> within(Duration timeout, Function<Duration, CompletionStage<T>> call);

    /** As {@link CompletableFuture#orTimeout}. */
    default <T> CompletableFuture<T> orTimeout(CompletionStage<T> stage, Duration after) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        return atDeadline(future, after, () -> future.completeExceptionally(new TimeoutException()));
    }

    /** As {@link CompletableFuture#completeOnTimeout}. */
    default <T> CompletableFuture<T> completeOnTimeout(CompletionStage<T> stage, @Nullable T value, Duration after) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        return atDeadline(future, after, () -> future.complete(value));
    }

    private <T> CompletableFuture<T> atDeadline(CompletableFuture<T> future, Duration after, Runnable task) {
        if (!future.isDone()) {
            Runnable cancel = onDeadline(after, task);
            future.whenComplete((_, _) -> cancel.run());
        }
        return future;
    }

    /** The clocks of the operating system. */
    final class OfSystem implements NodeClock {
        private OfSystem() {}

        @Override
        public Instant instant() {
            return Instant.now();
        }

        @Override
        public long millis() {
            return System.currentTimeMillis();
        }

        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public boolean isMissed(long overdueNanos) {
            return overdueNanos >= 0;
        }

        @Override
        public long nextCheck(long dueNanos) {
            return dueNanos;
        }

        @Override
        public Runnable onDeadline(Duration after, Runnable task) {
            // The JDK drops its timer as soon as the future is complete.
            CompletableFuture<Boolean> missed = new CompletableFuture<>();
            missed.thenAccept(isMissed -> {
                if (isMissed) {
                    task.run();
                }
            });
            missed.completeOnTimeout(true, after.toNanos(), TimeUnit.NANOSECONDS);
            return () -> missed.complete(false);
        }

        @Override
        public Duration timeout(Duration usual) {
            return usual;
        }

        @Override
        public <T> CompletionStage<T> within(Duration timeout, Function<Duration, CompletionStage<T>> call) {
            return call.apply(timeout);
        }
    }
}
