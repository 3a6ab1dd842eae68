package io.weir.node.testkit;

import io.weir.node.support.NodeClock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The clock of nodes in tests. It runs with the system's clocks, and the test can advance it or set its date.
 *
 * <p>No deadline is missed because the machine is slow. It is only missed when its time is over, and this JVM has then had {@link Idleness
 * nothing to do} for a while. So a node that works always replies in time, and the wait for one that is gone still ends.
 */
public final class TestClock implements NodeClock {
    /** Longer than a test waits for anything. */
    public static final Duration OUT_OF_REACH = Duration.ofMinutes(10);

    private static final long POLL_MILLIS = 20;
    private static final ScheduledThreadPoolExecutor THREAD = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(null, task, "test-clock", 0, false);
        thread.setDaemon(true);
        return thread;
    });

    static {
        THREAD.setRemoveOnCancelPolicy(true);
    }

    private final Set<Timer> timers = ConcurrentHashMap.newKeySet();

    private final AtomicLong aheadNanos = new AtomicLong();
    private final InstantSource wall;
    private volatile long wallAheadMillis;
    private volatile boolean showsPauses = true;

    public TestClock() {
        this(InstantSource.system());
    }

    /** With the test's own wall clock, which may stand still. */
    public TestClock(InstantSource wall) {
        this.wall = wall;
    }

    /** Moves the wall clock, the monotonic clock and the deadlines. */
    public synchronized void advance(Duration time) {
        aheadNanos.addAndGet(time.toNanos());
        wallAheadMillis += time.toMillis();
        timers.forEach(Timer::schedule);
    }

    /** Sets the wall clock alone, which then runs on. */
    public synchronized TestClock setTo(Instant now) {
        wallAheadMillis = now.toEpochMilli() - wall.millis();
        return this;
    }

    /** For a test of what only a node that was not paused does. A stall of this JVM stops all nodes together, so none misses anything. */
    public void hidePauses() {
        showsPauses = false;
    }

    @Override
    public boolean showsPauses() {
        return showsPauses;
    }

    @Override
    public Instant instant() {
        return wall.instant().plusMillis(wallAheadMillis);
    }

    @Override
    public long millis() {
        return wall.millis() + wallAheadMillis;
    }

    @Override
    public long nanos() {
        return System.nanoTime() + aheadNanos.get();
    }

    @Override
    public boolean isMissed(long overdueNanos) {
        return overdueNanos >= 0 && Idleness.isSeenWithin(overdueNanos);
    }

    /** Soon, because the test may advance this clock at any time. */
    @Override
    public long nextCheck(long dueNanos) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS);
    }

    @Override
    public Runnable onDeadline(Duration after, Runnable task) {
        Timer timer = new Timer(nanos() + after.toNanos(), task);
        timers.add(timer);
        timer.schedule();
        return timer::cancel;
    }

    @Override
    public Duration timeout(Duration usual) {
        return usual.compareTo(OUT_OF_REACH) < 0 ? OUT_OF_REACH : usual;
    }

    @Override
    public <T> CompletionStage<T> within(Duration timeout, Function<Duration, CompletionStage<T>> call) {
        return orTimeout(call.apply(timeout(timeout)).thenApply(result -> result), timeout);
    }

    private final class Timer {
        private final long dueNanos;
        private final Runnable task;
        private @Nullable Future<?> look;

        Timer(long dueNanos, Runnable task) {
            this.dueNanos = dueNanos;
            this.task = task;
        }

        synchronized void schedule() {
            if (look != null) {
                look.cancel(false);
            }
            if (timers.contains(this)) {
                long delay = Math.max(dueNanos - nanos(), TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
                look = THREAD.schedule(this::runIfMissed, delay, TimeUnit.NANOSECONDS);
            }
        }

        void cancel() {
            timers.remove(this);
            schedule();
        }

        private void runIfMissed() {
            if (!isMissed(nanos() - dueNanos)) {
                schedule();
            } else if (timers.remove(this)) {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    e.printStackTrace(System.err);
                }
            }
        }
    }
}
