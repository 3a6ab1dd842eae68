package io.weir.node.app;

import io.weir.node.support.Parallelism;
import io.weir.policy.api.BoundedWork;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The pool for work too slow for an event loop: password hashes and signatures. It has one thread per core and a queue
 * short enough for tasks to run before their requests time out. Excess tasks are rejected.
 */
final class CryptoWorkers {
    /** At 50 ms per password the last task waits about 1.6 s, a third of the time an exchange may wait. */
    private static final int WAITING_PER_CORE = 32;

    private CryptoWorkers() {}

    static ExecutorService start() {
        int cores = Parallelism.ofProcess().cores();
        ThreadPoolExecutor workers = new ThreadPoolExecutor(
                cores,
                cores,
                30,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(WAITING_PER_CORE * cores),
                Thread.ofPlatform()
                        .name("weir-worker")
                        .daemon()
                        .stackSize(BoundedWork.STACK_BYTES)
                        .factory());
        workers.allowCoreThreadTimeOut(true);
        return workers;
    }
}
