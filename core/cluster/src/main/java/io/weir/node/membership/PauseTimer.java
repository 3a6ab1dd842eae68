package io.weir.node.membership;

import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.support.NodeClock;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.jspecify.annotations.Nullable;

/** The one timer by which a node notices that it was held up. It runs on the scheduler's own thread. Thread-safe. */
final class PauseTimer {
    static final Duration INTERVAL = Duration.ofMillis(500);

    /** While requests wait for the node to catch up. */
    private static final Duration CATCH_UP_INTERVAL = Duration.ofMillis(50);

    final Downing.Overload overload = new Downing.Overload(System.nanoTime());
    private final NodeClock clock;
    private final OnDemandTask catchUp;
    private @Nullable PauseDetector detector;

    PauseTimer(ActorSystem<?> system) {
        clock = NodeScope.clock(system);
        catchUp = Periodic.onDemand(system, "catch-up", CATCH_UP_INTERVAL, this::detect);
        Periodic.start(
                system,
                "pause-detector",
                INTERVAL,
                INTERVAL,
                this::tick,
                ExecutionContexts.fromExecutor(Runnable::run));
    }

    synchronized void add(PauseDetector added) {
        detector = added;
        detect();
    }

    synchronized void reconnected() {
        if (detector != null) {
            detect();
            detector.reconnected(System.nanoTime());
            catchUp.wake();
        }
    }

    private void tick() {
        overload.tick(System.nanoTime());
        if (detect()) {
            catchUp.wake();
        }
    }

    private synchronized boolean detect() {
        if (detector == null) {
            return false;
        }
        detector.tick(System.nanoTime(), clock.millis());
        return detector.isCatchingUp();
    }
}
