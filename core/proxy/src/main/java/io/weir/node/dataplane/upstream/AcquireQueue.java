package io.weir.node.dataplane.upstream;

import io.weir.node.dataplane.upstream.UpstreamPools.ConnectionRequester;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * One loop's FIFO queue of requests for a connection to one endpoint. It starves if other loops hold all connections,
 * since no local exchange can then free one. Confined to its loop.
 */
final class AcquireQueue {
    private final EndpointConnectionLimit gate;
    private final ArrayDeque<PendingAcquire> waiting = new ArrayDeque<>();
    private boolean starving;

    AcquireQueue(EndpointConnectionLimit gate) {
        this.gate = gate;
    }

    /**
     * Enqueues the request; returns false if the queue is full.
     *
     * @param max the limit across all loops
     * @param alone whether this loop has no connection
     */
    boolean join(PendingAcquire wait, int max, boolean alone) {
        if (!gate.tryWait(max)) {
            return false;
        }
        waiting.add(wait);
        starve(alone);
        gate.makeRoom();
        return true;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** The first request that has not been abandoned, or null. */
    @Nullable
    PendingAcquire next() {
        PendingAcquire next = waiting.pollFirst();
        while (next != null) {
            gate.waitEnded();
            if (next.isWanted()) {
                return next;
            }
            next = waiting.pollFirst();
        }
        starve(false);
        return null;
    }

    boolean forget(PendingAcquire wait) {
        boolean waited = waiting.removeFirstOccurrence(wait);
        if (waited) {
            gate.waitEnded();
            starve(starving && !waiting.isEmpty());
        }
        return waited;
    }

    /** Called when this loop has or is opening a connection. */
    void markServed() {
        starve(false);
    }

    /** Called when this loop loses a connection; {@code alone} if it was the last. */
    void lost(boolean alone) {
        starve(starving || alone && !waiting.isEmpty());
    }

    private void starve(boolean now) {
        if (starving != now) {
            starving = now;
            gate.setStarved(now);
        }
    }

    /** Whether another loop is starving and should be given a slot. */
    boolean othersStarve() {
        return !starving && gate.hasStarvedLoop();
    }

    /** One request for a connection. */
    record PendingAcquire(ConnectionRequester taker, long ticket) {
        boolean isWanted() {
            return taker.wantsConnection(ticket);
        }

        void fail(UpstreamFailure failure) {
            if (isWanted()) {
                taker.onNoConnection(failure);
            }
        }
    }
}
