package io.weir.node.membership;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * The actor system's scheduler, named in {@code pekko.conf}. Its thread sleeps until a timer is due; Pekko's own wakes a hundred
 * times a second. Thread-safe.
 */
public final class TicklessScheduler extends AbstractScheduler implements Closeable {
    /** Waking a thread costs more than most timers do, so repeating ones run together at multiples of this. */
    private static final long GRID_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Pekko repeats a task by scheduling an object of this class once after each run. Its other classes are for single timers, which must not be early. */
    private @Nullable Class<?> repeating;

    /** The grid follows the wall clock, so that the heartbeats of several nodes arrive together and wake their receiver once. */
    private final long startNanos =
            System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis() % 1000);

    private final ScheduledThreadPoolExecutor thread;
    private final LoggingAdapter log;
    private final Set<Timer> runOnClose = ConcurrentHashMap.newKeySet();

    /** Pekko calls it. */
    public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
        this.log = log;
        thread = new ScheduledThreadPoolExecutor(1, threads);
        thread.setRemoveOnCancelPolicy(true);
        scheduleWithFixedDelay(
                Duration.ZERO,
                Duration.ofDays(1),
                () -> {},
                ExecutionContexts.fromExecutor(task -> repeating = task.getClass()));
    }

    @Override
    public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
        long nanos = delay.toNanos();
        if (nanos <= 0 && !thread.isShutdown()) {
            executor.execute(task);
            return new Timer(null, executor);
        }
        Timer timer = new Timer(task, executor);
        if (task instanceof Scheduler.TaskRunOnClose) {
            runOnClose.add(timer);
        }
        long wait = isRepeating(task) ? aligned(System.nanoTime() - startNanos, nanos) : nanos;
        return timer.start(() -> thread.schedule(timer::fire, wait, TimeUnit.NANOSECONDS));
    }

    boolean isRepeating(Runnable task) {
        return task.getClass() == repeating;
    }

    /** Never longer than the delay: failure detection relies on the longest time between two heartbeats. */
    static long aligned(long nowNanos, long delayNanos) {
        return delayNanos % GRID_NANOS == 0 ? delayNanos - nowNanos % GRID_NANOS : delayNanos;
    }

    /** At a fixed rate, but runs that were missed in a pause are not made up for. */
    @Override
    @SuppressWarnings("deprecation") // scheduleAtFixedRate calls it
    public Cancellable schedule(
            FiniteDuration first, FiniteDuration interval, Runnable task, ExecutionContext executor) {
        Timer timer = new Timer(task, executor);
        return timer.start(() -> thread.scheduleWithFixedDelay(
                timer::repeat, first.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS));
    }

    @Override
    public double maxFrequency() {
        return 1000;
    }

    /** Requests that wait for a reply get their timeout now. */
    @Override
    public void close() {
        thread.shutdownNow();
        for (Timer timer : runOnClose) {
            Runnable task = timer.task.getAndSet(null);
            try {
                if (task != null) {
                    task.run();
                }
            } catch (RuntimeException e) {
                log.error(e, "a timer failed at shutdown");
            }
        }
    }

    private final class Timer implements Cancellable {
        private final AtomicReference<@Nullable Runnable> task;
        private final ExecutionContext executor;
        private volatile @Nullable Future<?> future;
        private volatile boolean cancelled;

        Timer(@Nullable Runnable task, ExecutionContext executor) {
            this.task = new AtomicReference<>(task);
            this.executor = executor;
        }

        Timer start(Supplier<Future<?>> submit) {
            try {
                future = submit.get();
                return this;
            } catch (RejectedExecutionException closed) {
                // Pekko's repeating timers recognize this cause, and end quietly.
                String message = "cannot enqueue after timer shutdown";
                throw new IllegalStateException(message, new SchedulerException(message));
            }
        }

        void fire() {
            runOnClose.remove(this);
            execute(task.getAndSet(null));
        }

        void repeat() {
            execute(task.get());
        }

        private void execute(@Nullable Runnable due) {
            try {
                if (due != null) {
                    executor.execute(due);
                }
            } catch (RuntimeException e) {
                executor.reportFailure(e);
            }
        }

        @Override
        public boolean cancel() {
            if (task.getAndSet(null) == null) {
                return false;
            }
            cancelled = true;
            runOnClose.remove(this);
            Future<?> pending = future;
            if (pending != null) {
                pending.cancel(false);
            }
            return true;
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }
    }
}
