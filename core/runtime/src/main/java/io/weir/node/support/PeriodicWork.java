package io.weir.node.support;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * The timers of this process, for {@code weir doctor}. Every timer is registered here, except those that end with a request, a
 * retry or the start of the node. Timers of one kind, such as those of all event loops, share a name. Thread-safe.
 */
public final class PeriodicWork {

    private static final Map<String, PeriodicWork> ALL = new ConcurrentHashMap<>();

    private final AtomicInteger running = new AtomicInteger();
    private final LongAdder runs = new LongAdder();
    private volatile Duration interval = Duration.ZERO;

    private PeriodicWork() {}

    /** For a timer that never stops; prefer {@link OnDemandTask}. Returns the interval, to be passed to the timer. */
    public static Duration register(String name, Duration interval) {
        of(name, interval).running.set(1);
        return interval;
    }

    static PeriodicWork of(String name, Duration interval) {
        PeriodicWork work = of(name);
        work.interval = interval;
        return work;
    }

    public static PeriodicWork of(String name) {
        return ALL.computeIfAbsent(name, any -> new PeriodicWork());
    }

    void started() {
        running.incrementAndGet();
    }

    void stopped() {
        running.decrementAndGet();
    }

    public void countRun() {
        runs.increment();
    }

    /** The intervals of the timers that are running now, by name. */
    public static Map<String, Duration> all() {
        Map<String, Duration> intervals = new TreeMap<>();
        ALL.forEach((name, work) -> {
            if (work.running.get() > 0) {
                intervals.put(name, work.interval);
            }
        });
        return intervals;
    }

    /** The timers of actors do not count their runs. */
    public static void registerMetrics(Metrics metrics) {
        metrics.counters("weir.timer.runs", "Runs of background tasks", "task", () -> {
            Map<String, Long> runs = new TreeMap<>();
            ALL.forEach((name, work) -> runs.put(name, work.runs.sum()));
            return runs;
        });
    }
}
