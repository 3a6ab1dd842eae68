package io.weir.node.policystate;

import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * The wall clock, and what it would show without its steps. A step is accepted after a day, because it may be a correction. Until
 * then either time may be the right one. Thread-safe: threads that race draw the same conclusion.
 */
final class SteadyClock {
    static final Duration ACCEPTED_AFTER = Duration.ofDays(1);

    private static final long STEP_MILLIS = 1_000;
    private static final long NONE = Long.MIN_VALUE;

    private final InstantSource wall;
    private final LongSupplier nanos;
    private volatile State state;

    /** In Unix milliseconds. */
    record Reading(long steady, long wall) {
        /** To judge whether something has ended. */
        long earliest() {
            return Math.min(steady, wall);
        }

        /** To set an end. */
        long latest() {
            return Math.max(steady, wall);
        }
    }

    /** @param stepSeen on the monotonic clock */
    private record State(long offset, long stepSeen) {}

    SteadyClock(InstantSource wall, LongSupplier nanos) {
        this.wall = wall;
        this.nanos = nanos;
        state = new State(wall.millis() - nanos.getAsLong() / 1_000_000, NONE);
    }

    Reading read() {
        State known = state;
        long now = wall.millis();
        long monotonic = nanos.getAsLong() / 1_000_000;
        boolean stepped = Math.abs(now - monotonic - known.offset) > STEP_MILLIS;
        if (stepped != (known.stepSeen != NONE)) {
            state = new State(known.offset, stepped ? monotonic : NONE);
        } else if (stepped && monotonic - known.stepSeen >= ACCEPTED_AFTER.toMillis()) {
            state = new State(now - monotonic, NONE);
            return new Reading(now, now);
        }
        return new Reading(monotonic + known.offset, now);
    }
}
