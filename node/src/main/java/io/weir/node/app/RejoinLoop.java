package io.weir.node.app;

import java.io.IOException;
import java.util.function.Supplier;

/**
 * Runs a node and starts a new one whenever it is removed from the cluster. A stop request also takes effect between
 * two nodes and while the next one starts.
 */
final class RejoinLoop {
    /** One incarnation of the node. */
    interface Node {
        /** @return the exit status, as in {@link WeirNode#run} */
        int run() throws IOException;

        /** Stops the node, now or as soon as it has started. Any thread. */
        void leave();

        /** Any thread. */
        default void reopenLogs() {}
    }

    private volatile Node current;
    private final boolean rejoins;
    private volatile boolean stopped;

    /** @param rejoins whether to restart a removed node */
    RejoinLoop(Node first, boolean rejoins) {
        this.current = first;
        this.rejoins = rejoins;
    }

    /** @return 0 if stopped on request, otherwise the last node's exit status */
    int run(Supplier<Node> next) throws IOException {
        int ended = current.run();
        while (ended == WeirNode.REMOVED_BY_OTHERS && rejoins && !stopped) {
            Node again = next.get();
            current = again;
            if (stopped) { // the stop may have gone to the previous node
                again.leave();
            }
            ended = again.run();
        }
        return stopped ? 0 : ended;
    }

    /** Any thread. */
    void stop() {
        stopped = true;
        current.leave();
    }

    void reopenLogs() {
        current.reopenLogs();
    }
}
