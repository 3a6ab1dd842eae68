package io.weir.node.support;

import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the process when a thread fails without which the node would only run in part. */
public final class EssentialThreads {
    private static final Logger LOG = LoggerFactory.getLogger(EssentialThreads.class);

    /** The status that the JVM also uses when the heap is exhausted. */
    private static final int EXIT_STATUS = 3;

    private static volatile @Nullable IntConsumer halt;

    private EssentialThreads() {}

    /**
     * Called by a process that is one node. Until then a failure is only logged and thrown.
     *
     * @param endProcess gets the exit status
     */
    public static void endProcessOnFailure(IntConsumer endProcess) {
        halt = endProcess;
    }

    /** Runs the whole work of the current thread. */
    public static void run(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            fail(e);
            throw e;
        }
    }

    private static void fail(Throwable cause) {
        try {
            LOG.error(
                    "the thread {} failed, and the node cannot work without it: the process ends",
                    Thread.currentThread().getName(),
                    cause);
        } finally {
            IntConsumer endProcess = halt;
            if (endProcess != null) {
                endProcess.accept(EXIT_STATUS);
            }
        }
    }
}
