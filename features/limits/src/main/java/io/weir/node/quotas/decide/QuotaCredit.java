package io.weir.node.quotas.decide;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Admits requests on credit. It keeps nothing for a key but what is not reported yet. Any loop may call the public methods, without
 * locks; the rest belongs to the {@link QuotaLedger}.
 */
public final class QuotaCredit {
    public static final long DENIED = -1;
    public static final long WAIT = -2;
    static final long UNKNOWN = -1;

    /** Keys that share a slot share their credit, except in {@link #takeExactly}. */
    private static final int SLOTS = 1 << 17;

    private static final int PENDING = 0;
    private static final int ADMITTED = 1;
    private static final int VOID = 2;

    /** For each slot, what the log has not confirmed yet. */
    private final AtomicLongArray slots = new AtomicLongArray(SLOTS);

    private final Queue<Use> uses = new ConcurrentLinkedQueue<>();
    private volatile View view = new View(0, 0, new ConcurrentHashMap<>());
    private volatile boolean urgent;

    /** The counts that this node has applied from the log. */
    public interface Counts {
        /** Those of an edge node. */
        Counts NONE = new Counts() {
            @Override
            public long index() {
                return -1;
            }

            @Override
            public long count(QuotaAccount account, long id) {
                return UNKNOWN;
            }
        };

        /** The counts are those of this index, or later ones. */
        long index();

        long count(QuotaAccount account, long id);
    }

    /**
     * @param floor no count from before this index may be used
     * @param recent counts that the leader has replied with, at or after {@code recentIndex}
     */
    record View(long floor, long recentIndex, Map<Long, Long> recent) {
        long count(QuotaAccount account, long id, Counts local) {
            long index = local.index();
            if (index < floor || index < recentIndex) {
                Long known = recent.get(id);
                if (known != null || index < floor) {
                    return known == null ? UNKNOWN : known;
                }
            }
            return local.count(account, id);
        }
    }

    private static final class Use {
        static final AtomicIntegerFieldUpdater<Use> STATE = AtomicIntegerFieldUpdater.newUpdater(Use.class, "state");

        final QuotaAccount account;
        final long id;
        final long amount;

        @SuppressWarnings("UnusedVariable") // read through STATE
        volatile int state;

        Use(QuotaAccount account, long id, long amount, int state) {
            this.account = account;
            this.id = id;
            this.amount = amount;
            this.state = state;
        }
    }

    /** Returns what remains of the quota after this request, or {@link #DENIED} or {@link #WAIT}. */
    public long take(QuotaAccount account, long id, Counts local) {
        if (!account.used) {
            account.used = true;
        }
        View before = view;
        long count = before.count(account, id, local);
        if (count != UNKNOWN && account.isExhausted(count)) {
            return DENIED;
        }
        if (count == UNKNOWN || count >= account.threshold) {
            return WAIT;
        }
        long credit = account.credit;
        long taken;
        do {
            taken = slots.get(slot(id)) + account.cost;
            if (taken > credit) {
                return WAIT;
            }
        } while (!slots.compareAndSet(slot(id), taken - account.cost, taken));
        Use use = new Use(account, id, account.cost, PENDING);
        uses.add(use);
        // A report that began meanwhile would lack this request. The ledger discards a use that stays pending.
        if (!isCurrent(before) || !Use.STATE.compareAndSet(use, PENDING, ADMITTED)) {
            return WAIT;
        }
        noteUrgency(taken, credit);
        return account.remaining(count + taken);
    }

    /**
     * As {@link #take}, for a key whose slot may be filled by other keys, as it is after hours without a report.
     *
     * @param reporting the key's amount in the write that is under way
     */
    long takeExactly(QuotaKey key, Counts local, Map<QuotaKey, Long> unreported, long reporting) {
        QuotaAccount account = key.account();
        View before = view;
        long count = before.count(account, key.id(), local);
        if (count == UNKNOWN
                || count >= account.threshold
                || reporting + unreported.getOrDefault(key, 0L) + account.cost > account.credit) {
            return WAIT;
        }
        // Each request on a loop now either finds this amount in the slot, or is drained, or is not admitted.
        slots.addAndGet(slot(key.id()), account.cost);
        setView(new View(before.floor, before.recentIndex, before.recent));
        drain(unreported);
        long taken = reporting + unreported.getOrDefault(key, 0L) + account.cost;
        if (taken > account.credit) {
            release(key.id(), account.cost);
            return WAIT;
        }
        unreported.merge(key, account.cost, Long::sum);
        return account.remaining(count + taken);
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isCurrent(View before) {
        return view == before;
    }

    /** Counts further tokens for a request that was admitted. */
    public void charge(QuotaAccount account, long id, long tokens) {
        long taken = slots.addAndGet(slot(id), tokens);
        uses.add(new Use(account, id, tokens, ADMITTED));
        noteUrgency(taken, account.credit);
    }

    private void noteUrgency(long taken, long credit) {
        if (taken > Math.max(credit / 2, Math.min(credit, 1)) && !urgent) {
            urgent = true;
        }
    }

    /** Whether a key has used more than half of its credit. */
    public boolean isUrgent() {
        return urgent;
    }

    private static int slot(long id) {
        return (int) id & (SLOTS - 1);
    }

    View view() {
        return view;
    }

    /** Requests that were decided with an earlier view are in the next {@link #drain}, or are not admitted. */
    void setView(View next) {
        view = next;
    }

    void beginReport() {
        urgent = false;
    }

    void drain(Map<QuotaKey, Long> unreported) {
        for (Use use = uses.poll(); use != null; use = uses.poll()) {
            if (Use.STATE.compareAndSet(use, PENDING, VOID)) {
                release(use.id, use.amount);
            } else {
                unreported.merge(new QuotaKey(use.account, use.id), use.amount, Long::sum);
            }
        }
    }

    /** Call once the view has a count that includes this amount. */
    void release(long id, long amount) {
        slots.addAndGet(slot(id), -amount);
    }
}
