package io.weir.node.configuration;

import io.weir.node.support.NodeClock;
import java.time.Duration;

/** A deadline that can be moved. Thread-safe. */
final class Deadline {
    private final NodeClock clock;
    private final Runnable onMissed;
    private Runnable cancelTimer = () -> {};
    private boolean cancelled;

    /** @param onMissed must not block */
    Deadline(NodeClock clock, Runnable onMissed) {
        this.clock = clock;
        this.onMissed = onMissed;
    }

    /** Has no effect after {@link #cancel}. */
    synchronized void setAfter(Duration time) {
        cancelTimer.run();
        if (!cancelled) {
            cancelTimer = clock.onDeadline(time, onMissed);
        }
    }

    synchronized void cancel() {
        cancelled = true;
        cancelTimer.run();
    }
}
