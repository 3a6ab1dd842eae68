package io.weir.node.log;

/** One thread that runs tasks in order, and its monotonic clock. */
public interface Loop {
    /** Any thread. */
    void execute(Runnable task);

    void schedule(Runnable task, long delayMillis);

    long millis();

    /** Whether a wait counts as failed, this long after its deadline. The time is negative before the deadline. */
    default boolean isMissed(long overdueMillis) {
        return overdueMillis >= 0;
    }
}
