package io.weir.policy.api.testkit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The seeds of random tests. {@code -Dweir.seed=N} replaces them all by that one. The first seed is printed.
 *
 * <p>A property that must hold for every seed takes them from the commit: each commit tries new schedules, and the same
 * commit always the same. A test of statistics takes fixed ones, so that no commit fails by chance.
 */
public final class Seeds {
    private static final String PROPERTY = "weir.seed";
    private static final int THREADS = 2;

    private final long first;
    private final int count;

    private Seeds(long first, int count) {
        this.first = first;
        this.count = count;
        System.out.println("Seeds: " + count + " from " + option(first));
    }

    /** Consecutive seeds, from one that is derived from the commit. */
    public static Seeds ofCommit(int count) {
        return fixed(Commit.SEED, count);
    }

    /** For a test that draws all its cases from one generator. */
    public static long ofCommit() {
        return ofCommit(1).first;
    }

    /** One fixed seed. */
    public static long orReplayed(long seed) {
        return fixed(seed, 1).first;
    }

    /** From 0. */
    public static Seeds fixed(int count) {
        return fixed(0, count);
    }

    public static Seeds fixed(long first, int count) {
        return isReplay() ? new Seeds(Long.parseLong(System.getProperty(PROPERTY)), 1) : new Seeds(first, count);
    }

    /** Searches for a seed that shows a planted mistake. No single seed can stand for these, so the option does not apply. */
    public static boolean anyFixed(long first, int count, LongPredicate shows) {
        return LongStream.range(first, first + count).anyMatch(shows);
    }

    /** Whether one seed was given. Sums over all seeds then mean nothing. */
    public static boolean isReplay() {
        return System.getProperty(PROPERTY) != null;
    }

    /** Runs each seed, and returns the results in their order. */
    public <T> List<T> map(LongFunction<T> simulation) {
        List<T> results = new ArrayList<>();
        forEach(seed -> results.add(simulation.apply(seed)));
        return results;
    }

    /** Stops at the first failure, and adds the option that replays it. */
    public void forEach(LongConsumer test) {
        LongStream.range(first, first + count).forEach(seed -> run(seed, test));
    }

    /** As {@link #forEach}, on two threads. It reports the lowest seed that fails. */
    public void forEachInParallel(LongConsumer test) {
        AtomicLong next = new AtomicLong(first);
        ConcurrentSkipListMap<Long, AssertionError> failures = new ConcurrentSkipListMap<>();
        IntStream.range(0, THREADS).parallel().forEach(_ -> {
            for (long seed; failures.isEmpty() && (seed = next.getAndIncrement()) < first + count; ) {
                try {
                    run(seed, test);
                } catch (AssertionError e) {
                    failures.put(seed, e);
                }
            }
        });
        if (!failures.isEmpty()) {
            throw failures.firstEntry().getValue();
        }
    }

    private static void run(long seed, LongConsumer test) {
        try {
            test.accept(seed);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("replay with " + option(seed) + ": " + e, e);
        }
    }

    private static String option(long seed) {
        return "-D" + PROPERTY + "=" + seed;
    }

    private static final class Commit {
        /** The first seven digits of the commit's hash; 0 outside of a Git checkout. */
        static final long SEED = read();

        private static long read() {
            try {
                Process git = new ProcessBuilder("git", "rev-parse", "HEAD")
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
                String hash = new String(git.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
                return hash.matches("\\p{XDigit}{40,}") ? Long.parseLong(hash.substring(0, 7), 16) : 0;
            } catch (IOException noGit) {
                return 0;
            }
        }
    }
}
