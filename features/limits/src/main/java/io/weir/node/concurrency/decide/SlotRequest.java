package io.weir.node.concurrency.decide;

import io.weir.config.model.Concurrency;
import io.weir.config.model.Importance;
import io.weir.node.state.decide.Slot;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A request that has found no free slot on its node. Its loop creates and ends it, and {@link SlotNode} decides it. */
public abstract class SlotRequest implements Slot {
    public enum Verdict {
        ADMITTED,
        QUEUE_FULL,
        TIMED_OUT
    }

    private enum State {
        WAITING,
        DECIDED,
        ENDED
    }

    final GateTable table;
    final long key;
    /** Null if the request only waits for the end of a hold. */
    final @Nullable Concurrency limit;

    final Importance importance;
    final long client;

    /** Where it waits, and since when. Control side only. */
    @Nullable
    Gate gate;

    long sinceNanos;

    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
    /** Published by {@link #state}. */
    private @Nullable Slot slot;

    /** @param client requests with the same value take turns with those of others */
    protected SlotRequest(GateTable table, long key, @Nullable Concurrency limit, Importance importance, long client) {
        this.table = table;
        this.key = key;
        this.limit = limit;
        this.importance = importance;
        this.client = client;
    }

    /** Passes it to the control side. Call once. */
    public final Slot enqueue() {
        table.await(this);
        return this;
    }

    /** Called at most once, on the control side. The request may end at any time. */
    protected abstract void onVerdict(Verdict verdict);

    @Override
    public final void release(long sentNanos, long latencyNanos) {
        State before = state.getAndSet(State.ENDED);
        if (before == State.WAITING) {
            table.inbox.add(this);
        } else if (slot != null) {
            slot.release(sentNanos, latencyNanos);
        }
    }

    @Override
    public final boolean endsAtResponseHead() {
        return state.get() == State.DECIDED && slot != null && slot.endsAtResponseHead();
    }

    public final boolean hasEnded() {
        return state.get() == State.ENDED;
    }

    final void admit(@Nullable Slot taken) {
        slot = taken;
        if (!decide(Verdict.ADMITTED) && taken != null) {
            taken.release(0, NO_LATENCY);
        }
    }

    final void reject(Verdict verdict) {
        if (decide(verdict) && !table.sharesQueue) {
            table.rejected.increment();
        }
    }

    private boolean decide(Verdict verdict) {
        gate = null;
        boolean waited = state.compareAndSet(State.WAITING, State.DECIDED);
        if (waited) {
            onVerdict(verdict);
        }
        return waited;
    }
}
