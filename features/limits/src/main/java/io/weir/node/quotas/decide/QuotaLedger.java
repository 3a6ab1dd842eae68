package io.weir.node.quotas.decide;

import io.weir.node.cluster.decide.RegionLoss;
import io.weir.node.quotas.decide.QuotaCredit.Counts;
import io.weir.node.quotas.decide.QuotaGrants.Holding;
import io.weir.node.quotas.decide.QuotaGrants.Observation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A node's side of all quotas. Not thread-safe.
 *
 * <p>The log has one count for each key. A node takes <b>credit</b> for a whole quota: it may admit that much of any key beyond the
 * count that it knows, and reports all keys in one write. All credit together stays within the <b>margin</b>, by default the last 1 %, and a key that
 * has reached this part gets none. Its requests are <b>claims</b>, which the log grants up to a ceiling: the quota, less the credit of
 * each node that may not know yet. A node that has crashed never will, so its credit is lost.
 *
 * <p>The log has the credit under the <b>run</b>, the node's id as a member. A node that was removed joins again under another. Its next
 * write moves the credit there, and reports all that it has admitted meanwhile.
 *
 * <p><b>Standing</b> credit is held without requests and without heartbeats. A node that sees a key enter the margin writes a
 * <b>recall</b> instead, after which each holder reports once. The log has the margin of such a quota, and rejects the writes of a node
 * that assumes another. So no credit is renewed under an outdated threshold.
 *
 * <p>{@link QuotaRefunds} describes how a count is lowered again. One {@link Step} is under way at a time, and one {@link Lookup} beside it.
 */
public final class QuotaLedger {
    private static final long MILLIS = 1_000_000;
    private static final long REPORT_NANOS = 500 * MILLIS;

    /** Also without requests: the last ones of a key on other nodes wait for it. */
    private static final long HEARTBEAT_NANOS = 1_000 * MILLIS;

    /** Credit is returned this long after the last request. */
    private static final long HOLD_NANOS = 30_000 * MILLIS;

    private static final long PAUSE_NANOS = 100 * MILLIS;
    private static final long REREAD_NANOS = 2_000 * MILLIS;

    /** For each member, the time between two writes of this node that announce refunds. */
    private static final long ANNOUNCE_NANOS = 5_000 * MILLIS;
    /** Below the 5 s for which a request may wait. */
    private static final long MAX_WAIT_NANOS = 4_000 * MILLIS;

    /** After this many failed steps in a row, requests no longer wait. */
    private static final int MAX_FAILURES = 2;

    /** With regions, the same for lookups, which fail after 5 s. Together they last as long as a request may wait for one. */
    private static final long MAX_REGIONAL_LOOKUPS =
            (MAX_WAIT_NANOS + RegionLoss.ELECTION_NANOS) / (5_000 * MILLIS) + 1;

    private static final int MAX_OBSERVED = 50_000;

    /** For each member, the most by which a node delays its next attempt to raise standing credit. Only one of a race succeeds. */
    private static final long BACKOFF_NANOS = 400 * MILLIS;

    private final CountView view = new CountView();

    public final QuotaCredit credit = new QuotaCredit(view);
    public final QuotaRefunds refunds = new QuotaRefunds();

    private final LongPredicate isMissed;

    /** Earlier runs of this process whose credit the log may still have. */
    private final Set<Long> formerRuns = new HashSet<>();

    private final Set<QuotaAccount> accounts = new LinkedHashSet<>();
    private final Set<Waiter> waiters = new LinkedHashSet<>();

    /** Keys that have passed their threshold, the oldest first. */
    private final Map<QuotaKey, Observation> observed = new LinkedHashMap<>();

    private @Nullable Lookup lookup;
    private long lookupNanos;
    private int lookupFailures;

    /** How far the nearest copy of the counts is known to be: this node's own, or that of its home. */
    private long copyIndex;

    /** The index of a recall that this node has not replied to; otherwise 0. */
    private long recalledIndex;

    private OptionalLong recallNanos = OptionalLong.empty();
    private boolean recalls;

    /** When a write last lost a race. */
    private OptionalLong rejectedNanos = OptionalLong.empty();

    /** The log may have another holding than this node. */
    private boolean unconfirmed;

    private boolean standing;
    private boolean regions;
    private boolean isolated;
    private long run;
    private long nextRun;
    private @Nullable QuotaGrants grants;
    private Set<Long> running = Set.of();
    private @Nullable Step step;
    private List<Waiter> claiming = List.of();
    private long stepNanos;
    private long readNanos;
    private long writtenNanos;
    private OptionalLong announcedNanos = OptionalLong.empty();
    private long versions;
    private int failures;
    private boolean outdated = true;
    private boolean wrote;
    private boolean holds;
    private boolean stopping;

    public record Claim(QuotaKey key, long amount, long ceiling) {}

    public sealed interface Step {}

    /** Read the grants; then call {@link #onGrants}. */
    public record Read() implements Step {}

    /** Read these counts from the leader; then call {@link #onCounts}. */
    public record Peek(List<QuotaKey> keys) implements Step {}

    /** Read these counts from the nearest copy that has this index; then call {@link #onLookup}. */
    public record Lookup(List<QuotaKey> keys, long index) {}

    /**
     * One command; then call {@link #onWritten} or {@link #onRejected}.
     *
     * @param planned the grants with this write's holding. Its margins are a condition
     * @param exclusive whether the version and the resets are conditions too
     * @param margins those after the write
     * @param version the next one, if this node takes more credit
     * @param expired runs whose holdings are removed
     * @param claims the first {@code reports} of them have no ceiling, and the next {@code refunds} have negative amounts
     * @param announces whether it may lower counts that have passed their threshold
     */
    public record Write(
            long run,
            QuotaGrants planned,
            boolean exclusive,
            Map<Long, QuotaGrants.Margin> margins,
            boolean recalls,
            Optional<String> version,
            Holding holding,
            List<Long> expired,
            List<Claim> claims,
            int reports,
            int refunds,
            boolean announces,
            Map<QuotaAccount, Long> credits)
            implements Step {
        public boolean changesMargins() {
            return !margins.equals(planned.margins());
        }

        List<Claim> refunded() {
            return claims.subList(reports, reports + refunds);
        }
    }

    private static final class Waiter {
        final QuotaKey key;
        final LongConsumer callback;
        final long sinceNanos;
        long count = QuotaCredit.UNKNOWN;
        boolean lacksCount;
        boolean peeked;
        boolean inWrite;
        boolean admittedUncounted;

        Waiter(QuotaKey key, LongConsumer callback, long sinceNanos) {
            this.key = key;
            this.callback = callback;
            this.sinceNanos = sinceNanos;
        }
    }

    /**
     * @param run the incarnation of this node
     * @param isMissed whether a wait counts as failed, this many nanoseconds after its deadline
     */
    public QuotaLedger(long run, LongPredicate isMissed) {
        this.isMissed = isMissed;
        this.run = run;
        nextRun = run;
    }

    /** This node joins again under another run. It goes on using its credit, which the log has under one run or the other. */
    public void continueAs(long next) {
        nextRun = next;
    }

    /** Sets the accounts with standing credit, and for each what all nodes together hold. */
    public void keep(Map<QuotaAccount, Long> totals, long nowNanos) {
        for (QuotaAccount account : accounts) {
            if (account.isStanding() && !totals.containsKey(account)) {
                account.standing = 0;
                account.used = false;
                account.usedNanos = nowNanos - HOLD_NANOS;
                unconfirmed = true;
            }
        }
        totals.forEach((account, total) -> {
            if (account.standing != total) {
                account.standing = total;
                account.usedNanos = nowNanos;
                accounts.add(account);
                outdated = true;
            }
        });
        standing = accounts.stream().anyMatch(QuotaAccount::isStanding);
    }

    /** Call when members have come, gone or become unreachable. */
    public void onMembers(boolean hasRegions, boolean isIsolated, long nowNanos) {
        regions = hasRegions;
        if (isolated && !isIsolated && isStretched()) {
            // The step under way has had no chance so far.
            stepNanos = nowNanos;
            failures = Math.min(failures, 1);
        }
        isolated = isIsolated;
        watch(nowNanos);
    }

    public boolean hasStandingCredit() {
        return accounts.stream().anyMatch(account -> account.isStanding() && account.credit > 0);
    }

    /** Reads the grants, and goes on doing so for a while if credit is lost or missing. */
    private void watch(long nowNanos) {
        outdated |= standing;
        accounts.stream().filter(QuotaAccount::isStanding).forEach(account -> account.usedNanos = nowNanos);
    }

    /** @param index at or after that of the recall */
    public void onRecall(long index, long nowNanos) {
        recalledIndex = holds ? index : 0;
        if (accounts.stream().anyMatch(account -> account.lost > 0)) {
            watch(nowNanos);
        }
    }

    /** Whether an edge node finds no copy of the counts, without which its credit is of no use. */
    public boolean lacksCounts() {
        return lookupFailures >= (regions ? MAX_REGIONAL_LOOKUPS : MAX_FAILURES);
    }

    /** For each account, the most that one key has used of the credit. */
    public Map<QuotaAccount, Long> mostUsed() {
        return credit.mostUsed();
    }

    /** Whether the leader may be far away, or out of reach for long. Counts then come from the nearest copy. */
    private boolean isStretched() {
        return regions || standing;
    }

    /** Only between two steps, so that the result of a write belongs to the run that has made it. */
    private void changeRun() {
        if (run != nextRun) {
            if (holds) {
                formerRuns.add(run);
            }
            run = nextRun;
            outdated = true;
        }
    }

    /** As {@link QuotaCredit#take}, but a key with a refund waits instead of being denied. Any thread. */
    public long take(QuotaAccount account, long id, Counts local) {
        // Before the count is read: the refund may be settled between the two.
        boolean refunded = refunds.mayHave(id);
        long result = credit.take(account, id, local);
        return refunded && result == QuotaCredit.DENIED ? QuotaCredit.WAIT : result;
    }

    /**
     * Decides a request exactly once, now or in a later call.
     *
     * @param callback gets what remains of the quota, {@link QuotaCredit#DENIED}, or {@link QuotaCredit#WAIT} if it cannot be counted
     */
    public void await(QuotaKey key, LongConsumer callback, Counts local, long nowNanos) {
        QuotaAccount account = key.account();
        account.usedNanos = nowNanos;
        // What was read before a pause says nothing about crashes since.
        if (accounts.add(account)) {
            outdated = true;
            accounts.stream()
                    .filter(other -> other.scope == account.scope && !other.equals(account) && !other.isStanding())
                    .forEach(former -> {
                        former.used = false;
                        former.usedNanos = nowNanos - HOLD_NANOS;
                    });
        }
        Waiter waiter = new Waiter(key, callback, nowNanos);
        refunds.drain();
        if (!decidesLocally(waiter, local)) {
            waiters.add(waiter);
            if (isHopeless(waiter, nowNanos)) {
                giveUp(waiter);
            }
        }
    }

    /** A refund stands for a request that is counted, so another can take its place. */
    private boolean admitsOnRefund(Waiter waiter, Counts local) {
        QuotaAccount account = waiter.key.account();
        long held = refunds.held(waiter.key);
        if (held < account.cost) {
            return false;
        }
        long count = Math.max(waiter.count, view.count(waiter.key, local));
        if (count == QuotaCredit.UNKNOWN || account.isExhausted(count - held)) {
            return false;
        }
        refunds.spend(waiter.key, account.cost);
        waiter.callback.accept(account.remaining(Math.max(0, count - held) + account.cost));
        return true;
    }

    private boolean decidesLocally(Waiter waiter, Counts local) {
        if (admitsOnRefund(waiter, local)) {
            return true;
        }
        QuotaKey key = waiter.key;
        QuotaAccount account = key.account();
        boolean refunding = refunds.isWriting(key);
        if (refunding && !account.isStanding()) {
            return false;
        }
        long result = account.isExhausted(Math.max(0, waiter.count))
                ? QuotaCredit.DENIED
                : credit.take(account, key.id(), local);
        if (result == QuotaCredit.WAIT && account.isStanding()) {
            result = credit.takeExactly(key, local);
        }
        if (result == QuotaCredit.WAIT || refunding && result == QuotaCredit.DENIED) {
            waiter.lacksCount = isStretched() && view.count(key, local) == QuotaCredit.UNKNOWN;
            return false;
        }
        waiter.callback.accept(result);
        return true;
    }

    private long maxWaitNanos() {
        return MAX_WAIT_NANOS + (regions ? RegionLoss.ELECTION_NANOS : 0);
    }

    /** A request that lacks only its count needs no majority. */
    private boolean isHopeless(Waiter waiter, long nowNanos) {
        return isStuck(nowNanos) && (!needsLookup(waiter) || lacksCounts());
    }

    public boolean isStuck(long nowNanos) {
        return isolated && isStretched()
                || failures >= MAX_FAILURES
                || step != null && isMissed.test(nowNanos - stepNanos - maxWaitNanos());
    }

    /** Whether the rest of the key's quota is the credit of nodes that do not report. They may be cut off, and not yet unreachable. */
    private boolean isReserved(Waiter waiter, long nowNanos) {
        return isStretched()
                && !isStuck(nowNanos)
                && !waiter.key.account().failsOpen
                && grants != null
                && !mayFit(grants, waiter);
    }

    private boolean mayFit(QuotaGrants planned, Waiter waiter) {
        return waiter.count + waiter.key.account().cost <= ceiling(planned, waiter.key);
    }

    private void giveUp(Waiter waiter) {
        waiters.remove(waiter);
        QuotaAccount account = waiter.key.account();
        waiter.admittedUncounted = account.failsOpen;
        if (!waiter.inWrite) {
            chargeIfAdmitted(waiter);
        }
        waiter.callback.accept(account.failsOpen ? account.remaining(Math.max(0, waiter.count)) : QuotaCredit.WAIT);
    }

    private void chargeIfAdmitted(Waiter waiter) {
        if (waiter.admittedUncounted && !credit.isFull()) {
            credit.charge(waiter.key.account(), waiter.key.id(), waiter.key.account().cost);
        }
    }

    /** Call every few dozen milliseconds until it {@link #isIdle}. */
    public void tick(long nowNanos) {
        refunds.drain();
        credit.drain();
        for (Waiter waiter : List.copyOf(waiters)) {
            boolean late = isMissed.test(nowNanos - waiter.sinceNanos - maxWaitNanos());
            if (late && isReserved(waiter, nowNanos)) {
                waiters.remove(waiter);
                waiter.callback.accept(QuotaCredit.DENIED);
            } else if (late || isHopeless(waiter, nowNanos)) {
                giveUp(waiter);
            }
        }
        for (QuotaAccount account : List.copyOf(accounts)) {
            if (account.used) {
                account.used = false;
                account.usedNanos = nowNanos;
            }
            if (credit.isFull()) {
                account.credit = 0;
            }
            if (account.credit == 0
                    && !account.isStanding()
                    && step == null
                    && nowNanos - account.usedNanos >= HOLD_NANOS) {
                account.lost = 0;
                accounts.remove(account);
            }
        }
        // A count may have been reset.
        if (step == null
                && nowNanos - writtenNanos >= 2 * HEARTBEAT_NANOS
                && (!isStretched() || copyIndex >= view.recentIndex())
                && view.hasRecent()) {
            forgetCounts(view.recentIndex());
        }
    }

    /** Counts from before this index are no longer used. */
    public void forgetCounts(long index) {
        view.forget(index);
    }

    public boolean isIdle() {
        return accounts.isEmpty() && isSettled();
    }

    /** Whether only standing credit is left, so that nothing is due until a request or another call comes. */
    public boolean isResting(long nowNanos) {
        return standing
                && step == null
                && lookup == null
                && waiters.isEmpty()
                && !credit.hasUnreported()
                && refunds.isEmpty()
                && !unconfirmed
                && !outdated
                && !recalls
                && recalledIndex == 0
                && !view.hasRecent()
                && accounts.stream().allMatch(account -> account.isStanding() && !isInUse(account, nowNanos));
    }

    private static boolean isInUse(QuotaAccount account, long nowNanos) {
        return nowNanos - account.usedNanos < HOLD_NANOS;
    }

    /** Whether the log has all that this node has admitted, and no credit of it. */
    public boolean isSettled() {
        return step == null && waiters.isEmpty() && !credit.hasUnreported() && refunds.isEmpty() && !holds;
    }

    /** Returns the credit of the quotas that get no further request. */
    public void rest(long nowNanos) {
        accounts.stream()
                .filter(account -> !account.isStanding())
                .forEach(account -> account.usedNanos = nowNanos - HOLD_NANOS);
    }

    /** Returns all credit, and takes no more. */
    public void stop() {
        stopping = true;
    }

    /** Begins the next lookup, if one is due and none is under way. It needs no majority, and waits for no step. */
    public Optional<Lookup> nextLookup(Counts local, long nowNanos) {
        if (!isStretched() || lookup != null) {
            return Optional.empty();
        }
        noteCopy(local.index());
        List<QuotaKey> keys = waiters.stream()
                .filter(this::needsLookup)
                .map(waiter -> waiter.key)
                .distinct()
                .toList();
        boolean probes = lookupFailures > 0 || copyIndex < view.recentIndex() && local.index() < 0 && !isolated;
        if (keys.isEmpty() && probes && nowNanos - lookupNanos >= REPORT_NANOS) {
            // Only to learn whether the copy replies, and its index.
            keys = accounts.stream()
                    .limit(1)
                    .map(account -> new QuotaKey(account, 0))
                    .toList();
        }
        if (!keys.isEmpty()) {
            lookup = new Lookup(keys, view.minIndex());
            lookupNanos = nowNanos;
        }
        return Optional.ofNullable(lookup);
    }

    /** A core node that has started without a majority may have entries that are not final. */
    private void noteCopy(long index) {
        copyIndex = index < 0 || isolated ? copyIndex : index;
    }

    private boolean needsLookup(Waiter waiter) {
        return isStretched()
                && waiter.lacksCount
                && !waiter.peeked
                && !waiter.inWrite
                && waiter.key.account().credit > 0;
    }

    private record Copied(long index, Map<Long, Long> counts) implements Counts {
        @Override
        public long count(QuotaAccount account, long id) {
            return counts.getOrDefault(id, QuotaCredit.UNKNOWN);
        }
    }

    /** @param counts by id, at or after that index; empty with an index of -1 if there was no reply */
    public void onLookup(long index, Map<Long, Long> counts) {
        Lookup asked = Objects.requireNonNull(lookup);
        lookup = null;
        lookupFailures = index < 0 ? lookupFailures + 1 : 0;
        noteCopy(index);
        view.addFromCopy(index, counts);
        Counts copy = new Copied(index, counts);
        for (Waiter waiter : List.copyOf(waiters)) {
            if (needsLookup(waiter) && counts.containsKey(waiter.key.id())) {
                // It is read again if a write has raised the floor meanwhile.
                waiter.peeked = index >= view.minIndex() || index < asked.index;
                if (decidesLocally(waiter, copy)) {
                    waiters.remove(waiter);
                }
            }
        }
    }

    /** Begins the next step, if one is due and none is under way. */
    public Optional<Step> next(Counts local, int members, long nowNanos, long nowMillis) {
        if (step != null || isolated && isStretched() || failures > 0 && nowNanos - stepNanos < PAUSE_NANOS) {
            return Optional.empty();
        }
        changeRun();
        // Before the credit, so that no refund is written ahead of its request.
        refunds.drain();
        waiters.removeIf(waiter -> decidesLocally(waiter, local));
        credit.drain();
        refunds.offset(credit, nowMillis);
        QuotaGrants known = grants;
        if (isIdle()) {
            failures = 0;
        } else if (known == null || outdated || failures > 0) {
            step = new Read();
        } else {
            step = plan(known, local, members, nowNanos, nowMillis);
        }
        stepNanos = step == null ? stepNanos : nowNanos;
        wrote = step == null ? wrote : step instanceof Write;
        return Optional.ofNullable(step);
    }

    private @Nullable Step plan(QuotaGrants known, Counts local, int members, long nowNanos, long nowMillis) {
        boolean backsOff = backsOff(members, nowNanos);
        Map<QuotaAccount, Long> wanted = new LinkedHashMap<>();
        for (QuotaAccount account : accounts) {
            account.holders = QuotaShares.holders(account, members);
            long share = wanted(account, members, nowNanos, nowMillis);
            wanted.put(account, backsOff && account.isStanding() ? Math.min(share, account.credit) : share);
        }
        Map<QuotaAccount, Long> credits = QuotaShares.credits(known, run, wanted);
        // The link may fail during this write. The floor must then be one that the nearest copy has.
        long latest = isStretched() ? Math.max(copyIndex, recalledIndex) : view.recentIndex();
        long seen = Math.max(local.index(), Math.max(view.minIndex(), latest));
        QuotaGrants planned = known.with(run, QuotaShares.holding(seen, credits));
        List<Waiter> unknown = waiters.stream()
                .filter(waiter -> !isStretched() && !waiter.peeked && waiter.key.account().credit > 0)
                .filter(waiter -> view.count(waiter.key, local) == QuotaCredit.UNKNOWN)
                .toList();
        List<Waiter> ready = new ArrayList<>();
        boolean blocked = false;
        for (Waiter waiter : waiters) {
            if (!mayFit(planned, waiter)) {
                blocked = true;
                recalls |= planned.hasMargin(waiter.key.account()) && hasPassed(recallNanos, REREAD_NANOS, nowNanos);
            } else if (!needsLookup(waiter)) {
                ready.add(waiter);
            }
        }
        boolean announces =
                refunds.hasHigh() && (stopping || hasPassed(announcedNanos, members * ANNOUNCE_NANOS, nowNanos));
        boolean due = ready.size() > unknown.size()
                || announces
                || credits.entrySet().stream().anyMatch(next -> next.getValue() != next.getKey().credit)
                || isReportDue(nowNanos);
        boolean reads = blocked && nowNanos - readNanos >= PAUSE_NANOS
                || nowNanos - readNanos >= REREAD_NANOS
                        && accounts.stream()
                                .filter(account -> !account.isStanding() || isInUse(account, nowNanos))
                                .anyMatch(account ->
                                        account.lost > 0 || account.credit < wanted.getOrDefault(account, 0L));
        // Writes and reads take turns.
        if (due && (!wrote || !reads && unknown.isEmpty())) {
            return write(planned, credits, ready, announces, backsOff, nowNanos, nowMillis);
        }
        if (reads) {
            return new Read();
        }
        unknown.forEach(waiter -> waiter.peeked = true);
        return unknown.isEmpty()
                ? null
                : new Peek(unknown.stream().map(waiter -> waiter.key).distinct().toList());
    }

    private static boolean hasPassed(OptionalLong sinceNanos, long nanos, long nowNanos) {
        return sinceNanos.isEmpty() || nowNanos - sinceNanos.getAsLong() >= nanos;
    }

    private boolean isReportDue(long nowNanos) {
        long silence = stopping ? Long.MAX_VALUE : nowNanos - writtenNanos;
        boolean beats = !standing
                || stopping
                || accounts.stream().anyMatch(account -> account.credit > 0 && !account.isStanding());
        return refunds.hasLow() && silence >= PAUSE_NANOS
                || credit.isUrgent()
                || !formerRuns.isEmpty()
                || recalls && hasPassed(recallNanos, HEARTBEAT_NANOS, nowNanos)
                || (credit.hasUnreported() || recalledIndex > 0 || unconfirmed) && silence >= REPORT_NANOS
                || holds && beats && silence >= HEARTBEAT_NANOS;
    }

    /** All nodes take standing credit at the same moment. Those that lose the race try again at different times. */
    private boolean backsOff(int members, long nowNanos) {
        if (!standing || rejectedNanos.isEmpty()) {
            return false;
        }
        long maxNanos = Math.min(Math.max(1, members) * BACKOFF_NANOS, HOLD_NANOS * 2 / 3);
        long pause = new SplittableRandom(run ^ rejectedNanos.getAsLong()).nextLong(maxNanos);
        // At least for one write, which the waiting requests need.
        if (unconfirmed || !hasPassed(rejectedNanos, pause, nowNanos)) {
            return true;
        }
        // The version has changed since. The next attempt follows a read.
        rejectedNanos = OptionalLong.empty();
        outdated = true;
        return true;
    }

    /** The share of this node, if the quota is in use with these terms. */
    private long wanted(QuotaAccount account, int members, long nowNanos, long nowMillis) {
        boolean inUse = !stopping
                && !credit.isFull()
                && (account.isStanding() || isInUse(account, nowNanos))
                && nowMillis < account.endMillis;
        return inUse ? QuotaShares.share(account, members) : 0;
    }

    private long ceiling(QuotaGrants planned, QuotaKey key) {
        return key.account().limit - planned.open(key.account(), running, observed.get(key));
    }

    private Write write(
            QuotaGrants planned,
            Map<QuotaAccount, Long> credits,
            List<Waiter> ready,
            boolean announces,
            boolean backsOff,
            long nowNanos,
            long nowMillis) {
        Holding holding = Objects.requireNonNull(planned.byRun().get(run));
        boolean raises = credits.entrySet().stream().anyMatch(next -> next.getValue() > next.getKey().credit);
        Map<Long, QuotaGrants.Margin> margins =
                backsOff && !raises ? planned.margins() : QuotaShares.margins(planned, credits, nowMillis);
        QuotaGrants after = planned.withMargins(margins);
        boolean changesMargins = !margins.equals(planned.margins());
        credits.forEach((account, amount) -> {
            account.credit = Math.min(account.credit, amount);
            account.threshold = Math.min(account.threshold, after.threshold(account));
        });
        view.beginWrite(holding.seen());
        List<Claim> claims = credit.beginReport();
        int reports = claims.size();
        List<Claim> refunded = refunds.beginWrite(after, announces);
        claims.addAll(refunded);
        if (announces) {
            announcedNanos = OptionalLong.of(nowNanos);
        }
        if (announces || changesMargins) {
            observed.clear();
            outdated = true;
        }
        // Below the threshold, a claim fits whatever credit the others take meanwhile. So it need not race with them.
        boolean low = backsOff
                && ready.stream()
                        .allMatch(waiter -> after.hasMargin(waiter.key.account())
                                && waiter.count + waiter.key.account().cost <= after.threshold(waiter.key.account()));
        for (Waiter waiter : ready) {
            waiter.inWrite = true;
            claims.add(new Claim(
                    waiter.key,
                    waiter.key.account().cost,
                    low ? after.threshold(waiter.key.account()) : ceiling(after, waiter.key)));
        }
        claiming = ready;
        writtenNanos = nowNanos;
        holds |= raises;
        List<Long> expired = new ArrayList<>(planned.expired(nowMillis));
        expired.addAll(formerRuns);
        // After a return, it makes the others read that this node's credit is not lost.
        boolean recalling =
                recalls && hasPassed(recallNanos, HEARTBEAT_NANOS, nowNanos) || standing && !formerRuns.isEmpty();
        if (recalling) {
            recalls = false;
            recallNanos = OptionalLong.of(nowNanos);
        }
        recalledIndex = 0;
        unconfirmed = false;
        return new Write(
                run,
                planned,
                raises || changesMargins || !ready.isEmpty() && !low || !expired.isEmpty(),
                margins,
                recalling,
                raises ? Optional.of(run + ":" + ++versions) : Optional.empty(),
                holding,
                expired,
                claims,
                reports,
                refunded.size(),
                announces,
                credits);
    }

    /** @param reachable the runs that can still report, with this one */
    public void onGrants(QuotaGrants read, Set<Long> reachable, long nowNanos) {
        if (grants != null && !grants.resets().equals(read.resets())) {
            observed.clear();
            waiters.forEach(waiter -> waiter.count = QuotaCredit.UNKNOWN);
        }
        // This node knows what its former runs have used, and its next write replaces them.
        QuotaGrants others = read.without(formerRuns);
        grants = others;
        running = reachable;
        readNanos = nowNanos;
        outdated = false;
        accounts.forEach(account -> account.lost = others.lost(account, reachable));
        end();
    }

    /** @param counts in the order of the keys */
    public void onCounts(List<Long> counts) {
        List<QuotaKey> keys = ((Peek) Objects.requireNonNull(step)).keys;
        for (int i = 0; i < keys.size(); i++) {
            view.addFromLeader(keys.get(i), counts.get(i));
        }
        end();
    }

    /**
     * @param refused the numbers of the claims that exceeded their ceiling
     * @param counts for each claim, as of that index
     */
    public void onWritten(long index, Set<Integer> refused, List<Long> counts) {
        Write write = (Write) Objects.requireNonNull(step);
        QuotaGrants after = write.planned.withMargins(write.margins);
        Map<Long, Long> recent = new HashMap<>();
        for (int i = 0; i < write.claims.size(); i++) {
            QuotaKey key = write.claims.get(i).key;
            recent.put(key.id(), counts.get(i));
            if (write.exclusive) {
                observe(after, key, counts.get(i), index);
            }
        }
        // Others have not left room for new credit, or for a higher threshold, before this index.
        boolean gains = write.version.isPresent()
                || write.credits.keySet().stream()
                        .anyMatch(account -> account.credit > 0 && account.threshold < after.threshold(account));
        copyIndex = Math.min(copyIndex, index);
        view.onWritten(index, recent, gains);
        write.credits.keySet().forEach(account -> account.threshold = after.threshold(account));
        credit.onReported();
        write.version.ifPresent(version -> write.credits.forEach((account, amount) -> account.credit = amount));
        if (write.exclusive) {
            Map<Long, Holding> byRun = new HashMap<>(after.byRun());
            write.expired.forEach(byRun::remove);
            grants = new QuotaGrants(write.version.orElse(after.version()), after.resets(), write.margins, byRun);
        }
        formerRuns.clear();
        holds = !write.holding.grants().isEmpty();
        waiters.stream()
                .filter(waiter -> refunds.isWriting(waiter.key))
                .forEach(waiter -> waiter.count = QuotaCredit.UNKNOWN);
        int firstWaiter = write.reports + write.refunds;
        for (int i = write.reports; i < firstWaiter; i++) {
            if (refused.contains(i)) {
                refunds.onRefused(write.claims.get(i));
            } else {
                refunds.onSpent(write.claims.get(i));
            }
        }
        for (int i = firstWaiter; i < write.claims.size(); i++) {
            conclude(claiming.get(i - firstWaiter), !refused.contains(i), counts.get(i));
        }
        claiming = List.of();
        end();
    }

    private void observe(QuotaGrants known, QuotaKey key, long count, long index) {
        if (count >= known.threshold(key.account()) && count < key.account().limit) {
            recalls |=
                    observed.putIfAbsent(key, new Observation(count, index)) == null && known.hasMargin(key.account());
            if (observed.size() > MAX_OBSERVED) {
                observed.remove(observed.keySet().iterator().next());
            }
        }
    }

    private void conclude(Waiter waiter, boolean granted, long count) {
        waiter.inWrite = false;
        waiter.count = count;
        if (!granted) {
            chargeIfAdmitted(waiter);
        } else if (waiters.remove(waiter)) {
            waiter.callback.accept(waiter.key.account().remaining(count));
        } else if (!waiter.admittedUncounted) {
            refunds.add(waiter.key); // it has got 503 meanwhile
        }
    }

    /** A condition of the write did not hold. */
    public void onRejected() {
        if (step instanceof Write write && write.exclusive) {
            rejectedNanos = OptionalLong.of(stepNanos);
        }
        takeBack(refunds::takeBack);
        outdated = true;
        end();
    }

    /** No majority has replied. If a write takes effect all the same, its requests count twice. */
    public void onFailure() {
        takeBack(refunds::onSpent);
        step = null;
        failures++;
    }

    private void takeBack(Consumer<Claim> ofRefund) {
        if (step instanceof Write write) {
            unconfirmed = standing;
            recalls |= write.recalls;
            watch(stepNanos);
            write.refunded().forEach(ofRefund);
            credit.takeBackReport();
            claiming.forEach(waiter -> conclude(waiter, false, waiter.count));
            claiming = List.of();
        }
    }

    private void end() {
        step = null;
        failures = 0;
    }
}
