package io.weir.node.cluster;

import io.weir.node.support.PeriodicWork;
import io.weir.node.support.RepeatedTask;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import scala.concurrent.ExecutionContext;

/** Periodic work outside of actors, listed in {@link PeriodicWork}. Missed runs are not made up for, and a failed run does not end the series. */
public final class Periodic {
    private Periodic() {}

    /** For a short task that does not block. The first run is after one interval. */
    public static void start(ActorSystem<?> system, String name, Duration interval, Runnable task) {
        start(system, name, interval, interval, task, system.executionContext());
    }

    public static void startBlocking(ActorSystem<?> system, String name, Duration interval, Runnable task) {
        start(system, name, interval, interval, task, system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    /** @param first the delay of the first run */
    public static void start(
            ActorSystem<?> system,
            String name,
            Duration first,
            Duration interval,
            Runnable task,
            ExecutionContext executor) {
        system.scheduler()
                .scheduleWithFixedDelay(
                        first, PeriodicWork.register(name, interval), new RepeatedTask(name, task), executor);
    }
}
