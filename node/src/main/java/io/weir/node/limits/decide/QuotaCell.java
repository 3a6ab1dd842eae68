package io.weir.node.limits.decide;

import io.weir.node.limits.decide.QuotaSheet.Row;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A node's reserve of one key's quota in one period. Event loops call the public methods, without locks; the rest
 * belongs to the {@link QuotaLedger}.
 */
public final class QuotaCell {
    /** Demand is measured over this time, and a reserve covers twice as long. */
    private static final long WINDOW_NANOS = 500_000_000;

    /** A reserve is at most the remaining quota divided by this, which bounds what a crash loses. */
    private static final int RESERVE_DIVISOR = 100;

    /** From its second request on, even a slow key gets a reserve of this many requests. */
    private static final int MIN_RESERVE = 10;
    /** That reserve is kept for this long after the last request. */
    static final long HOLD_NANOS = 30_000_000_000L;
    /** Its holder looks this often whether other nodes need it. Well below {@link #MAX_WAIT_NANOS}. */
    private static final long HOLD_CHECK_NANOS = 2_000_000_000L;

    /** Below the 5 s for which a request may wait. */
    private static final long MAX_WAIT_NANOS = 4_000_000_000L;

    /**
     * @param cost of each request
     * @param failsOpen whether requests are admitted while they cannot be counted
     */
    public record Terms(long limit, long cost, boolean failsOpen) {}

    public enum Decision {
        ADMITTED,
        DENIED,
        UNDECIDED
    }

    /**
     * The sums over the other nodes' sheets.
     *
     * @param spent will never be returned
     * @param prior that, and the claims of nodes that take precedence when there is not enough for all
     */
    record Others(long claimed, long prior, long spent) {}

    private record Waiter(Consumer<Decision> callback, long sinceNanos) {}

    private final long endMillis;

    /** Granted and not spent; negative after a charge that it did not cover. */
    private final AtomicLong reserve = new AtomicLong();

    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>(2);
    private volatile Terms terms;
    private volatile long unclaimed;
    private volatile long renewBelow;
    private volatile boolean exhausted;
    private volatile boolean closed;

    /** Spent, or in the reserve. */
    private long granted;

    /** As last planned. */
    private Row row;

    private long windowNanos;
    private long usedBeforeWindow;
    private long usedInLastWindow;
    private long activeNanos;
    private long restored;

    QuotaCell(Terms terms, long endMillis, long nowNanos) {
        this.terms = terms;
        this.endMillis = endMillis;
        this.row = new Row(0, 0, endMillis);
        this.windowNanos = nowNanos;
        this.activeNanos = nowNanos;
    }

    /** Admits a request from the reserve, if possible. */
    public boolean take() {
        return take(terms.cost());
    }

    public boolean take(long cost) {
        for (long seen = reserve.get(); seen >= cost; seen = reserve.get()) {
            if (reserve.compareAndSet(seen, seen - cost)) {
                return true;
            }
        }
        return false;
    }

    public boolean isLow() {
        return reserve.get() < renewBelow;
    }

    public boolean isExhausted() {
        return exhausted;
    }

    /** Whether the ledger has dropped this cell. */
    public boolean isClosed() {
        return closed;
    }

    /** Over all nodes as of the last round, without the reserves of the others. */
    public long remaining() {
        return Math.max(0, unclaimed + reserve.get());
    }

    public long endMillis() {
        return endMillis;
    }

    public Terms terms() {
        return terms;
    }

    /** Adds what this node counted before the cell existed. */
    void restore(long used) {
        granted += used;
        restored += used;
        usedBeforeWindow += used;
        row = new Row(used, used, endMillis);
    }

    void use(Terms current, long nowNanos) {
        activeNanos = nowNanos;
        if (!current.equals(terms)) {
            trim(0);
            exhausted = false;
            terms = current;
        }
    }

    void charge(long tokens) {
        reserve.addAndGet(-tokens);
    }

    void await(Consumer<Decision> callback, long nowNanos) {
        waiters.add(new Waiter(callback, nowNanos));
        serve();
    }

    private long used() {
        return granted - reserve.get();
    }

    /** Gives up the reserve above {@code max}, books a debt as spent, and returns what was spent at that moment. */
    private long trim(long max) {
        long before = reserve.getAndUpdate(seen -> Math.max(0, Math.min(seen, max)));
        long used = granted - before;
        granted = used + Math.max(0, Math.min(before, max));
        return used;
    }

    /** The row to write: it claims enough for the waiting requests and the expected ones. */
    Row plan(Others others, boolean reserves, long nowNanos) {
        long used = used();
        long left = terms.limit() - used;
        long needed = whole(Math.min(waiters.size() * terms.cost(), left - others.prior()));
        if (used != row.used()) {
            activeNanos = nowNanos;
        }
        boolean recurs = used - restored + needed > terms.cost() && nowNanos - activeNanos < HOLD_NANOS;
        long wanted = Math.max(2 * demand(used, nowNanos), MIN_RESERVE * terms.cost());
        long ahead =
                reserves && recurs ? whole(Math.min(wanted, (left - others.claimed() - needed) / RESERVE_DIVISOR)) : 0;
        long spent = trim(needed + ahead);
        renewBelow = 0;
        row = new Row(spent, spent + needed + ahead, endMillis);
        return row;
    }

    private long demand(long used, long nowNanos) {
        if (nowNanos - windowNanos >= WINDOW_NANOS) {
            usedInLastWindow = (long) ((double) (used - usedBeforeWindow) * WINDOW_NANOS / (nowNanos - windowNanos));
            usedBeforeWindow = used;
            windowNanos = nowNanos;
        }
        return Math.max(usedInLastWindow, used - usedBeforeWindow);
    }

    /** Rounds down to whole requests. */
    private long whole(long tokens) {
        return Math.max(0, tokens - tokens % terms.cost());
    }

    /** Takes the part of the claim that fits. {@code others} must have been read after the planned row was stored. */
    void confirm(Others others) {
        long gained = whole(Math.min(row.claimed(), terms.limit() - others.claimed()) - granted);
        unclaimed = terms.limit() - others.claimed() - granted;
        // Waiting requests are served before loops can take from the reserve.
        while (gained > 0 && reserve.get() >= 0 && !waiters.isEmpty()) {
            gained -= terms.cost();
            granted += terms.cost();
            unclaimed = terms.limit() - others.claimed() - granted;
            waiters.remove().callback().accept(Decision.ADMITTED);
        }
        granted += gained;
        unclaimed = terms.limit() - others.claimed() - granted;
        renewBelow = Math.max(0, reserve.addAndGet(gained) / 2);
        exhausted = terms.limit() - others.spent() - used() < terms.cost();
        if (exhausted) {
            trim(0);
        }
        serve();
    }

    private void serve() {
        while (!waiters.isEmpty() && take()) {
            waiters.remove().callback().accept(Decision.ADMITTED);
        }
        while (!waiters.isEmpty() && exhausted) {
            waiters.remove().callback().accept(Decision.DENIED);
        }
    }

    /** Ends the requests that have waited too long, or all. */
    void giveUp(boolean all, long nowNanos) {
        while (!waiters.isEmpty() && (all || nowNanos - waiters.element().sinceNanos() >= MAX_WAIT_NANOS)) {
            if (terms.failsOpen()) {
                charge(terms.cost());
            }
            waiters.remove().callback().accept(terms.failsOpen() ? Decision.ADMITTED : Decision.UNDECIDED);
        }
    }

    /** Whether requests here or, near the end of the quota, on other nodes may depend on the next round. */
    boolean isUrgent() {
        return !waiters.isEmpty()
                || isLow()
                || row.claimed() > granted
                || !isSettled() && unclaimed < RESERVE_DIVISOR * terms.cost();
    }

    /** The longest time between rounds while the row is not {@link #isSettled settled}. */
    long roundNanos() {
        return reserve.get() >= 0 && row.claimed() - row.used() <= MIN_RESERVE * terms.cost()
                ? HOLD_CHECK_NANOS
                : WINDOW_NANOS;
    }

    /** Whether the row has the exact count. */
    boolean isSettled() {
        return row.used() == row.claimed() && row.used() == used();
    }

    boolean closeIfIdle(long sinceNanos) {
        closed = waiters.isEmpty() && isSettled() && activeNanos - sinceNanos < 0;
        return closed;
    }
}
