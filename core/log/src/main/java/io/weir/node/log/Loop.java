package io.weir.node.log;

/** One thread that runs tasks in order, and its monotonic clock. */
public interface Loop {
    /** Any thread. */
    void execute(Runnable task);

    void schedule(Runnable task, long delayMillis);

    long millis();
}
