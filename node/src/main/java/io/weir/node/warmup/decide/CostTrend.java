package io.weir.node.warmup.decide;

import java.util.List;

/** Decides whether the cost of a request still falls. */
public final class CostTrend {
    /**
     * Two windows of this size are compared. The cost is also flat while methods wait for the threshold of the optimizing compiler, which
     * is 50,000 calls ({@code node.args}). The two together are longer than that.
     */
    static final int WINDOW_REQUESTS = 30_000;

    /** A smaller gain is noise. */
    private static final double MIN_GAIN = 0.05;

    /** A compiler that works for more than this part of the loop's time has a backlog, whose gain is still to come. */
    private static final double MAX_COMPILING = 0.25;

    private CostTrend() {}

    /**
     * Some requests of the warm-up.
     *
     * @param cpuNanos of the event loop
     * @param compileNanos what the JIT compiler has spent meanwhile
     */
    public record Round(long requests, long cpuNanos, long compileNanos) {
        public static final Round NONE = new Round(0, 0, 0);

        public Round plus(Round other) {
            return new Round(requests + other.requests, cpuNanos + other.cpuNanos, compileNanos + other.compileNanos);
        }

        public double nanosPerRequest() {
            return (double) cpuNanos / Math.max(1, requests);
        }
    }

    /** @param rounds the oldest first */
    public static boolean hasSettled(List<Round> rounds) {
        Round last = Round.NONE;
        Round before = Round.NONE;
        for (int i = rounds.size() - 1; i >= 0 && before.requests < WINDOW_REQUESTS; i--) {
            if (last.requests < WINDOW_REQUESTS) {
                last = last.plus(rounds.get(i));
            } else {
                before = before.plus(rounds.get(i));
            }
        }
        return before.requests >= WINDOW_REQUESTS
                && last.nanosPerRequest() >= before.nanosPerRequest() * (1 - MIN_GAIN)
                && (double) last.compileNanos <= (double) last.cpuNanos * MAX_COMPILING;
    }
}
