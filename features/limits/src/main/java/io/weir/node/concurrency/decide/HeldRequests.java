package io.weir.node.concurrency.decide;

import io.weir.node.concurrency.decide.SlotRequest.Verdict;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The requests of one upstream that wait for the end of a hold on this node, and then go on at its rate. Not thread-safe. */
final class HeldRequests {
    /** After their turn, requests wait this long for room in the upstream's queue. */
    private static final long PATIENCE_NANOS = 60_000 * SlotTimes.MILLISECOND;

    final GateTable table;
    private final FairQueue queue = new FairQueue();
    private SlotNode.Hold hold;
    private long nextNanos;

    HeldRequests(GateTable table, SlotNode.Hold hold, long nowNanos) {
        this.table = table;
        this.hold = hold;
        this.nextNanos = nowNanos;
    }

    void change(SlotNode.Hold next) {
        hold = next;
    }

    /** Returns false if the hold has ended. */
    boolean add(SlotRequest request, int members, long nowNanos) {
        if (nowNanos - hold.endNanos() >= 0) {
            return false;
        }
        request.sinceNanos = nowNanos;
        queue.add(request);
        while (queue.size() > (hold.queue() + members - 1) / members) {
            queue.removeLast().reject(Verdict.QUEUE_FULL);
        }
        return true;
    }

    void remove(SlotRequest request) {
        queue.remove(request);
    }

    /**
     * Lets the requests go on that are due.
     *
     * @param hasRoom whether the upstream's queue takes such a request now
     * @return the nanoseconds until the next call, or {@link SlotNode#NEVER} when all is done
     */
    long serve(int members, Predicate<SlotRequest> hasRoom, Consumer<SlotRequest> next, long nowNanos) {
        long left = hold.endNanos() - nowNanos;
        table.onHold = left > 0;
        long interval = hold.ratePerSecond() == 0 ? 0 : (long) (1e9 * members / hold.ratePerSecond());
        nextNanos = SlotTimes.later(nextNanos, nowNanos - 5 * SlotNode.TICK_NANOS);
        while (left <= 0 && !queue.isEmpty() && nowNanos - nextNanos >= 0) {
            if (hasRoom.test(queue.oldest())) {
                nextNanos += interval;
                next.accept(queue.removeNext());
            } else if (-left > PATIENCE_NANOS + (double) interval * hold.queue() / members) {
                queue.removeLast().reject(Verdict.TIMED_OUT);
            } else {
                break;
            }
        }
        table.held = queue.size();
        if (left > 0) {
            return left;
        }
        return queue.isEmpty() ? SlotNode.NEVER : SlotNode.TICK_NANOS;
    }
}
