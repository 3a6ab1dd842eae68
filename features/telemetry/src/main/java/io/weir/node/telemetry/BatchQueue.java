package io.weir.node.telemetry;

import io.weir.node.support.EssentialThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A bounded queue with a thread that sends its items in batches. Adding never waits: what does not fit is dropped and counted. */
final class BatchQueue<T> {
    private static final Logger LOG = LoggerFactory.getLogger(BatchQueue.class);
    private static final int MAX_BATCH = 512;
    private static final long MAX_PAUSE_NANOS = 5_000_000_000L;

    private final Queue<T> items = new ConcurrentLinkedQueue<>();
    private final AtomicInteger size = new AtomicInteger();
    private final LongAdder dropped = new LongAdder();
    private final int capacity;
    private final int batchSize;
    private final long delayNanos;
    private final Predicate<List<T>> sender;
    private final Thread thread;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile boolean closing;
    private volatile boolean asleep;

    /** @param sender may block; returns whether the batch was delivered */
    BatchQueue(String name, int capacity, Duration delay, Predicate<List<T>> sender) {
        this.capacity = capacity;
        this.batchSize = Math.min(MAX_BATCH, (capacity + 1) / 2);
        this.delayNanos = delay.toNanos();
        this.sender = sender;
        thread = new Thread(() -> EssentialThreads.run(this::run), name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Whether an item may be added; if not, it counts as dropped. Each thread may exceed the capacity by one. */
    boolean admits() {
        boolean room = size.get() < capacity;
        if (!room) {
            dropped.increment();
        }
        return room;
    }

    /** Call after {@link #admits}, which saves building an item that would be dropped. */
    void add(T item) {
        items.add(item);
        int count = size.incrementAndGet();
        if (count == batchSize || count == 1 && asleep) {
            LockSupport.unpark(thread);
        }
    }

    long dropped() {
        return dropped.sum();
    }

    private void run() {
        long pauseNanos = 0;
        while (!closing || !items.isEmpty()) {
            asleep = true;
            while (!closing && size.get() <= 0) {
                LockSupport.park(this);
            }
            asleep = false;
            if (!closing && (pauseNanos > 0 || size.get() < batchSize)) {
                LockSupport.parkNanos(this, Math.max(delayNanos, pauseNanos));
            }
            List<T> batch = new ArrayList<>();
            while (batch.size() < batchSize && !items.isEmpty()) {
                batch.add(items.remove());
            }
            size.addAndGet(-batch.size());
            if (batch.isEmpty() || send(batch)) {
                pauseNanos = 0;
            } else {
                dropped.add(batch.size());
                pauseNanos = Math.min(MAX_PAUSE_NANOS, 2 * Math.max(delayNanos, pauseNanos));
            }
        }
        ended.complete(true);
    }

    private boolean send(List<T> batch) {
        try {
            return sender.test(batch);
        } catch (RuntimeException e) {
            LOG.error("{} could not send a batch", thread.getName(), e);
            return false;
        }
    }

    /** Sends what is left and ends the thread. */
    CompletableFuture<?> close() {
        closing = true;
        LockSupport.unpark(thread);
        return ended;
    }
}
