package io.weir.node.concurrency.decide;

import io.weir.config.model.Concurrency;
import io.weir.node.concurrency.decide.SlotRequest.Verdict;
import io.weir.node.state.decide.Slot;
import io.weir.protocol.cluster.SlotMessage.Claim;
import io.weir.protocol.cluster.SlotMessage.Grant;
import io.weir.protocol.cluster.SlotMessage.Latencies;
import io.weir.protocol.cluster.SlotMessage.SlotKey;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The slots and the queue of one key on this node. Event loops call {@link #tryAcquire} and {@link #release}, which are a
 * compare-and-set each. All else is for the control side.
 */
final class Gate implements Slot {
    /** A request in excess waits this long, and two round trips, for a slot that may be on its way, unless others were just rejected. */
    private static final long GRACE_NANOS = 50 * SlotTimes.MILLISECOND;

    private static final long REJECTING_NANOS = 1000 * SlotTimes.MILLISECOND;
    private static final int NO_SHARE = -1;
    private static final int COUNT_SHIFT = 40;
    private static final double LOG_SCALE = 1024;

    final GateTable table;
    final SlotKey key;
    final FairQueue queue = new FairQueue();

    volatile Concurrency limit;
    volatile int queued;

    /** Allowed slots in the high half, used ones in the low half. */
    private final AtomicLong slots = new AtomicLong();
    /** The number of latencies from {@link #COUNT_SHIFT} on, and below it the sum of their scaled logarithms. */
    private final AtomicLong latencies = new AtomicLong();

    private final AtomicLong squares = new AtomicLong();
    private final AtomicBoolean inInbox = new AtomicBoolean();
    private volatile boolean watched = true;
    /** Whether a loop has taken a slot since the last sweep. */
    private volatile boolean touched;

    /** Requests from before then were admitted under another adaptive limit, and are no evidence of this one. */
    private volatile long maxSinceNanos;

    private @Nullable Grant grant;
    private @Nullable Claim claimed;
    private long watchUntilNanos;
    private long rejectUntilNanos;
    private long withinQueueNanos;
    private int sweepsLeft = 1;

    Gate(GateTable table, long hash, Concurrency limit, long nowNanos) {
        this.table = table;
        this.key = new SlotKey(table.name, hash);
        this.limit = limit;
        this.maxSinceNanos = nowNanos;
        this.watchUntilNanos = nowNanos;
        this.rejectUntilNanos = nowNanos;
        this.withinQueueNanos = nowNanos;
    }

    /** A request with another limit fails, and so takes the new limit to the control side. */
    @SuppressWarnings("ReferenceEquality")
    boolean tryAcquire(Concurrency wanted, long nowNanos) {
        if (wanted != limit || queued > 0 || !take(nowNanos)) {
            return false;
        }
        if (!touched) {
            touched = true;
        }
        signal();
        return true;
    }

    private boolean take(long nowNanos) {
        while (nowNanos - table.inbox.leaseEndNanos < 0) {
            long current = slots.get();
            if ((int) current >= current >>> 32) {
                return false;
            }
            if (slots.compareAndSet(current, current + 1)) {
                return true;
            }
        }
        return false;
    }

    /** An adaptive limit is found from the time to the response head, so it says nothing about the number of open responses. */
    @Override
    public boolean endsAtResponseHead() {
        return limit.isAdaptive();
    }

    @Override
    public void release(long sentNanos, long latencyNanos) {
        if (latencyNanos >= 0 && limit.isAdaptive() && sentNanos - maxSinceNanos >= 0) {
            double log = Math.log1p(latencyNanos / 1e3);
            squares.addAndGet(Math.round(LOG_SCALE * log * log));
            latencies.addAndGet((1L << COUNT_SHIFT) + Math.round(LOG_SCALE * log));
        }
        slots.decrementAndGet();
        signal();
    }

    private void signal() {
        if (watched && !inInbox.get() && !inInbox.getAndSet(true)) {
            table.inbox.add(this);
        }
    }

    int used() {
        return (int) slots.get();
    }

    int allowed() {
        return (int) (slots.get() >>> 32);
    }

    int max() {
        return limit.isAdaptive() ? table.adaptiveMax : limit.max();
    }

    void allow(int count) {
        slots.updateAndGet(current -> (long) count << 32 | (current & 0xffffffffL));
    }

    /** The lease has ended. */
    void forget() {
        allow(0);
        grant = null;
    }

    void enqueue(SlotRequest request, long nowNanos) {
        if (queue.isEmpty()) {
            withinQueueNanos = nowNanos;
        }
        request.gate = this;
        request.sinceNanos = nowNanos;
        queue.add(request);
        queued = queue.size();
    }

    /** Admits and rejects what is due. Returns whether the gate must be looked at again. */
    boolean serve(long nowNanos) {
        inInbox.set(false);
        watched = true;
        while (!queue.isEmpty()
                && nowNanos - queue.oldest().sinceNanos >= limit.maxWait().toNanos()) {
            SlotRequest late = queue.oldest();
            queue.remove(late);
            late.reject(Verdict.TIMED_OUT);
        }
        while (!queue.isEmpty() && take(nowNanos)) {
            sweepsLeft = Math.max(sweepsLeft, 2);
            queue.removeNext().admit(this);
        }
        if (queue.size() <= room()) {
            withinQueueNanos = nowNanos;
        } else if (nowNanos - rejectUntilNanos < 0
                || table.inbox.isMissed.test(
                        nowNanos - withinQueueNanos - GRACE_NANOS - 2 * table.inbox.roundTripNanos)) {
            rejectUntilNanos = nowNanos + REJECTING_NANOS;
            while (queue.size() > room()) {
                queue.removeLast().reject(Verdict.QUEUE_FULL);
            }
        }
        queued = queue.size();
        watched = queued > 0 || nowNanos - watchUntilNanos < 0 || used() > allowed() || freedSinceClaim();
        return watched;
    }

    /** How many requests may wait here: this node's part of the queue, and those whose slots may be on their way. */
    int room() {
        Grant last = grant;
        int length = limit.queue();
        if (length == Concurrency.AUTOMATIC_QUEUE) {
            length = last != null && last.overloaded() ? max() / 2 + last.nodes() : Concurrency.DEFAULT_QUEUE;
        }
        if (last == null || last.share() == NO_SHARE) {
            return length + Math.max(0, max() - used());
        }
        // More important requests on other nodes come first. Among equal ones, each node has at least its part.
        int rank = queue.lastRank();
        for (int before = 0; before < rank; before++) {
            length = Math.max(0, length - last.othersWaiting().get(before));
        }
        return Math.max(length - last.othersWaiting().get(rank), length / last.nodes())
                + Math.max(0, last.share() - used());
    }

    void onGrant(Grant received, long nowNanos) {
        grant = received;
        allow(received.allowed());
        if (received.watch()) {
            watchUntilNanos = nowNanos + SlotTimes.WATCH;
        }
        if (limit.isAdaptive() && received.max() != table.adaptiveMax) {
            maxSinceNanos = nowNanos;
            latencies.set(0);
            squares.set(0);
        }
        if (limit.isAdaptive()) {
            table.adaptiveMax = received.max();
            table.baselineMicros = received.baselineMicros();
        }
        Claim last = claimed;
        if (received.report() || last == null) {
            claimed = null;
        } else {
            int held = Math.max(last.allowed(), received.allowed());
            claimed = new Claim(key, last.max(), held, last.used(), last.waiting(), 0, null);
        }
    }

    private boolean freedSinceClaim() {
        Claim last = claimed;
        return last != null && Math.max(allowed(), used()) < Math.max(last.allowed(), last.used());
    }

    /** Whether requests on this or another node wait for the next claim. */
    boolean isUrgent(long nowNanos) {
        Claim last = claimed;
        if (last == null || freedSinceClaim() || !limit.isAdaptive() && last.max() != limit.max()) {
            return true;
        }
        if (queue.isEmpty()) {
            Grant granted = grant;
            boolean scarce = nowNanos - watchUntilNanos < 0 && granted != null && granted.share() != NO_SHARE;
            return scarce && used() < allowed() && used() < last.used() + last.allWaiting();
        }
        return last.waiting().get(queue.firstRank()) == 0;
    }

    /** Whether the coordinator should get a claim with the next message. */
    boolean hasNews(long nowNanos) {
        Claim last = claimed;
        return last == null
                || !queue.isEmpty()
                || last.allWaiting() > 0
                || nowNanos - watchUntilNanos < 0 && last.used() != used();
    }

    boolean hasLatencies() {
        return latencies.get() != 0;
    }

    Claim claim(long nowNanos) {
        long current = slots.get();
        Latencies measured = null;
        if (limit.isAdaptive()) {
            long sums = latencies.getAndSet(0);
            double logSum = (sums & (1L << COUNT_SHIFT) - 1) / LOG_SCALE;
            measured = new Latencies(
                    (int) (sums >>> COUNT_SHIFT), logSum, squares.getAndSet(0) / LOG_SCALE, table.baselineMicros);
        }
        long waited = queue.isEmpty() ? 0 : nowNanos - queue.oldest().sinceNanos;
        Claim next = new Claim(key, max(), (int) (current >>> 32), (int) current, queue.counts(), waited, measured);
        claimed = next;
        if (current == 0 && queue.isEmpty()) {
            grant = null; // the coordinator forgets this node, and will not correct its share
        }
        return next;
    }

    /** Call once a second. Gives up the slots of a key that is not in use, and then returns true. */
    boolean sweep(boolean atOnce) {
        if (touched) {
            touched = false;
            sweepsLeft = 5;
        }
        sweepsLeft = atOnce ? 0 : Math.max(0, sweepsLeft - 1);
        return sweepsLeft == 0 && queue.isEmpty() && slots.compareAndSet((long) allowed() << 32, 0);
    }

    boolean isEmpty() {
        return slots.get() == 0 && queue.isEmpty();
    }
}
