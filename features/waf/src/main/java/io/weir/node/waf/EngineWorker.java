package io.weir.node.waf;

import io.weir.node.support.Daemons;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** An engine process, which is started again when it has ended, and the thread that waits for it. Confined to the pool's thread. */
final class EngineWorker {
    private static final long FIRST_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_DOUBLINGS = 6;

    private final String library;
    private final Executor pool;
    private final Consumer<String> onFailure;
    private final LongSupplier growthBytes;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.named("weir-waf-worker"));

    private @Nullable EngineProcess process;
    private boolean busy;
    private boolean overdue;
    private int failuresInRow;

    /** When the running call is overdue, or else when the back-off ends. */
    private long dueNanos = System.nanoTime();

    /** The pool's version of the rules that the process has loaded; 0 for none. */
    long version;

    interface Call<T> {
        T on(EngineProcess engine) throws IOException;
    }

    /**
     * @param onFailure gets the cause when a process has crashed or was killed
     * @param growthBytes after which a process is replaced
     */
    EngineWorker(String library, Executor pool, Consumer<String> onFailure, LongSupplier growthBytes) {
        this.growthBytes = growthBytes;
        this.library = library;
        this.pool = pool;
        this.onFailure = onFailure;
    }

    boolean isBusy() {
        return busy;
    }

    boolean isFree(long now) {
        return !busy && now - dueNanos >= 0;
    }

    /** Both callbacks run on the pool's thread. After the time limit, {@code failed} gets a {@link TimeoutException}. */
    <T> void run(Duration limit, Call<T> call, Consumer<T> done, Consumer<Exception> failed) {
        EngineProcess engine;
        try {
            engine = process == null ? start() : process;
        } catch (IOException e) {
            crashed("could not start: " + e.getMessage());
            failed.accept(e);
            return;
        }
        busy = true;
        overdue = false;
        dueNanos = System.nanoTime() + limit.toNanos();
        long maxGrowth = growthBytes.getAsLong();
        thread.execute(() -> {
            try {
                T result = call.on(engine);
                boolean outgrown = engine.hasGrownBy(maxGrowth);
                pool.execute(() -> {
                    done.accept(result);
                    release();
                    if (outgrown) {
                        discard();
                    }
                });
            } catch (IOException | RuntimeException | LinkageError e) {
                pool.execute(() -> failed.accept(abandon(e)));
            }
        });
    }

    private EngineProcess start() throws IOException {
        EngineProcess started = new EngineProcess(library);
        process = started;
        started.onExit()
                .thenAcceptAsync(
                        ended -> {
                            if (started.equals(process) && !busy) {
                                crashed("ended with status " + ended.exitValue());
                            }
                        },
                        pool);
        return started;
    }

    private void release() {
        busy = false;
        dueNanos = System.nanoTime();
        if (overdue || (process != null && !process.isAlive())) {
            discard();
        }
    }

    private Exception abandon(Throwable failure) {
        release();
        if (failure instanceof RulesException rejected) {
            discard();
            return rejected;
        }
        crashed(overdue ? "was killed because it exceeded its time" : "crashed");
        return overdue ? new TimeoutException("it took too long") : new IOException("its process ended", failure);
    }

    private void crashed(String cause) {
        discard();
        backOff();
        onFailure.accept(cause);
    }

    void backOff() {
        dueNanos = System.nanoTime() + (FIRST_BACKOFF_NANOS << Math.min(failuresInRow++, MAX_DOUBLINGS));
    }

    void resetBackoff() {
        failuresInRow = 0;
    }

    /** Native code cannot be interrupted. */
    void killIfOverdue(long now) {
        if (busy && !overdue && now - dueNanos > 0 && process != null) {
            overdue = true;
            process.close();
        }
    }

    private void discard() {
        if (process != null) {
            process.close();
        }
        process = null;
        version = 0;
    }

    void close() {
        discard();
        thread.shutdown();
    }
}
