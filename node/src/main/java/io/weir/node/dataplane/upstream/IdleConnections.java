package io.weir.node.dataplane.upstream;

import io.weir.node.dataplane.loop.LoopTimer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** One loop's idle HTTP/1.1 connections to one endpoint. LIFO, so that surplus ones expire. Confined to its loop. */
final class IdleConnections {
    private static final long CLOSING_NANOS = 2_000_000_000L;

    private final LoopTimer timer;
    private final ArrayDeque<UpstreamConnection> idle = new ArrayDeque<>();

    IdleConnections(LoopTimer timer) {
        this.timer = timer;
    }

    /** Null if none is still open. */
    @Nullable
    UpstreamConnection take() {
        UpstreamConnection connection = idle.pollLast();
        while (connection != null && !connection.isOpen()) {
            connection = idle.pollLast();
        }
        if (connection != null) {
            timer.clear(connection.idle());
        }
        return connection;
    }

    /** @param nanos the idle timeout */
    void add(UpstreamConnection connection, long nanos) {
        idle.addLast(connection);
        timer.set(connection.idle(), System.nanoTime() + nanos);
    }

    void closeAll() {
        UpstreamConnection old = take();
        while (old != null) {
            old.close();
            old = take();
        }
    }

    /** False: there is none. */
    boolean closeOldest() {
        UpstreamConnection oldest = idle.pollFirst();
        if (oldest != null) {
            oldest.close();
        }
        return oldest != null;
    }

    /** Limits the time a closing connection may take to flush. */
    void closesSoon(UpstreamConnection connection) {
        timer.set(connection.idle(), System.nanoTime() + CLOSING_NANOS);
    }

    void closed(UpstreamConnection connection) {
        timer.remove(connection.idle());
        idle.removeFirstOccurrence(connection);
    }
}
