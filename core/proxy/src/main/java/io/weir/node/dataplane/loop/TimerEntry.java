package io.weir.node.dataplane.loop;

import org.jspecify.annotations.Nullable;

/** An entry of a {@link LoopTimer}. Extending its deadline costs one field write. */
public abstract class TimerEntry {
    static final long NEVER = Long.MAX_VALUE;

    long deadline = NEVER;
    long tick = -1;
    /** The total delay of the timer when the deadline was set. */
    long postponedNanos;

    @Nullable
    TimerEntry next;

    @Nullable
    TimerEntry before;

    /** The deadline has passed; it is cleared. */
    protected abstract void onDeadline(long nowNanos);
}
