package io.weir.node.concurrency.decide;

import io.weir.config.model.Concurrency;
import io.weir.node.state.decide.Slot;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The gates of one upstream or policy on this node, by the hash of their key. It outlives revisions. Thread-safe. */
public final class GateTable {
    private static final ThreadLocal<Hash> PROBE = ThreadLocal.withInitial(Hash::new);

    final String name;
    final SlotInbox inbox;
    final LongAdder rejected = new LongAdder();

    /** Whether one request waits at several keys at once. */
    final boolean sharesQueue;

    /** Whether new requests wait for the end of a hold. */
    volatile boolean onHold;

    volatile int held;

    /** The limit of the last request that waited, or of the last change; null if it had none. */
    volatile @Nullable Concurrency limit;

    private volatile boolean used;

    /** The last adaptive limit and its baseline, for the next coordinator. */
    volatile int adaptiveMax = AdaptiveLimit.FIRST;

    double baselineMicros;

    private final Map<Hash, Gate> gates = new ConcurrentHashMap<>();

    /** Mutable, so that a lookup allocates nothing. */
    private static final class Hash {
        long value;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Hash hash && hash.value == value;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(value);
        }
    }

    /**
     * @param max 0 without a limit
     * @param held the requests that wait for the end of a hold
     */
    public record Counts(int max, int active, int queued, int held, long rejected) {
        /** Of one limit in both scopes. The busier one has the current maximum. */
        public Counts plus(Counts other) {
            return new Counts(
                    other.active >= active ? other.max : max,
                    active + other.active,
                    queued + other.queued,
                    held + other.held,
                    rejected + other.rejected);
        }
    }

    public GateTable(String name, SlotInbox inbox) {
        this(name, inbox, false);
    }

    public GateTable(String name, SlotInbox inbox, boolean sharesQueue) {
        this.sharesQueue = sharesQueue;
        this.name = name;
        this.inbox = inbox;
    }

    public boolean isOnHold() {
        return onHold;
    }

    public void beginHold() {
        onHold = true;
    }

    /** Whether a request has ever needed a slot or met a hold. */
    public boolean wasUsed() {
        return used;
    }

    /** Leaves it out of reports until a request needs it again. */
    public void setUnused() {
        used = false;
    }

    /** Takes a slot that this node has leased. Null if the request must wait. */
    public @Nullable Slot tryAcquire(long key, Concurrency limit, long nowNanos) {
        Gate gate = find(key);
        return gate != null && gate.tryAcquire(limit, nowNanos) ? gate : null;
    }

    /** Whether requests of this node use all slots of the key, or wait for one. */
    public boolean isFull(long key) {
        Gate gate = find(key);
        return gate != null && (gate.queued > 0 || gate.used() >= gate.max());
    }

    /** With {@link #sharesQueue}, for a request that no key has admitted. */
    public void countRejection() {
        rejected.increment();
    }

    void await(SlotRequest request) {
        used = true;
        limit = request.limit;
        inbox.add(request);
    }

    /** Sets the limit of an upstream without waiting for a request that has it; null if it has none any more. */
    public void change(@Nullable Concurrency next) {
        limit = next;
        inbox.add(new SlotInbox.LimitChange(this, next));
    }

    public Counts counts() {
        int active = 0;
        int queued = 0;
        for (Gate gate : gates.values()) {
            active += gate.used();
            queued = sharesQueue ? Math.max(queued, gate.queued) : queued + gate.queued;
        }
        Concurrency last = limit;
        return new Counts(
                last == null ? 0 : last.isAdaptive() ? adaptiveMax : last.max(), active, queued, held, rejected.sum());
    }

    @Nullable
    Gate find(long key) {
        return gates.get(probe(key));
    }

    void add(Gate gate) {
        Hash hash = new Hash();
        hash.value = gate.key.hash();
        gates.put(hash, gate);
    }

    void remove(Gate gate) {
        gates.remove(probe(gate.key.hash()), gate);
    }

    private static Hash probe(long key) {
        Hash probe = PROBE.get();
        probe.value = key;
        return probe;
    }
}
