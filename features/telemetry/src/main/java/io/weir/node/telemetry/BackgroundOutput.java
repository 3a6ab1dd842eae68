package io.weir.node.telemetry;

import io.weir.node.support.Daemons;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Writes the node's log on a thread of its own. A pipe blocks its writers while its reader stalls, and event loops and actors log too.
 * Each write is one event; those that do not fit into the queue are dropped and counted. Thread-safe.
 */
final class BackgroundOutput extends OutputStream {
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final PrintStream target;
    private final int maxBytes;
    private final LongConsumer onDropped;

    /**
     * @param maxBytes writes are dropped while this many bytes wait
     * @param onDropped gets the number of dropped events when the queue is empty again
     */
    BackgroundOutput(PrintStream target, int maxBytes, LongConsumer onDropped) {
        this.target = target;
        this.maxBytes = maxBytes;
        this.onDropped = onDropped;
    }

    void start() {
        Daemons.start("weir-node-log", this::run);
    }

    private void run() {
        try {
            while (true) {
                tasks.take().run();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void write(int oneByte) {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        if (queuedBytes.get() >= maxBytes) {
            dropped.incrementAndGet();
            return;
        }
        byte[] event = Arrays.copyOfRange(bytes, offset, offset + length);
        queuedBytes.addAndGet(length);
        tasks.add(() -> print(event));
    }

    private void print(byte[] event) {
        target.write(event, 0, event.length);
        target.flush();
        if (queuedBytes.addAndGet(-event.length) == 0 && dropped.get() > 0) {
            onDropped.accept(dropped.getAndSet(0));
        }
    }

    /** Waits until the earlier events are written, but not longer than {@code limit}. */
    void drain(Duration limit) {
        CountDownLatch written = new CountDownLatch(1);
        tasks.add(written::countDown);
        try {
            var _ = written.await(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
