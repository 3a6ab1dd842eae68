package io.weir.node.concurrency.decide;

import io.weir.config.model.Concurrency;
import io.weir.protocol.cluster.SlotMessage.Latencies;
import org.jspecify.annotations.Nullable;

/**
 * Finds the concurrency that an upstream can take. The limit grows while it is needed and latency stays below twice its baseline.
 * Beyond that, a probe lowers the limit until latency no longer falls with it. The servers' queues are then empty, and the latency
 * is the new baseline. If it has not fallen at all, the servers have become slower for another reason than load, and the limit
 * is restored.
 *
 * <p>Latency is the geometric mean of a window, which a few slow requests hardly move. Not thread-safe.
 */
final class AdaptiveLimit {
    /** Low, so that the first baseline has no queueing in it. */
    static final int FIRST = 4;

    private static final double TOLERANCE = 1.6;
    /** Smaller differences come from the network and from the gateway itself. */
    private static final double SLACK_MICROS = 5000;
    /** A probe aims at this part of the capacity. */
    private static final double PROBE = 0.75;

    private static final int MIN_COUNT = 8;
    private static final double MAX_ERROR = 0.12;
    private static final long MIN_WINDOW_NANOS = 60 * SlotTimes.MILLISECOND;
    private static final long MAX_WINDOW_NANOS = 2000 * SlotTimes.MILLISECOND;
    private static final long OVERLOADED_NANOS = 10_000 * SlotTimes.MILLISECOND;

    private int max;
    private double baselineMicros;
    /** The concurrency at which the last probe found no queueing. */
    private double capacity;

    private long overloadedUntilNanos;

    /** When the first latency of the window was reported. */
    private long windowNanos;

    private int count;
    private double logSum;
    private double logSquareSum;
    private int peakUsed;

    /** The window that began the probe; null outside of a probe. */
    private @Nullable Window overloaded;

    private @Nullable Window previous;

    /** @param error the relative standard error of the latency */
    private record Window(int concurrency, double micros, double error) {}

    AdaptiveLimit(int max, double baselineMicros, long nowNanos) {
        this.max = max;
        this.baselineMicros = baselineMicros;
        this.capacity = baselineMicros == 0 ? 0 : max;
        this.windowNanos = nowNanos;
        this.overloadedUntilNanos = nowNanos;
    }

    int max() {
        return max;
    }

    double baselineMicros() {
        return baselineMicros;
    }

    boolean isOverloaded(long nowNanos) {
        return nowNanos - overloadedUntilNanos < 0;
    }

    /** @param used the requests in flight on all nodes */
    void add(Latencies latencies, int used, long nowNanos) {
        if (count == 0) {
            windowNanos = nowNanos;
        }
        long age = nowNanos - windowNanos;
        count += latencies.count();
        logSum += latencies.logSum();
        logSquareSum += latencies.logSquareSum();
        peakUsed = Math.max(peakUsed, used);
        if (count < 2) {
            return;
        }
        double mean = logSum / count;
        double error = Math.sqrt(Math.max(0, logSquareSum / count - mean * mean) / (count - 1));
        Window window = new Window(Math.max(1, Math.min(max, peakUsed)), Math.exp(mean), error);
        boolean precise = count >= MIN_COUNT && (error <= MAX_ERROR || overloaded == null && capacity == 0);
        if (precise
                ? age >= Math.max(MIN_WINDOW_NANOS, window.micros() * 1000)
                : age >= Math.max(MAX_WINDOW_NANOS, window.micros() * 4000)) {
            adapt(window, nowNanos);
            previous = window;
            count = 0;
            logSum = 0;
            logSquareSum = 0;
            peakUsed = 0;
        }
    }

    private void adapt(Window window, long nowNanos) {
        if (baselineMicros == 0) {
            baselineMicros = window.micros();
        }
        boolean needed = 2 * peakUsed >= max;
        if (overloaded != null && previous != null) {
            probe(overloaded, previous, window, nowNanos);
        } else if (!needed) {
            baselineMicros += 0.1 * (Math.min(window.micros(), 1.25 * baselineMicros) - baselineMicros);
        } else if (window.micros() / Math.exp(2 * window.error()) > TOLERANCE * baselineMicros + SLACK_MICROS) {
            // While the servers' queues still grow, the window does not show the latency at this concurrency.
            if (previous != null
                    && window.micros()
                            < 1.3
                                    * previous.micros()
                                    * Math.min(1.6, (double) window.concurrency() / previous.concurrency())) {
                overloaded = window;
                lower(window);
                // Few slots give few responses, so the probe would take long.
                max = Math.max(max, Math.min(FIRST, window.concurrency() / 2));
            }
        } else {
            boolean unloaded = window.micros() / Math.exp(window.error()) < 1.1 * baselineMicros + SLACK_MICROS / 2;
            int step = !unloaded ? max / 8 : capacity == 0 ? max : max > 1.3 * capacity ? max / 2 : max / 4;
            max = Math.min(Concurrency.MAX, max + Math.max(1, step));
        }
    }

    private void lower(Window window) {
        max = (int) Math.max(1, window.concurrency() * PROBE * Math.clamp(baselineMicros / window.micros(), 0.45, 1));
    }

    private void probe(Window first, Window last, Window window, long nowNanos) {
        boolean hasFallen =
                window.micros() * 1.2 * Math.exp(2 * Math.hypot(first.error(), window.error())) < first.micros();
        if (hasFallen) {
            overloadedUntilNanos = nowNanos + OVERLOADED_NANOS + (long) (40_000 * window.micros());
        }
        // Halfway between a fall in proportion to the concurrency, and none.
        boolean falls = window.micros()
                < last.micros() * Math.sqrt(Math.min(1, (double) window.concurrency() / last.concurrency()));
        boolean atBaseline = Math.abs(Math.log(window.micros() / baselineMicros)) < 0.1 + window.error();
        if (falls && !atBaseline && max > 1) {
            lower(window);
            return;
        }
        overloaded = null;
        baselineMicros = atBaseline ? (baselineMicros + window.micros()) / 2 : window.micros();
        capacity = Math.max(max, first.concurrency() * Math.min(1, window.micros() / first.micros()));
        max = hasFallen ? (int) Math.ceil(1.1 * capacity) : Math.max(max, first.concurrency());
        capacity = hasFallen ? capacity : 0;
    }
}
