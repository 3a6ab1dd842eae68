package io.weir.node.support;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task for a scheduler. Schedulers stop repeating a task that has failed once, for example on a full disk; this one logs
 * its failure, at most once a minute, and runs again. Runs must not overlap.
 */
public final class RepeatedTask implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RepeatedTask.class);

    private final String name;
    private final Runnable task;
    private final PeriodicWork.Timer work;
    private final LogThrottle warnings = new LogThrottle();

    public RepeatedTask(PeriodicWork timers, String name, Runnable task) {
        this.name = name;
        this.task = task;
        this.work = timers.of(name);
    }

    @Override
    public void run() {
        work.countRun();
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            if (warnings.tryAcquire()) {
                LOG.warn("the task {} failed and will run again: {}", name, e.toString());
                LOG.debug("the failure of the task {}", name, e);
            }
        }
    }
}
