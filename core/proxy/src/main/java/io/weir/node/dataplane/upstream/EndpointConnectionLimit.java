package io.weir.node.dataplane.upstream;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits a node's connections to one endpoint. This is the only pool state that loops share, and is touched on open and
 * close, not on reuse. Thread-safe.
 */
final class EndpointConnectionLimit {
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger starving = new AtomicInteger();
    private final List<EndpointPool> pools = new CopyOnWriteArrayList<>();

    /** The loops that use it. Guarded by its entry in {@link UpstreamPools.ConnectionLimits}. */
    private int users;

    EndpointConnectionLimit retain() {
        users++;
        return this;
    }

    /** Returns whether that was the last user. */
    boolean release() {
        return --users == 0;
    }

    void join(EndpointPool pool) {
        pools.add(pool);
    }

    void leave(EndpointPool pool) {
        pools.remove(pool);
    }

    /** @param max 0: unbounded */
    boolean tryOpen(int max) {
        if (max == 0) {
            open.incrementAndGet();
            return true;
        }
        int now = open.get();
        while (now < max) {
            if (open.compareAndSet(now, now + 1)) {
                return true;
            }
            now = open.get();
        }
        return false;
    }

    /** @param max 0: unbounded */
    boolean hasRoom(int max) {
        return max == 0 || open.get() < max;
    }

    void closed() {
        open.decrementAndGet();
        if (waiting.get() > 0) {
            pools.forEach(EndpointPool::serveSoon);
        }
    }

    /** Of all loops, over HTTP/1.1. */
    int idleConnections() {
        int sum = 0;
        for (EndpointPool pool : pools) {
            sum += pool.idleConnections();
        }
        return sum;
    }

    boolean tryWait(int max) {
        if (waiting.incrementAndGet() <= max) {
            return true;
        }
        waiting.decrementAndGet();
        return false;
    }

    /** Call after {@link #tryWait} to reclaim idle or recently closed connections on all loops. */
    void makeRoom() {
        pools.forEach(EndpointPool::makeRoomSoon);
    }

    void waitEnded() {
        waiting.decrementAndGet();
    }

    boolean hasWaiters() {
        return waiting.get() > 0;
    }

    /** Whether a waiting loop has no connection at all. */
    boolean hasStarvedLoop() {
        return starving.get() > 0;
    }

    void setStarved(boolean begins) {
        starving.addAndGet(begins ? 1 : -1);
    }
}
