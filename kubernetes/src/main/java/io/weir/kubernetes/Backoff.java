package io.weir.kubernetes;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** The pauses between failed attempts. Confined to one thread. */
final class Backoff {
    private static final long FIRST_MILLIS = 50;
    private static final long MAX_MILLIS = 5_000;

    private long millis = FIRST_MILLIS;

    /** Doubles with each call, with jitter. */
    Duration next() {
        long pause = ThreadLocalRandom.current().nextLong(millis / 2, millis + 1);
        millis = Math.min(MAX_MILLIS, millis * 2);
        return Duration.ofMillis(pause);
    }

    void sleep() throws InterruptedException {
        Thread.sleep(next().toMillis());
    }

    /** Whether the failures have lasted for some seconds. */
    boolean isAtMaximum() {
        return millis == MAX_MILLIS;
    }

    void reset() {
        millis = FIRST_MILLIS;
    }
}
