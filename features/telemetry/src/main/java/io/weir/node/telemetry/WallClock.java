package io.weir.node.telemetry;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;

/** Converts {@link System#nanoTime} values afterwards, so that requests need not read a second clock. */
final class WallClock {
    private static final long TOLERANCE_NANOS = 1_000_000;
    private final InstantSource clock;
    private volatile long offset;

    WallClock(InstantSource clock) {
        this.clock = clock;
    }

    /** What to add for nanoseconds of Unix time. It stays the same until the clock is set, so that a request keeps its time. */
    long offsetNanos() {
        while (true) {
            long before = System.nanoTime();
            long now = nowNanos();
            long after = System.nanoTime();
            if (after - before < TOLERANCE_NANOS / 10) { // otherwise the thread was interrupted between the clocks
                if (Math.abs(now - after - offset) > TOLERANCE_NANOS) {
                    offset = now - after;
                }
                return offset;
            }
        }
    }

    long nowNanos() {
        return ChronoUnit.NANOS.between(Instant.EPOCH, clock.instant());
    }
}
