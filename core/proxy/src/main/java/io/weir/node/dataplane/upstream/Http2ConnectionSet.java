package io.weir.node.dataplane.upstream;

import io.weir.node.dataplane.upstream.AcquireQueue.PendingAcquire;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One loop's HTTP/2 connections to one endpoint, and the requests waiting for one to open. The oldest with capacity is
 * used first, to keep their number low. Confined to its loop.
 */
final class Http2ConnectionSet {
    /** The assumed stream limit until it is known: the minimum recommended by RFC 9113 §6.5.2. */
    private static final int DEFAULT_MAX_STREAMS = 100;

    private final List<Http2UpstreamConnection> open = new ArrayList<>(2);
    private final ArrayDeque<PendingAcquire> arriving = new ArrayDeque<>();
    private int openings;
    private int room = DEFAULT_MAX_STREAMS;

    @Nullable
    Http2UpstreamConnection withRoom() {
        for (int i = 0; i < open.size(); i++) {
            if (open.get(i).hasRoom()) {
                return open.get(i);
            }
        }
        return null;
    }

    /** Whether the endpoint currently allows no streams, so that another connection would not help. */
    boolean allowsNoStreams() {
        for (int i = 0; i < open.size(); i++) {
            if (open.get(i).allowsNoStreams()) {
                return true;
            }
        }
        return false;
    }

    /** Whether the connections being opened will have capacity for another request. */
    boolean willHaveRoom() {
        return arriving.size() < (long) openings * room;
    }

    void await(PendingAcquire wait) {
        arriving.addLast(wait);
    }

    boolean forget(PendingAcquire wait) {
        return arriving.removeFirstOccurrence(wait);
    }

    void opening() {
        openings++;
    }

    /** Ends a connection attempt and returns all waiters, to be dispatched again. */
    List<PendingAcquire> openingEnded() {
        openings--;
        List<PendingAcquire> waits = new ArrayList<>(arriving);
        arriving.clear();
        return waits;
    }

    void add(Http2UpstreamConnection connection) {
        open.add(connection);
        room = Math.max(1, connection.maxStreams());
    }

    void remove(Http2UpstreamConnection connection) {
        open.remove(connection);
    }

    void closeIdle() {
        for (Http2UpstreamConnection connection : List.copyOf(open)) {
            if (connection.isIdle()) {
                connection.retire();
            }
        }
    }

    void retireAll() {
        List.copyOf(open).forEach(Http2UpstreamConnection::retire);
    }

    /** Retires the oldest connection to free a slot for another loop. */
    void retireOldest() {
        if (!open.isEmpty()) {
            open.getFirst().retire();
        }
    }
}
