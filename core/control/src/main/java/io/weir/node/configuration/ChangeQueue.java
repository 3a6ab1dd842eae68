package io.weir.node.configuration;

import io.weir.node.support.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * The changes that wait on this node. They are applied one batch at a time. A change leaves the queue when its time is over, and costs
 * nothing more: otherwise clients that retry would keep the node busy with changes that are too late. Thread-safe.
 */
final class ChangeQueue<T> {
    private static final int MAX_WAITING = 256;

    private final NodeClock clock;
    private final Executor blocking;
    private final BiPredicate<T, T> canShareBatch;
    private final Consumer<List<T>> apply;

    /** In the order of arrival, each with what cancels its deadline. */
    private final Map<T, Runnable> waiting = new LinkedHashMap<>();

    private boolean running;

    /** @param apply may block, and does not throw */
    ChangeQueue(NodeClock clock, Executor blocking, BiPredicate<T, T> canShareBatch, Consumer<List<T>> apply) {
        this.clock = clock;
        this.blocking = blocking;
        this.canShareBatch = canShareBatch;
        this.apply = apply;
    }

    /**
     * @param change equal to no other
     * @param onExpiry runs if the change is not begun in time
     * @return false if the queue is full
     */
    synchronized boolean add(T change, Duration maxWait, Runnable onExpiry) {
        if (waiting.size() >= MAX_WAITING) {
            return false;
        }
        waiting.put(change, clock.onDeadline(maxWait, () -> {
            if (remove(change)) {
                onExpiry.run();
            }
        }));
        if (!running) {
            running = true;
            blocking.execute(this::drain);
        }
        return true;
    }

    private synchronized boolean remove(T change) {
        return waiting.remove(change) != null;
    }

    private void drain() {
        for (List<T> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
            apply.accept(batch);
        }
    }

    private synchronized List<T> nextBatch() {
        List<T> batch = new ArrayList<>();
        for (Iterator<Map.Entry<T, Runnable>> all = waiting.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<T, Runnable> next = all.next();
            if (batch.stream().allMatch(taken -> canShareBatch.test(taken, next.getKey()))) {
                batch.add(next.getKey());
                next.getValue().run();
                all.remove();
            }
        }
        running = !batch.isEmpty();
        return batch;
    }
}
