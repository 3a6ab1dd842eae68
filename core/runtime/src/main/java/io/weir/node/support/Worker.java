package io.weir.node.support;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread whose failures are logged at most once a minute. */
public final class Worker {
    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

    private final ScheduledThreadPoolExecutor thread;
    private final LogThrottle warnings = new LogThrottle();

    public Worker(String name) {
        thread = new ScheduledThreadPoolExecutor(1, Daemons.named(name));
        thread.setRemoveOnCancelPolicy(true);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    public <T> CompletableFuture<T> call(Callable<T> task) {
        return CompletableFuture.completedFuture(task)
                .thenApplyAsync(
                        work -> {
                            try {
                                return work.call();
                            } catch (Exception e) {
                                log(e);
                                throw new CompletionException(e);
                            }
                        },
                        thread);
    }

    public OnDemandTask.Scheduler scheduler(PeriodicWork timers) {
        return OnDemandTask.Scheduler.of(thread, timers);
    }

    private void log(Exception failure) {
        if (warnings.tryAcquire()) {
            LOG.warn("a task of {} failed: {}", Thread.currentThread().getName(), failure.toString());
        }
    }

    public Executor executor() {
        return thread;
    }

    public void stop() {
        thread.shutdown();
        try {
            thread.awaitTermination(2, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
