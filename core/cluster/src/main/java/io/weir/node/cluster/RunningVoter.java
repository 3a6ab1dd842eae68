package io.weir.node.cluster;

import io.weir.node.log.FileDisk;
import io.weir.node.log.LogServer;
import io.weir.node.log.Loop;
import io.weir.node.support.Daemons;
import io.weir.node.support.NodeClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread and the files of a {@link LogServer}. Thread-safe. */
final class RunningVoter implements Loop {
    private static final Logger LOG = LoggerFactory.getLogger(RunningVoter.class);

    final FileDisk disk;
    /** Completes when the disk has been read. */
    final CompletableFuture<LogServer> server = new CompletableFuture<>();

    private final NodeClock clock;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, Daemons.named("weir-log"), new ThreadPoolExecutor.DiscardPolicy());

    RunningVoter(FileDisk disk, NodeClock clock) {
        this.disk = disk;
        this.clock = clock;
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Runs the task on the thread, once the disk has been read. */
    void tell(Consumer<LogServer> task) {
        server.thenAccept(own -> execute(() -> task.accept(own)));
    }

    @Override
    public void execute(Runnable task) {
        schedule(task, 0);
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        thread.schedule(() -> run(task), delayMillis, TimeUnit.MILLISECONDS);
    }

    private void run(Runnable task) {
        try {
            if (!thread.isShutdown()) {
                task.run();
            }
        } catch (RuntimeException | Error e) { // the executor would hide it
            LOG.error("a task of the log failed", e);
        }
    }

    @Override
    public long millis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public boolean isMissed(long overdueMillis) {
        return clock.isMissed(TimeUnit.MILLISECONDS.toNanos(overdueMillis));
    }

    /** No further task begins. */
    void stop() {
        thread.shutdown();
    }

    /** Returns when the log is no longer written. The tables can still be read. */
    void awaitStop() {
        stop();
        try {
            thread.awaitTermination(1, TimeUnit.MINUTES);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Blocks. Later reads of the tables fail. */
    void close() {
        awaitStop();
        disk.tables().close();
    }
}
