package io.weir.node.app;

import io.weir.node.cluster.NodeScope;
import io.weir.node.state.StalenessGuard;
import io.weir.node.support.NodeClock;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/** Lets requests wait while the node joins again with a state that it cannot trust. Thread-safe. */
final class RejoinHold {
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final Set<StalenessGuard> guards = new CopyOnWriteArraySet<>();
    private final NodeClock clock;
    private final long maxNanos;
    private final OnDemandTask timer;
    private volatile boolean holds;

    RejoinHold(NodeScope scope, boolean hasRegion) {
        clock = scope.clock();
        maxNanos = hasRegion ? StalenessGuard.MAX_HELD_IN_REGION_NANOS : StalenessGuard.MAX_HELD_NANOS;
        timer = new OnDemandTask(
                "rejoin-hold", INTERVAL, scope.mailbox("weir-rejoin").scheduler(), this::timeOut);
    }

    synchronized void add(StalenessGuard guard) {
        if (guards.add(guard) && holds) {
            guard.hold(System.nanoTime());
        }
    }

    synchronized void set(boolean hold) {
        holds = hold;
        if (hold) {
            guards.forEach(guard -> guard.hold(System.nanoTime()));
            timer.wake();
        } else {
            guards.forEach(StalenessGuard::resume);
        }
    }

    private boolean timeOut() {
        guards.forEach(guard -> guard.timeOutHeld(System.nanoTime(), maxNanos, clock));
        return holds;
    }

    /** The node stops, and never catches up. */
    void end() {
        guards.forEach(StalenessGuard::end);
    }
}
