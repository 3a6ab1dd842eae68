package io.weir.node.app;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Spreads the joins of edge nodes that start together on too few processors. A node that has mostly waited for a processor so far
 * waits for a random time of that order before it joins. The core nodes then get enough CPU to serve the few that are joining.
 */
final class StartDelay {
    /** A start that takes this many times its CPU time is still usual. */
    private static final int USUAL_SLOWDOWN = 3;

    private static final Duration MAX_SPREAD = Duration.ofSeconds(50);

    private final long begunNanos = System.nanoTime();
    private final Duration begunCpu = cpu();

    /** The delay after the part of the start that has run since this object was created. */
    Duration next() {
        Duration used = cpu().minus(begunCpu);
        return of(
                Duration.ofNanos(System.nanoTime() - begunNanos),
                used,
                ThreadLocalRandom.current().nextDouble());
    }

    /**
     * @param cpu zero if unknown
     * @param random from 0 to 1
     */
    static Duration of(Duration elapsed, Duration cpu, double random) {
        long starvedMillis = elapsed.minus(cpu.multipliedBy(USUAL_SLOWDOWN)).toMillis();
        if (cpu.isZero() || starvedMillis <= 0) {
            return Duration.ZERO;
        }
        // The rest of the start takes about twice as much CPU. The first sixth of the time is left to core nodes that
        // start too.
        long spreadMillis = Math.min(2 * starvedMillis, MAX_SPREAD.toMillis());
        return Duration.ofMillis((long) (spreadMillis * (0.2 + random)));
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
