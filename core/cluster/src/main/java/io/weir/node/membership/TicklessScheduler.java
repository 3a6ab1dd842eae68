package io.weir.node.membership;

import com.typesafe.config.Config;
import io.weir.node.internals.pekko.PrivateValues;
import java.io.Closeable;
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
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * The actor system's scheduler, named in {@code pekko.conf}. Its thread sleeps until a timer is due; Pekko's own wakes a hundred
 * times a second. Thread-safe.
 */
public final class TicklessScheduler extends AbstractScheduler implements Closeable {
    private final ScheduledThreadPoolExecutor thread;
    private final LoggingAdapter log;
    private final Set<Timer> runOnClose = ConcurrentHashMap.newKeySet();

    /** Pekko calls it. */
    public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
        this.log = log;
        thread = new ScheduledThreadPoolExecutor(1, threads);
        thread.setRemoveOnCancelPolicy(true);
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
        return timer.start(() -> thread.schedule(timer::fire, nanos, TimeUnit.NANOSECONDS));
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
                throw PrivateValues.schedulerClosed();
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
