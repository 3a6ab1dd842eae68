package io.weir.node.cluster;

import io.weir.node.support.RepeatedTask;
import java.time.Duration;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import scala.concurrent.ExecutionContext;

/** Periodic work outside of actors. Missed runs are not made up for, and a failed run does not end the series. */
public final class Periodic {
    private Periodic() {}

    /** @param first the delay of the first run */
    public static Cancellable start(
            ActorSystem<?> system,
            String name,
            Duration first,
            Duration interval,
            Runnable task,
            ExecutionContext executor) {
        return system.scheduler().scheduleWithFixedDelay(first, interval, new RepeatedTask(name, task), executor);
    }
}
