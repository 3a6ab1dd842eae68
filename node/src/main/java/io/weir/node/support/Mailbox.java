package io.weir.node.support;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks in their order on one thread, so that the state they use needs no locks. It replaces an actor where that state must outlive
 * the actor system. The thread starts with the first task, and a task that fails does not stop it. Thread-safe.
 */
public final class Mailbox implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(Mailbox.class);

    /** Timers get their turn after so many tasks. */
    private static final int BATCH = 100;

    private final ScheduledThreadPoolExecutor thread;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Runnable drain = this::drain;

    public Mailbox(String name) {
        thread = new ScheduledThreadPoolExecutor(1, Daemons.named(name), new ThreadPoolExecutor.DiscardPolicy());
        thread.setRemoveOnCancelPolicy(true);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** While the thread is busy, this takes no lock. */
    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        wake();
    }

    private void wake() {
        if (!scheduled.get() && !scheduled.getAndSet(true)) {
            thread.execute(drain);
        }
    }

    private void drain() {
        for (int i = 0; i < BATCH && !tasks.isEmpty() && !thread.isShutdown(); i++) {
            run(tasks.remove());
        }
        scheduled.set(false);
        if (!tasks.isEmpty()) {
            wake();
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) { // the executor would hide it
            LOG.error("a task of {} failed", Thread.currentThread().getName(), e);
        }
    }

    /** Its tasks run on the same thread. */
    public OnDemandTask.Scheduler scheduler() {
        OnDemandTask.Scheduler timer = OnDemandTask.Scheduler.of(thread);
        return (task, delay) -> timer.schedule(() -> run(task), delay);
    }

    /** Later tasks are dropped. Does not wait. */
    public void stop() {
        thread.shutdown();
    }
}
