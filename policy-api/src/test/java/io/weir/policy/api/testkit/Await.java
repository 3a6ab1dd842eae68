package io.weir.policy.api.testkit;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waiting on a condition, with a bound. */
public final class Await {
    /** How long a test waits for anything. It only ends a test that hangs, so no slow machine may reach it. */
    public static final int SECONDS = 240;

    public static final int MILLIS = SECONDS * 1_000;

    private static final Duration BOUND = Duration.ofSeconds(SECONDS);
    private static final long BRIEF_MILLIS = 5;
    private static final long MAX_PAUSE_MILLIS = 100;

    private Await() {}

    /** Fails with {@code what} when the condition does not come true within {@link #SECONDS}. */
    public static void until(Supplier<String> what, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            if (waited.compareTo(BOUND) > 0) {
                throw new AssertionError("not within " + BOUND.toSeconds() + " s: " + what.get());
            }
            // Frequent polling would take the CPU from what is awaited.
            sleep(Math.clamp(waited.toMillis() / 32, BRIEF_MILLIS, MAX_PAUSE_MILLIS));
        }
    }

    /** Repeats an attempt until its result is accepted, and returns that result. Fails with the last one. */
    public static <T> T result(Function<T, String> what, Supplier<T> attempt, Predicate<T> accepted) {
        Deque<T> results = new ArrayDeque<>();
        until(() -> what.apply(results.getLast()), () -> {
            results.clear();
            results.add(attempt.get());
            return accepted.test(results.getLast());
        });
        return results.getLast();
    }

    /** What a counter that has moved stands at when nothing moves any more. */
    public static long settled(AtomicLong moving) {
        return settled(moving::get);
    }

    public static long settled(LongSupplier moving) {
        long[] last = {-1};
        int[] still = {0};
        until(() -> "settled at " + last[0], () -> {
            long now = moving.getAsLong();
            still[0] = now == last[0] && now > 0 ? still[0] + 1 : 0;
            last[0] = now;
            return still[0] == 40;
        });
        return last[0];
    }

    /** A few milliseconds, between two looks at something outside this process. */
    public static void briefly() {
        sleep(BRIEF_MILLIS);
    }

    /** For tests in which time itself must pass. */
    public static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting", e);
        }
    }
}
