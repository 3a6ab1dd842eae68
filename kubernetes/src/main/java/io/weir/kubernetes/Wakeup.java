package io.weir.kubernetes;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Lets one thread sleep until the earliest time that somebody has asked for. Thread-safe. */
final class Wakeup {
    private boolean set;
    private long dueNanos;

    synchronized void after(Duration delay) {
        long nanos = System.nanoTime() + delay.toNanos();
        if (!set || nanos - dueNanos < 0) {
            set = true;
            dueNanos = nanos;
            notifyAll();
        }
    }

    synchronized void await() throws InterruptedException {
        while (!set || dueNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, set ? dueNanos - System.nanoTime() : Long.MAX_VALUE);
        }
        set = false;
    }
}
