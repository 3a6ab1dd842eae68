package io.weir.node.quotas.decide;

import io.weir.node.quotas.decide.CountView.State;
import io.weir.node.quotas.decide.QuotaLedger.Claim;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Admits requests on credit. It keeps nothing for a key but what is not reported yet. Any loop may call the public methods, without
 * locks; the rest belongs to the {@link QuotaLedger}.
 *
 * <p>Invariant: a request is admitted only while its key's count is below the threshold, and while the key's amount that the log has not
 * confirmed stays within the credit. That amount is in the key's slot, and in exactly one of three places: queued, unreported, or in the
 * write that is under way. Only {@link #charge} can exceed the credit.
 */
public final class QuotaCredit {
    public static final long DENIED = -1;
    public static final long WAIT = -2;
    static final long UNKNOWN = -1;

    /** Keys that share a slot share their credit, except in {@link #takeExactly}. */
    private static final int SLOTS = 1 << 17;

    /** Bounds the memory of a node that cannot report. */
    private static final int MAX_UNREPORTED = 200_000;

    private static final int PENDING = 0;
    private static final int ADMITTED = 1;
    private static final int VOID = 2;

    /** For each slot, what the log has not confirmed yet. */
    private final AtomicLongArray slots = new AtomicLongArray(SLOTS);

    private final Queue<Use> uses = new ConcurrentLinkedQueue<>();
    private final CountView view;
    private Map<QuotaKey, Long> unreported = new HashMap<>();
    private Map<QuotaKey, Long> reporting = Map.of();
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

    QuotaCredit(CountView view) {
        this.view = view;
    }

    /** Returns what remains of the quota after this request, or {@link #DENIED} or {@link #WAIT}. */
    public long take(QuotaAccount account, long id, Counts local) {
        if (!account.used) {
            account.used = true;
        }
        State before = view.state();
        long count = before.count(account, id, local);
        if (count == UNKNOWN) {
            count = CountBounds.of(account, id, before.minIndex());
        } else if (account.isExhausted(count)) {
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

    /** As {@link #take}, for a key whose slot may be filled by other keys, as it is after hours without a report. */
    long takeExactly(QuotaKey key, Counts local) {
        QuotaAccount account = key.account();
        long count = view.count(key, local);
        if (count == UNKNOWN || count >= account.threshold || unconfirmed(key) + account.cost > account.credit) {
            return WAIT;
        }
        // Each request on a loop now either finds this amount in the slot, or is drained, or is not admitted.
        slots.addAndGet(slot(key.id()), account.cost);
        view.renew();
        drain();
        long taken = unconfirmed(key) + account.cost;
        if (taken > account.credit) {
            release(key.id(), account.cost);
            return WAIT;
        }
        unreported.merge(key, account.cost, Long::sum);
        return account.remaining(count + taken);
    }

    private long unconfirmed(QuotaKey key) {
        return reporting.getOrDefault(key, 0L) + unreported.getOrDefault(key, 0L);
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isCurrent(State before) {
        return view.state() == before;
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

    /** Moves the queued amounts to the unreported ones. */
    void drain() {
        for (Use use = uses.poll(); use != null; use = uses.poll()) {
            if (Use.STATE.compareAndSet(use, PENDING, VOID)) {
                release(use.id, use.amount);
            } else {
                unreported.merge(new QuotaKey(use.account, use.id), use.amount, Long::sum);
            }
        }
    }

    boolean hasUnreported() {
        return !unreported.isEmpty();
    }

    /** Whether so many keys are unreported that the credit may no longer be used. */
    boolean isFull() {
        return unreported.size() >= MAX_UNREPORTED;
    }

    /** Takes back as much of this amount as is unreported, and returns that part. */
    long cancel(QuotaKey key, long maxAmount) {
        long amount = Math.min(maxAmount, unreported.getOrDefault(key, 0L));
        unreported.computeIfPresent(key, (_, before) -> before == amount ? null : before - amount);
        release(key.id(), amount);
        return amount;
    }

    /** For each account, the most that one key has used of the credit. */
    Map<QuotaAccount, Long> mostUsed() {
        Map<QuotaAccount, Long> most = new HashMap<>();
        reporting.forEach((key, amount) -> most.merge(key.account(), amount, Math::max));
        unreported.keySet().forEach(key -> most.merge(key.account(), unconfirmed(key), Math::max));
        return most;
    }

    /** Returns all that was admitted before the view's state was last replaced, as claims without a ceiling. */
    List<Claim> beginReport() {
        urgent = false;
        drain();
        List<Claim> claims = new ArrayList<>();
        unreported.forEach((key, amount) -> claims.add(new Claim(key, amount, Long.MAX_VALUE)));
        claims.sort(Comparator.comparingLong(claim -> claim.key().account().endMillis));
        reporting = unreported;
        unreported = new HashMap<>();
        return claims;
    }

    /** Call once the view has counts that include the report. */
    void onReported() {
        reporting.forEach((key, amount) -> release(key.id(), amount));
        reporting = Map.of();
    }

    /** The next report has these amounts again. */
    void takeBackReport() {
        reporting.forEach((key, amount) -> unreported.merge(key, amount, Long::sum));
        reporting = Map.of();
    }

    private void release(long id, long amount) {
        slots.addAndGet(slot(id), -amount);
    }
}
