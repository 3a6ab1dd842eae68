package io.weir.node.app;

import io.weir.node.support.NodeClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an incarnation of a node, and starts a new one whenever it is removed from the cluster. A stop request also takes effect between
 * two of them and while the next one starts.
 */
final class RejoinLoop {
    /** One incarnation of the node. */
    interface Node {
        /** @return the exit status, as in {@link WeirNode#run} */
        int run() throws IOException;

        /** Stops the node, now or as soon as it has started. Any thread. */
        void leave();

        /** The same, without an orderly shutdown. */
        void abort();
    }

    private static final long RECENT_NANOS = Duration.ofMinutes(2).toNanos();

    /** Faults of the network often come in pairs. */
    private static final int WITHOUT_PAUSE = 2;

    private static final int MAX_DOUBLINGS = 3;
    private static final Logger LOG = LoggerFactory.getLogger(RejoinLoop.class);

    private final Deque<Long> removedNanos = new ArrayDeque<>();
    private final CompletableFuture<Void> stopRequest = new CompletableFuture<>();
    private volatile Node current;
    private final boolean rejoins;
    private final NodeClock clock;
    private final boolean backsOff;
    /** How the node was told to end; null until then. */
    private volatile @Nullable Consumer<Node> ending;

    /**
     * @param rejoins whether to restart a removed node
     * @param backsOff false between regions, where removals in a row come from the link, and a pause would only fail the held requests
     */
    RejoinLoop(Node first, boolean rejoins, boolean backsOff, NodeClock clock) {
        this.clock = clock;
        this.backsOff = backsOff;
        this.current = first;
        this.rejoins = rejoins;
    }

    /** @return 0 if stopped on request, otherwise the last node's exit status */
    int run(Supplier<Node> next) throws IOException {
        int ended = current.run();
        while ((ended == WeirNode.REMOVED_BY_OTHERS && rejoins || ended == WeirNode.REPLACED) && ending == null) {
            if (ended == WeirNode.REMOVED_BY_OTHERS && backsOff) {
                backOff();
            }
            Node again = next.get();
            current = again;
            Consumer<Node> end = ending;
            if (end != null) { // the stop may have gone to the previous node
                end.accept(again);
            }
            ended = again.run();
        }
        return ending == null ? ended : 0;
    }

    /** A start takes CPU from the other nodes, and its lack is the usual reason for one removal after the other. */
    private void backOff() {
        long now = clock.nanos();
        removedNanos.removeIf(earlier -> now - earlier > RECENT_NANOS);
        removedNanos.add(now);
        Duration pause = pause(removedNanos.size());
        if (!pause.isZero()) {
            LOG.warn(
                    "removed {} times within two minutes: this node joins again in {} s",
                    removedNanos.size(),
                    pause.toSeconds());
            stopRequest
                    .copy()
                    .completeOnTimeout(null, pause.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    static Duration pause(int recentRemovals) {
        return recentRemovals <= WITHOUT_PAUSE
                ? Duration.ZERO
                : Duration.ofSeconds(2L << Math.min(MAX_DOUBLINGS, recentRemovals - WITHOUT_PAUSE - 1));
    }

    /** Any thread. */
    void stop() {
        end(Node::leave);
    }

    /** Any thread. */
    void abort() {
        end(Node::abort);
    }

    private void end(Consumer<Node> how) {
        ending = how;
        stopRequest.complete(null);
        how.accept(current);
    }
}
