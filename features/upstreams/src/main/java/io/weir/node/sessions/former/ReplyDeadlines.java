package io.weir.node.sessions.former;

import io.weir.node.state.decide.Patience;
import io.weir.node.support.NodeClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The deadlines after which a node chooses an endpoint without another node. The session can then move, so they are extended while
 * the replies of the core nodes are slow. Thread-safe, never blocks.
 */
final class ReplyDeadlines {
    private final NodeClock clock;
    private final Supplier<Duration> roundTrip;
    private final Patience patience = new Patience(Duration.ofSeconds(5));

    ReplyDeadlines(NodeClock clock, Supplier<Duration> roundTrip) {
        this.clock = clock;
        this.roundTrip = roundTrip;
    }

    /** The longest between the nodes that have these sessions. */
    Duration roundTrip() {
        return roundTrip.get();
    }

    /** Times a call that has just been made, and to which a node replies at once. */
    <T> CompletionStage<T> timed(CompletionStage<T> call) {
        long dueNanos = clock.nanos() + roundTrip().toNanos();
        return call.thenApply(reply -> {
            long now = clock.nanos();
            patience.late(now - dueNanos, now);
            return reply;
        });
    }

    /** Runs the task unless the result is complete in time. Replies that are slow meanwhile extend the time too. */
    void unlessDone(CompletableFuture<?> result, Duration usual, Runnable task) {
        check(result, clock.nanos() + usual.toNanos(), task);
    }

    private void check(CompletableFuture<?> result, long dueNanos, Runnable task) {
        if (result.isDone()) {
            return;
        }
        long now = clock.nanos();
        long left = dueNanos + patience.extraNanos(now) - now;
        if (left <= 0) {
            task.run();
        } else {
            Runnable cancel = clock.onDeadline(Duration.ofNanos(left), () -> check(result, dueNanos, task));
            result.whenComplete((_, _) -> cancel.run());
        }
    }
}
