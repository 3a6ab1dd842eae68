package io.weir.node.concurrency.decide;

import io.weir.config.model.Concurrency;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** What the event loops and the {@link SlotNode} of a node share. Thread-safe, without locks. */
public final class SlotInbox {
    /** @param limit null if the upstream has none any more */
    record LimitChange(GateTable table, @Nullable Concurrency limit) {}

    final Queue<LimitChange> changes = new ConcurrentLinkedQueue<>();

    /** Requests that have arrived or ended. */
    final Queue<SlotRequest> requests = new ConcurrentLinkedQueue<>();
    /** Watched gates whose use has changed. */
    final Queue<Gate> gates = new ConcurrentLinkedQueue<>();

    /** No slot of this node may be taken from then on. */
    volatile long leaseEndNanos;

    /** The longest to any other member. Control side only. */
    long roundTripNanos;

    /** Whether a wait counts as failed, this many nanoseconds after its deadline. */
    final LongPredicate isMissed;

    private final Runnable wake;

    /** @param wake causes a {@link SlotNode#step} */
    public SlotInbox(Runnable wake, LongPredicate isMissed) {
        this.isMissed = isMissed;
        this.wake = wake;
    }

    public void add(SlotRequest request) {
        requests.add(request);
        wake.run();
    }

    void add(LimitChange change) {
        changes.add(change);
        wake.run();
    }

    void add(Gate gate) {
        gates.add(gate);
        wake.run();
    }
}
