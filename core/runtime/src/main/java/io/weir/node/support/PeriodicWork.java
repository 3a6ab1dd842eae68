package io.weir.node.support;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * The timers of one node, for {@code weir doctor}. Every timer is registered here, except those that end with a request, a
 * retry or the start of the node. Timers of one kind, such as those of all event loops, share a name. Thread-safe.
 */
public final class PeriodicWork {
    private final Map<String, Timer> byName = new ConcurrentHashMap<>();

    /** The timers of one name. */
    public static final class Timer {
        private final AtomicInteger running = new AtomicInteger();
        private final LongAdder runs = new LongAdder();
        private volatile Duration interval = Duration.ZERO;

        private Timer() {}

        void started() {
            running.incrementAndGet();
        }

        void stopped() {
            running.decrementAndGet();
        }

        public void countRun() {
            runs.increment();
        }
    }

    /** For a timer that never stops; prefer {@link OnDemandTask}. Returns the interval, to be passed to the timer. */
    public Duration register(String name, Duration interval) {
        of(name, interval).running.set(1);
        return interval;
    }

    Timer of(String name, Duration interval) {
        Timer timer = of(name);
        timer.interval = interval;
        return timer;
    }

    public Timer of(String name) {
        return byName.computeIfAbsent(name, _ -> new Timer());
    }

    /** The intervals of the timers that are running now, by name. */
    public Map<String, Duration> all() {
        Map<String, Duration> intervals = new TreeMap<>();
        byName.forEach((name, timer) -> {
            if (timer.running.get() > 0) {
                intervals.put(name, timer.interval);
            }
        });
        return intervals;
    }

    /** The timers of actors do not count their runs. */
    public void registerMetrics(Metrics metrics) {
        metrics.counters("weir.timer.runs", "Runs of background tasks", "task", () -> {
            Map<String, Long> runs = new TreeMap<>();
            byName.forEach((name, timer) -> runs.put(name, timer.runs.sum()));
            return runs;
        });
    }
}
