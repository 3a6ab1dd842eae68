package io.weir.node.state;

import io.weir.protocol.http.Problem;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * Whether what this node knows of the cluster may be out of date, because the node was away: frozen, paused with its machine, or
 * without a turn for long. The control plane moves a time on while the node runs; a node that was away finds that time in the past with
 * its first request, before any other thread has noticed. Thread-safe; nothing takes a lock.
 */
public final class Freshness {
    private static final long CENTURY = 100L * 365 * 24 * 3600 * 1_000_000_000L;

    /** What is answered when a node cannot catch up in time. */
    public static final Problem OUT_OF_DATE =
            Problem.of(503, "node-out-of-date", "This node has not caught up with the cluster; try another node");

    /** Of what nobody else can change. */
    public static final Freshness LASTING = new Freshness();

    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private volatile long until = System.nanoTime() + CENTURY;
    private volatile boolean ended;

    private record Waiting(long sinceNanos, Runnable then) {}

    /** @param nowNanos by {@link System#nanoTime} */
    public boolean isStale(long nowNanos) {
        return nowNanos - until > 0;
    }

    /** What is done after a wait. */
    @FunctionalInterface
    public interface Continuation {
        /** @param current whether the node has caught up; if not, that took too long */
        void run(boolean current);
    }

    /** Runs {@code then} by {@code executor} when the node has caught up, or when that takes too long. */
    public void await(long nowNanos, Executor executor, Continuation then) {
        waiting.add(new Waiting(nowNanos, () -> executor.execute(() -> then.run(!isStale(System.nanoTime())))));
        if (ended) {
            release();
        }
    }

    /** What is known now holds until then; whoever waits goes on. */
    public void extend(long untilNanos) {
        until = untilNanos;
        release();
    }

    /** Those that have waited since before this time wait no longer. */
    public void giveUp(long sinceNanos) {
        for (Waiting first = waiting.peek(); first != null; first = waiting.peek()) {
            if (first.sinceNanos - sinceNanos > 0) {
                return;
            }
            if (waiting.remove(first)) {
                first.then.run();
            }
        }
    }

    /** The node ends: it will not catch up any more. */
    public void end() {
        ended = true;
        release();
    }

    private void release() {
        for (Waiting next = waiting.poll(); next != null; next = waiting.poll()) {
            next.then.run();
        }
    }
}
