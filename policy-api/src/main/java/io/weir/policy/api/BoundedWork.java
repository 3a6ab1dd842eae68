package io.weir.policy.api;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks on shared workers with bounded concurrency and its own bounded queue, so that short tasks (signatures) can
 * have a longer queue than slow ones. Thread-safe, never blocks.
 */
public final class BoundedWork {
    /** The stack of a worker. Validating the deepest body that a policy can allow takes about 1 MiB. */
    public static final long STACK_BYTES = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(BoundedWork.class);

    private final Executor workers;
    private final int parallel;
    private final int max;
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger activeWorkers = new AtomicInteger();

    /**
     * @param parallel the maximum number of workers
     * @param max the queue limit
     */
    public BoundedWork(Executor workers, int parallel, int max) {
        this.workers = workers;
        this.parallel = parallel;
        this.max = max;
    }

    /** Returns false if the task was rejected because of overload. */
    public boolean trySubmit(Runnable work) {
        if (waiting.incrementAndGet() > max) {
            waiting.decrementAndGet();
            return false;
        }
        queue.add(work);
        if (begin() || !queue.remove(work)) {
            return true;
        }
        waiting.decrementAndGet();
        return false;
    }

    /** Computes a result on a worker and passes it to {@code then} on {@code loop}. Returns false on overload. */
    public <T> boolean trySubmit(Supplier<T> work, Executor loop, Consumer<T> then) {
        return trySubmit(() -> {
            T result = work.get();
            loop.execute(() -> then.accept(result));
        });
    }

    /** Returns false if no worker is running or could be started. */
    private boolean begin() {
        int now = activeWorkers.get();
        while (now < parallel) {
            if (activeWorkers.compareAndSet(now, now + 1)) {
                return startWorker();
            }
            now = activeWorkers.get();
        }
        return true;
    }

    private boolean startWorker() {
        try {
            workers.execute(this::work);
            return true;
        } catch (RejectedExecutionException _) {
            return activeWorkers.decrementAndGet() > 0;
        }
    }

    private void work() {
        try {
            for (Runnable next = queue.poll(); next != null; next = queue.poll()) {
                waiting.decrementAndGet();
                attempt(next);
            }
        } finally {
            activeWorkers.decrementAndGet();
            // A task may have been added after the last poll, while all workers seemed busy.
            if (!queue.isEmpty()) {
                begin();
            }
        }
    }

    /** Client input may overflow the stack, even during class initialization, which breaks that class permanently. */
    private static void attempt(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            LOG.error("work for a request failed", e);
        }
    }
}
