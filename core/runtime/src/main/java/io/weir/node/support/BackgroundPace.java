package io.weir.node.support;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Makes a long task yield to requests: while an event loop is behind, it takes a twentieth of a processor. Linux ignores the priorities of
 * Java's threads. One for each task, on its thread.
 */
public final class BackgroundPace {
    private static final long SLICE_NANOS = 10_000_000;
    private static final long PAUSE_NANOS = 19 * SLICE_NANOS;

    /** A busy loop falls behind in bursts. */
    private static final long REMEMBERED_NANOS = 1_000_000_000;

    /** The processors belong to the process, and so does this. */
    private static volatile long loopBehindNanos = System.nanoTime() - REMEMBERED_NANOS;

    private final LongSupplier clock;
    private final LongSupplier lastBehind;
    private final LongConsumer pause;
    private long sliceStart;

    public BackgroundPace() {
        this(System::nanoTime, () -> loopBehindNanos, LockSupport::parkNanos);
    }

    BackgroundPace(LongSupplier clock, LongSupplier lastBehind, LongConsumer pause) {
        this.clock = clock;
        this.lastBehind = lastBehind;
        this.pause = pause;
        sliceStart = clock.getAsLong();
    }

    /** Any thread. */
    public static void onLoopBehind(long nowNanos) {
        loopBehindNanos = nowNanos;
    }

    /** Call after each small piece of the task, while it holds no lock. May block. */
    public void step() {
        long now = clock.getAsLong();
        if (now - sliceStart >= SLICE_NANOS) {
            if (now - lastBehind.getAsLong() < REMEMBERED_NANOS) {
                pause.accept(PAUSE_NANOS);
            }
            sliceStart = clock.getAsLong();
        }
    }
}
