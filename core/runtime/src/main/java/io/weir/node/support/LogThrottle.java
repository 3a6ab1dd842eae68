package io.weir.node.support;

import java.util.concurrent.TimeUnit;

/** Limits a recurring log message to one a minute. Threads that ask at the same moment may each log it. */
public final class LogThrottle {
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private volatile long quietUntilNanos = System.nanoTime();

    /** Whether to log now. If so, the next minute is quiet. */
    public boolean tryAcquire() {
        long now = System.nanoTime();
        if (now - quietUntilNanos < 0) {
            return false;
        }
        quietUntilNanos = now + INTERVAL_NANOS;
        return true;
    }
}
