package io.weir.node.state.decide;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Extra time for a silent node while messages arrive late. A node that has failed sends nothing, and the others are as punctual as ever.
 * Late messages show that nodes lack CPU, so the silent one may only be slow. Thread-safe, without locks.
 */
public final class Patience {
    /** Usual on a busy machine or network. */
    private static final long IGNORED_NANOS = Duration.ofMillis(300).toNanos();

    private static final int FACTOR = 10;
    private static final long HALF_LIFE_NANOS = Duration.ofSeconds(10).toNanos();

    private final long maxNanos;
    private final AtomicReference<Peak> peak = new AtomicReference<>(new Peak(0, 0));

    private record Peak(long nanos, long sinceNanos) {
        long at(long nowNanos) {
            return nanos == 0 ? 0 : (long) (nanos * Math.pow(0.5, (double) (nowNanos - sinceNanos) / HALF_LIFE_NANOS));
        }
    }

    public Patience(Duration max) {
        maxNanos = max.toNanos();
    }

    /** Records that a message or a timer was late by this much. */
    public void late(long lateNanos, long nowNanos) {
        long extra = Math.min(maxNanos, FACTOR * (lateNanos - IGNORED_NANOS));
        if (extra > 0) {
            peak.updateAndGet(last -> extra > last.at(nowNanos) ? new Peak(extra, nowNanos) : last);
        }
    }

    public long extraNanos(long nowNanos) {
        return Objects.requireNonNull(peak.get()).at(nowNanos);
    }
}
