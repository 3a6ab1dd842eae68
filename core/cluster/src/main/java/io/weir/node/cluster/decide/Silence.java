package io.weir.node.cluster.decide;

import java.time.Duration;

/** How long another node has been silent, without the time in which this one was held up and could not have heard it. Not thread-safe. */
public final class Silence {
    /** Timers are this late on any machine. */
    private static final long USUAL_NANOS = Duration.ofMillis(200).toNanos();

    private final long intervalNanos;
    private long sinceNanos;
    private long checkedNanos;
    private boolean heldUp;

    /** @param interval between two calls of {@link #isExcused} */
    public Silence(Duration interval, long now) {
        intervalNanos = interval.toNanos();
        sinceNanos = now;
        checkedNanos = now;
    }

    public void heard(long now) {
        sinceNanos = now;
        checkedNanos = now;
        heldUp = false;
    }

    /** Whether this node has been held up since it last heard the other, and the rest of the silence is shorter than the bound. */
    public boolean isExcused(Duration bound, long now) {
        long late = now - checkedNanos - intervalNanos;
        checkedNanos = now;
        if (late > USUAL_NANOS) {
            sinceNanos += late;
            heldUp = true;
        }
        return heldUp && now - sinceNanos < bound.toNanos();
    }
}
