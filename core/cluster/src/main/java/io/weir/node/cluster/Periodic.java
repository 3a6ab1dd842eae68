package io.weir.node.cluster;

import io.weir.node.support.Daemons;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.PeriodicWork;
import io.weir.node.support.RepeatedTask;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import scala.concurrent.ExecutionContext;

/** Periodic work outside of actors, listed in {@link PeriodicWork}. Missed runs are not made up for, and a failed run does not end the series. */
public final class Periodic {
    private Periodic() {}

    /** A timer that runs only while it has work, for a short task that does not block. */
    public static OnDemandTask onDemand(ActorSystem<?> system, String name, Duration interval, BooleanSupplier task) {
        return new OnDemandTask(name, interval, scheduler(system), task);
    }

    public static OnDemandTask onDemandBlocking(
            ActorSystem<?> system, String name, Duration interval, BooleanSupplier task) {
        return new OnDemandTask(
                name, interval, scheduler(system, system.dispatchers().lookup(DispatcherSelector.blocking())), task);
    }

    /** For a task that may block for long. Each run has a thread of its own. */
    public static OnDemandTask onDemandOnThread(
            ActorSystem<?> system, String name, Duration interval, BooleanSupplier task) {
        OnDemandTask.Scheduler timer = scheduler(system);
        OnDemandTask.Scheduler onThread =
                (run, delay) -> timer.schedule(() -> Daemons.start("weir-" + name, run), delay);
        return new OnDemandTask(name, interval, OnDemandTask.Scheduler.listed(timer.timers(), onThread), task);
    }

    /** Sends the message for each wake-up, unless it still waits in the mailbox: an actor that is behind would otherwise never catch up. */
    public static <M> OnDemandTask onDemand(ActorContext<M> actor, String name, Duration interval, M tick) {
        AtomicBoolean waits = new AtomicBoolean();
        return onDemand(actor.getSystem(), name, interval, () -> {
            if (!waits.getAndSet(true)) {
                // The function runs when the actor takes the message.
                actor.pipeToSelf(CompletableFuture.completedFuture(tick), (_, _) -> {
                    waits.set(false);
                    return tick;
                });
            }
            return false;
        });
    }

    public static OnDemandTask.Scheduler scheduler(ActorSystem<?> system) {
        return scheduler(system, system.executionContext());
    }

    private static OnDemandTask.Scheduler scheduler(ActorSystem<?> system, ExecutionContext executor) {
        return OnDemandTask.Scheduler.listed(NodeScope.of(system).timers(), (task, delay) -> {
            try {
                Cancellable scheduled = system.scheduler().scheduleOnce(delay, task, executor);
                return scheduled::cancel;
            } catch (IllegalStateException terminated) {
                return () -> {};
            }
        });
    }

    /** Runs the task now, and after each interval until it returns false. */
    public static void repeat(
            ActorSystem<?> system, String name, Duration interval, BooleanSupplier task, ExecutionContext executor) {
        new OnDemandTask(name, interval, scheduler(system, executor), task).wakeAfter(Duration.ZERO);
    }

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
        PeriodicWork timers = NodeScope.of(system).timers();
        system.scheduler()
                .scheduleWithFixedDelay(
                        first, timers.register(name, interval), new RepeatedTask(timers, name, task), executor);
    }
}
