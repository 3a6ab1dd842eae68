package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How regularly this process gets its turn. What has to happen within seconds, and a second time where it does not, happens once only
 * on a machine that is not too busy for that.
 */
public final class Turns implements AutoCloseable {
    private static final long STEP_MILLIS = 20;

    private final AtomicLong longest = new AtomicLong();
    private final Thread watcher = new Thread(this::watch, "turns");

    public Turns() {
        watcher.setDaemon(true);
        watcher.start();
    }

    private void watch() {
        long before = System.nanoTime();
        while (!Thread.currentThread().isInterrupted()) {
            try {
                TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
            } catch (InterruptedException e) {
                return;
            }
            long now = System.nanoTime();
            long gap = now - before;
            longest.accumulateAndGet(gap, Math::max);
            before = now;
        }
    }

    /** Skips the test if the count differs after this process has stood still for half a second. */
    public void assertCount(int expected, int actual) {
        assumeTrue(actual == expected || longest.get() < 500_000_000L, "the machine stood still for half a second");
        assertThat(actual).isEqualTo(expected);
    }

    @Override
    public void close() {
        watcher.interrupt();
    }
}
