package io.weir.node.support;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A timer that runs only while its task has work. Runs do not overlap. The task returns whether it has to run again after
 * the interval; a task that fails does, too. Thread-safe.
 */
public final class OnDemandTask {

    private static final int IDLE = 0;
    private static final int RUNNING = 1;
    /** A run will begin after this moment. */
    private static final int DUE = 2;

    /** Runs nothing once it has been shut down. */
    public interface Scheduler {
        /** Returns what cancels the task. */
        Runnable schedule(Runnable task, Duration delay);

        /** Where its periodic tasks are listed. Those of a plain function are listed nowhere: a node uses {@link #listed}. */
        default PeriodicWork timers() {
            return new PeriodicWork();
        }

        static Scheduler listed(PeriodicWork timers, Scheduler plain) {
            return new Scheduler() {
                @Override
                public Runnable schedule(Runnable task, Duration delay) {
                    return plain.schedule(task, delay);
                }

                @Override
                public PeriodicWork timers() {
                    return timers;
                }
            };
        }

        static Scheduler of(ScheduledExecutorService thread, PeriodicWork timers) {
            return listed(timers, (task, delay) -> {
                try {
                    Future<?> scheduled = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
                    return () -> scheduled.cancel(false);
                } catch (RejectedExecutionException shutDown) {
                    return () -> {};
                }
            });
        }
    }

    private final AtomicInteger state = new AtomicInteger(IDLE);
    private final Duration interval;
    private final Scheduler scheduler;
    private final PeriodicWork.Timer work;
    private final Runnable task;
    private boolean again;

    private @Nullable Runnable cancelDeadline;
    private long deadlineNanos;

    public OnDemandTask(String name, Duration interval, Scheduler scheduler, BooleanSupplier task) {
        this.interval = interval;
        this.scheduler = scheduler;
        this.work = scheduler.timers().of(name, interval);
        this.task = new RepeatedTask(scheduler.timers(), name, () -> again = task.getAsBoolean());
    }

    /** Causes a run within the interval. While the task keeps running, this neither locks nor allocates. */
    public void wake() {
        if (state.get() != DUE && state.getAndSet(DUE) == IDLE) {
            work.started();
            scheduler.schedule(this::run, interval);
        }
    }

    /**
     * Causes a run after the delay, or within one more interval if the task is running then. Only the earliest deadline is
     * kept, so each run sets the next one.
     */
    public synchronized void wakeAfter(Duration delay) {
        long nanos = System.nanoTime() + delay.toNanos();
        if (cancelDeadline != null) {
            if (deadlineNanos - nanos <= 0) {
                return;
            }
            cancelDeadline.run();
        }
        deadlineNanos = nanos;
        cancelDeadline = scheduler.schedule(this::onDeadline, delay.isNegative() ? Duration.ZERO : delay);
    }

    private void onDeadline() {
        synchronized (this) {
            cancelDeadline = null;
        }
        if (state.getAndSet(DUE) == IDLE) {
            work.started();
            run();
        }
    }

    private void run() {
        state.set(RUNNING);
        again = true;
        task.run();
        if (!again && state.compareAndSet(RUNNING, IDLE)) {
            work.stopped();
        } else {
            scheduler.schedule(this::run, interval);
        }
    }
}
