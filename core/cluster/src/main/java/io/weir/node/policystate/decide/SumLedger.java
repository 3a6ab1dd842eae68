package io.weir.node.policystate.decide;

import io.weir.node.cluster.decide.RegionLoss;
import io.weir.policy.api.ClusterState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * A node's side of all shared sums. The log has three counts for each: what nodes have <b>taken</b>, which it keeps below the ceiling, what
 * they have <b>settled</b> of that, and what was <b>added</b> to the ceiling. Below a ceiling, nothing is reserved before the log has counted it as
 * taken, and nothing is given back twice. So any failure can only leave the count too high.
 *
 * <p><b>Standing</b> credit is larger and is kept for longer, so that a node can serve while it is cut off. Near the end of a sum, a
 * <b>recall</b> makes all nodes return theirs.
 *
 * <p>One {@link Write} is under way at a time. Confined to one thread, except where a method says so.
 */
public final class SumLedger {
    private static final long MILLIS = 1_000_000;
    private static final long REPORT_NANOS = 500 * MILLIS;

    /** Credit is returned this long after the last reservation. */
    private static final long HOLD_NANOS = 10_000 * MILLIS;

    /** The same for standing credit. It does not end while the node is cut off. */
    private static final long STANDING_NANOS = 3_600_000 * MILLIS;

    private static final long RECALL_NANOS = 5_000 * MILLIS;

    /** Between the writes for a sum that is used up. */
    private static final long PAUSE_NANOS = 100 * MILLIS;

    /** Below the 5 s for which a request may wait. */
    private static final long MAX_WAIT_NANOS = 4_000 * MILLIS;

    private static final int MAX_CLAIMS = 20_000;
    private static final long UNLIMITED = Long.MAX_VALUE;

    private final Map<SumKey, SumAccount> accounts = new ConcurrentHashMap<>();
    private final Queue<SumAccount> changed = new ConcurrentLinkedQueue<>();
    private final Set<SumAccount> pending = new LinkedHashSet<>();
    private List<Item> writing = List.of();
    private final Deque<Waiter> byAge = new ArrayDeque<>();
    private final LongPredicate isMissed;
    private final Function<SumKey, SumCounter.Pair> counters;
    private Map<String, Held> held = Map.of();
    private boolean resting;
    private int members;
    private long maxWaitNanos = MAX_WAIT_NANOS;
    private long sweptNanos;
    private boolean hadStanding;
    private boolean stopping;

    /** @param isMissed whether a wait counts as failed, this many nanoseconds after its deadline */
    public SumLedger(LongPredicate isMissed, Function<SumKey, SumCounter.Pair> counters) {
        this.isMissed = isMissed;
        this.counters = counters;
    }

    private SumAccount account(SumKey key) {
        return accounts.computeIfAbsent(key, _ -> new SumAccount(key, counters.apply(key)));
    }

    /** Takes over what an earlier process had of a sum. The next write returns the credit, and reports the rest. */
    public void inherit(SumKey key, long credit, long unreported) {
        SumAccount account = account(key);
        account.unreported.addAndGet(unreported);
        account.credit.addAndGet(Math.min(0, credit));
        if (account.inherited == null) {
            account.inherited = counters.apply(key).credit();
        }
        account.inherited.addAndGet(Math.max(0, credit));
        account.flushes.add(_ -> {});
        note(account);
    }

    public enum Count {
        TAKEN,
        SETTLED,
        ADDED
    }

    /** Adds the amount to a count, unless that would then exceed the ceiling. */
    public record Claim(SumKey key, Count count, long amount, long ceiling) {}

    /** One command; then call {@link #onWritten} or {@link #onFailure}. */
    public record Write(List<Claim> claims, List<SumKey> recalls) {}

    /** Standing credit, as fractions of a ceiling: the most that a key was given, and the least that one has left. */
    public record Held(double given, double remaining) {}

    public enum Decision {
        RESERVED,
        DENIED,
        UNKNOWN
    }

    static final class Waiter {
        final SumAccount account;
        final long amount;
        final long ceiling;
        final long sinceNanos;
        final Consumer<Decision> callback;

        /** Its number in the current write; -1 if it only waits for the counts. */
        int claim = -1;

        boolean decided;

        Waiter(SumAccount account, long amount, long ceiling, long sinceNanos, Consumer<Decision> callback) {
            this.account = account;
            this.amount = amount;
            this.ceiling = ceiling;
            this.sinceNanos = sinceNanos;
            this.callback = callback;
        }

        /** Returns false if it has been decided before. */
        boolean decide(Decision decision) {
            boolean first = !decided;
            decided = true;
            if (first) {
                callback.accept(decision);
            }
            return first;
        }
    }

    /** @param last the number of its last claim. The last three are those of the counts, in their order */
    private record Item(
            SumAccount account,
            List<Waiter> waiters,
            List<Consumer<Boolean>> flushes,
            long more,
            long debt,
            int last) {}

    /** Reserves from this node's credit. Any thread. Afterwards, see {@link #needsCredit}. */
    public boolean tryReserve(SumKey key, long amount, long ceiling, SumTerms terms, long nowNanos) {
        SumAccount account = accounts.get(key);
        if (account != null && account.terms.credit() != terms.credit()) {
            account.terms = terms;
        }
        boolean taken = account != null && account.take(amount, ceiling, nowNanos);
        if (account != null && taken && account.isLow()) {
            note(account);
        }
        return taken;
    }

    /** Any thread. Returns false, and does nothing, if the log must know at once: then call {@link #settle}. */
    public boolean trySettle(SumKey key, long reserved, long amount) {
        SumAccount account = accounts.get(key);
        if (account == null || amount > reserved || reserved - amount > account.maxCredit() - account.credit.get()) {
            return false;
        }
        book(account, reserved, amount);
        return true;
    }

    /** Any thread. Whether {@link #next} should be called at once. Settlements can wait for the next tick. */
    public boolean needsCredit(SumKey key) {
        SumAccount account = changed.isEmpty() ? null : accounts.get(key);
        return account != null && account.isLow();
    }

    /** Any thread. The counts, if they have just led to a denial. */
    public Optional<ClusterState.Sum> justDenied(SumKey key, long nowNanos) {
        return Optional.ofNullable(accounts.get(key))
                .map(account -> account.seen)
                .filter(seen -> seen.denied() && nowNanos - seen.nanos() < PAUSE_NANOS)
                .map(SumAccount.Seen::sum);
    }

    /** Any thread. With what this node has settled since. */
    public ClusterState.Sum lastSeen(SumKey key) {
        SumAccount account = accounts.get(key);
        if (account == null) {
            return new ClusterState.Sum(0, 0, 0);
        }
        ClusterState.Sum sum = account.seen.sum();
        return new ClusterState.Sum(sum.taken(), sum.settled() + account.unreported.get(), sum.added());
    }

    private void book(SumAccount account, long reserved, long amount) {
        account.unreported.addAndGet(amount);
        account.credit.addAndGet(reserved - amount);
        note(account);
    }

    private void note(SumAccount account) {
        if (!account.queued.get() && !account.queued.getAndSet(true)) {
            changed.add(account);
        }
    }

    /** Decides exactly once, now or in a later call. A denial rests on counts that were read after this call. */
    public void reserve(
            SumKey key, long amount, long ceiling, SumTerms terms, long nowNanos, Consumer<Decision> callback) {
        SumAccount account = account(key);
        account.usedNanos = nowNanos;
        account.terms = terms;
        hadStanding |= account.isStanding();
        Waiter waiter = new Waiter(account, amount, ceiling, nowNanos, callback);
        // They would pile up while the node is cut off.
        while (!account.waiters.isEmpty() && account.waiters.element().decided) {
            account.waiters.remove();
        }
        account.waiters.add(waiter);
        byAge.add(waiter);
        note(account);
    }

    /** @param stored gets whether the log has the change */
    public void settle(SumKey key, long reserved, long amount, Consumer<Boolean> stored) {
        SumAccount account = account(key);
        account.flushes.add(stored);
        account.returning += Math.max(0, reserved - amount);
        book(account, Math.min(reserved, amount), amount);
    }

    /** Returns all credit, and takes no more. */
    public void stop() {
        stopping = true;
        accounts.values().forEach(this::rest);
    }

    public void setRegions(boolean regions) {
        maxWaitNanos = MAX_WAIT_NANOS + (regions ? RegionLoss.ELECTION_NANOS : 0);
    }

    /** Returns the standing credit of this sum. */
    public void onRecall(SumKey key) {
        SumAccount account = accounts.get(key);
        if (account != null && account.isStanding()) {
            rest(account);
        }
    }

    /** By policy, as of the last second. */
    public Map<String, Held> held() {
        return held;
    }

    /** Whether only unused standing credit is left, for which a tick each minute is enough. */
    public boolean isResting() {
        return resting && isSettled();
    }

    private void rest(SumAccount account) {
        account.terms = SumTerms.DEFAULT;
        account.target = 0;
        note(account);
    }

    /** Whether there is nothing to write. */
    public boolean isSettled() {
        return writing.isEmpty() && pending.isEmpty() && changed.isEmpty();
    }

    public boolean isIdle() {
        return isSettled() && accounts.isEmpty();
    }

    /**
     * Call every few dozen milliseconds until it {@link #isIdle}.
     *
     * @param connected if false, nobody waits
     */
    public void tick(long nowNanos, long nowMillis, boolean connected) {
        collect();
        while (!byAge.isEmpty()
                && (!connected
                        || byAge.element().decided
                        || isMissed.test(nowNanos - byAge.element().sinceNanos - maxWaitNanos))) {
            decideWithoutLog(byAge.remove());
        }
        if (Math.abs(nowNanos - sweptNanos) >= HOLD_NANOS / 10) {
            sweptNanos = nowNanos;
            sweep(nowNanos, nowMillis, connected);
        }
    }

    /** A sum without a ceiling only counts, so it must not fail a request. The amount is a debt until the log has it. */
    private void decideWithoutLog(Waiter waiter) {
        if (waiter.ceiling < SumAccount.NO_REAL_CEILING) {
            waiter.decide(Decision.UNKNOWN);
        } else if (!waiter.decided) {
            waiter.account.credit.addAndGet(-waiter.amount);
            note(waiter.account);
            waiter.decide(Decision.RESERVED);
        }
    }

    private void sweep(long nowNanos, long nowMillis, boolean connected) {
        Map<String, Held> found = new HashMap<>();
        resting = true;
        for (Iterator<SumAccount> all = accounts.values().iterator(); all.hasNext(); ) {
            SumAccount account = all.next();
            long unused = nowNanos - account.usedNanos;
            boolean standing = account.isStanding() && account.target > 0 && nowMillis < account.key.endMillis();
            resting &= unused >= HOLD_NANOS;
            if (standing ? connected && unused >= STANDING_NANOS : unused >= HOLD_NANOS) {
                // An account that is still referred to goes on without credit.
                all.remove();
                rest(account);
            } else if (standing) {
                if (account.holders < members) {
                    account.holders = members;
                    account.target = Math.min(account.target, account.standingCredit(account.target));
                    note(account);
                }
                double limit = Math.max(1, account.limit(account.ceiling));
                found.merge(
                        account.terms.policy(),
                        new Held(account.target / limit, Math.max(0, account.credit.get()) / limit),
                        (one, other) ->
                                new Held(Math.max(one.given, other.given), Math.min(one.remaining, other.remaining)));
            }
        }
        held = found;
    }

    private void collect() {
        for (SumAccount account = changed.poll(); account != null; account = changed.poll()) {
            pending.add(account);
            resting = false;
        }
    }

    /** Begins the next write, if one is due and none is under way. */
    public Optional<Write> next(int members, long nowNanos) {
        resting &= members == this.members;
        this.members = members;
        if (!writing.isEmpty()) {
            return Optional.empty();
        }
        collect();
        List<Item> items = new ArrayList<>();
        List<Claim> claims = new ArrayList<>();
        List<SumKey> recalls = new ArrayList<>();
        for (Iterator<SumAccount> all = pending.iterator(); all.hasNext() && claims.size() < MAX_CLAIMS; ) {
            SumAccount account = all.next();
            // From here on, a change queues it again.
            account.queued.set(false);
            account.waiters.removeIf(waiter -> waiter.decided
                    || account.take(waiter.amount, waiter.ceiling, nowNanos) && waiter.decide(Decision.RESERVED));
            if (isDue(account, nowNanos)) {
                items.add(plan(account, members, claims));
                if (account.recalls) {
                    account.recalls = false;
                    recalls.add(account.key);
                }
            }
            if (account.waiters.isEmpty() && account.unreported.get() == 0) {
                all.remove();
            }
        }
        writing = items;
        return items.isEmpty() ? Optional.empty() : Optional.of(new Write(claims, recalls));
    }

    private boolean isDue(SumAccount account, long nowNanos) {
        SumAccount.Seen seen = account.seen;
        long silence = nowNanos - seen.nanos();
        return account.isOutOfBounds()
                || account.isLow()
                || account.recalls
                || !account.flushes.isEmpty()
                || account.unreported.get() > 0 && (stopping || silence >= REPORT_NANOS)
                || account.waiters.stream()
                        .anyMatch(waiter -> !seen.denied() || silence >= PAUSE_NANOS || mayFit(account, waiter, 0));
    }

    private static boolean mayFit(SumAccount account, Waiter waiter, long returned) {
        return waiter.amount - returned
                <= account.limit(waiter.ceiling) - account.seen.sum().taken();
    }

    @SuppressWarnings("ReferenceEquality")
    private Item plan(SumAccount account, int members, List<Claim> claims) {
        List<Waiter> waiters = List.copyOf(account.waiters);
        account.waiters.clear();
        List<Consumer<Boolean>> flushes = List.copyOf(account.flushes);
        account.flushes.clear();
        // Waiting requests get all of the credit, which may also be from a higher ceiling.
        // Standing credit stays if they fit beside it, because the link may fail during this write.
        boolean standing = account.isStanding();
        boolean keeps = waiters.stream()
                .allMatch(waiter -> standing && waiter.ceiling == account.ceiling && mayFit(account, waiter, 0));
        long kept = keeps ? account.target : 0;
        long before = account.trimCredit(kept);
        long held = Math.max(0, Math.min(before, kept));
        long returned = before - held + account.returning;
        account.returning = 0;
        if (account.inherited != null) {
            returned += account.inherited.getAndSet(0);
            account.inherited = null;
        }
        claims.add(new Claim(account.key, Count.TAKEN, -returned, UNLIMITED));
        for (Waiter waiter : waiters) {
            account.ceiling = waiter.ceiling;
            account.latestCeiling = waiter.ceiling;
            account.lastAmount = waiter.amount;
            waiter.claim = mayFit(account, waiter, returned) ? claims.size() : -1;
            if (waiter.claim >= 0) {
                claims.add(new Claim(account.key, Count.TAKEN, waiter.amount, account.limit(waiter.ceiling)));
            }
        }
        boolean inUse = !stopping
                && accounts.get(account.key) == account
                && (standing || account.target > 0 || !waiters.isEmpty());
        if (inUse && standing) {
            account.ceiling = Math.max(account.ceiling, account.latestCeiling);
            account.holders = Math.max(account.holders, members);
            account.target = account.standingCredit(Math.max(0, before));
        } else {
            account.target = inUse ? account.wantedCredit(members) : 0;
        }
        long more = Math.max(0, account.target - held);
        claims.add(new Claim(account.key, Count.TAKEN, more, account.creditLimit()));
        claims.add(new Claim(account.key, Count.SETTLED, account.unreported.getAndSet(0), UNLIMITED));
        claims.add(new Claim(account.key, Count.ADDED, 0, UNLIMITED));
        return new Item(account, waiters, flushes, more, Math.max(0, -returned), claims.size() - 1);
    }

    /**
     * @param refused the numbers of the claims that exceeded their ceiling
     * @param counts for each claim, after the write
     */
    public void onWritten(Set<Integer> refused, List<Long> counts, long nowNanos) {
        for (Item item : writing) {
            SumAccount account = item.account;
            ClusterState.Sum sum =
                    new ClusterState.Sum(counts.get(item.last - 2), counts.get(item.last - 1), counts.get(item.last));
            account.seen = new SumAccount.Seen(sum, nowNanos, false);
            if (refused.contains(item.last - 2)) {
                account.target = 0;
            } else {
                account.credit.addAndGet(item.more);
            }
            List<Waiter> denied = new ArrayList<>();
            for (Waiter waiter : item.waiters) {
                if (waiter.claim < 0 || refused.contains(waiter.claim)) {
                    (mayFit(account, waiter, account.credit.get()) ? account.waiters : denied).add(waiter);
                } else if (!waiter.decide(Decision.RESERVED)) {
                    account.credit.addAndGet(waiter.amount);
                }
            }
            account.seen = new SumAccount.Seen(sum, nowNanos, !denied.isEmpty());
            if (needsRecall(account, denied, nowNanos)) {
                account.recalls = true;
                account.recallNanos = OptionalLong.of(nowNanos);
            }
            denied.forEach(waiter -> waiter.decide(Decision.DENIED));
            item.flushes.forEach(flush -> flush.accept(true));
            pending.add(account);
        }
        writing = List.of();
    }

    /** Ahead of the end, so that no request is denied for credit that lies unused on another node. */
    private boolean needsRecall(SumAccount account, List<Waiter> denied, long nowNanos) {
        ClusterState.Sum sum = account.seen.sum();
        long unspent = account.limit(account.ceiling) - sum.settled();
        // After a change of its terms, other nodes may still have standing credit of this key.
        return (account.isStanding() || hadStanding && !denied.isEmpty())
                && (account.recallNanos.isEmpty() || nowNanos - account.recallNanos.getAsLong() >= RECALL_NANOS)
                && nowNanos - account.usedNanos < HOLD_NANOS
                && sum.taken() > sum.settled()
                && account.lastAmount <= unspent
                && (!denied.isEmpty() || account.lastAmount > account.creditLimit() - sum.taken());
    }

    /** The write may have taken effect. What it returned is not returned again, and a debt is charged again. */
    public void onFailure() {
        for (Item item : writing) {
            item.account.target = item.account.isStanding() ? item.account.target : 0;
            item.account.credit.addAndGet(-item.debt);
            item.waiters.forEach(this::decideWithoutLog);
            item.flushes.forEach(flush -> flush.accept(false));
            pending.add(item.account);
        }
        writing = List.of();
    }
}
