package io.weir.node.app;

import java.time.Duration;

/** Tells whether a node has mostly waited for a processor since this object was created, as when many start on one machine. */
final class StartClock {
    /** A start that takes this many times its CPU time is still usual. */
    private static final int USUAL_SLOWDOWN = 3;

    private long begunNanos = System.nanoTime();
    private final Duration begunCpu = cpu();

    /** Leaves the time of this wait out. */
    void without(Runnable wait) {
        long before = System.nanoTime();
        wait.run();
        begunNanos += System.nanoTime() - before;
    }

    boolean isStarved() {
        return isStarved(Duration.ofNanos(System.nanoTime() - begunNanos), cpu().minus(begunCpu));
    }

    /** @param cpu zero if unknown */
    static boolean isStarved(Duration elapsed, Duration cpu) {
        return !cpu.isZero() && elapsed.compareTo(cpu.multipliedBy(USUAL_SLOWDOWN)) > 0;
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
