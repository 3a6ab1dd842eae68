package io.weir.node.sessions.former;

import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Merges the lookups that wait for one node into one call. Two calls may be under way, so a lookup waits only when sessions begin faster
 * than the node replies. Thread-safe, and holds its lock only for the queue.
 */
final class LookupBatches<Q, R> {
    private static final int MAX_CALLS = 2;

    /** Calls that have had no reply for so long may be lost, and hold back no others. */
    private static final Duration MAX_HOLD = Duration.ofMillis(100);

    private final Function<List<Q>, CompletionStage<List<R>>> call;
    private final ToIntFunction<Q> bytes;
    private final int maxBytes;
    private final OnDemandTask.Scheduler timer;
    private final Queue<Waiting<Q, R>> waiting = new ArrayDeque<>();
    private int calls;
    private boolean holding;

    private record Waiting<Q, R>(Q request, CompletableFuture<R> reply) {}

    /** @param call replies in the order of the requests */
    LookupBatches(
            Function<List<Q>, CompletionStage<List<R>>> call,
            ToIntFunction<Q> bytes,
            int maxBytes,
            OnDemandTask.Scheduler timer) {
        this.call = call;
        this.bytes = bytes;
        this.maxBytes = maxBytes;
        this.timer = timer;
    }

    CompletionStage<R> lookUp(Q request) {
        CompletableFuture<R> reply = new CompletableFuture<>();
        synchronized (this) {
            waiting.add(new Waiting<>(request, reply));
        }
        send(false);
        return reply;
    }

    private void send(boolean overdue) {
        List<Waiting<Q, R>> batch = take(overdue);
        if (batch.isEmpty()) {
            return;
        }
        call.apply(batch.stream().map(Waiting::request).toList()).whenComplete((replies, failure) -> {
            synchronized (this) {
                calls--;
            }
            send(false);
            for (int i = 0; i < batch.size(); i++) {
                if (failure == null) {
                    batch.get(i).reply.complete(replies.get(i));
                } else {
                    batch.get(i).reply.completeExceptionally(failure);
                }
            }
        });
    }

    private synchronized List<Waiting<Q, R>> take(boolean overdue) {
        holding &= !overdue;
        List<Waiting<Q, R>> batch = !waiting.isEmpty() && (overdue || calls < MAX_CALLS) ? nextCall() : List.of();
        if (!waiting.isEmpty() && !holding) {
            holding = true;
            var _ = timer.schedule(() -> send(true), MAX_HOLD);
        }
        return batch;
    }

    private List<Waiting<Q, R>> nextCall() {
        calls++;
        List<Waiting<Q, R>> batch = new ArrayList<>();
        long size = 0;
        while (!waiting.isEmpty()
                && (batch.isEmpty() || size + bytes.applyAsInt(waiting.element().request) <= maxBytes)) {
            size += bytes.applyAsInt(waiting.element().request);
            batch.add(waiting.remove());
        }
        return batch;
    }
}
