package io.weir.node.policystate.decide;

import io.weir.policy.api.ClusterState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What one node has of one shared sum. The log's count includes the node's <b>credit</b>, so requests take from that without a message,
 * and it is lost with the node. The public methods are thread-safe and take no lock; the rest is confined to the {@link SumLedger}.
 */
public final class SumAccount {
    /** Credit is for at most so many reservations of the latest size. */
    private static final int CREDIT_IN_RESERVATIONS = 256;

    /** All nodes together aim at this part of the ceiling as credit, and hold at most twice as much. */
    private static final int CREDIT_DIVISOR = 200;

    /** No credit is taken from the last part of the ceiling. */
    private static final int MARGIN_DIVISOR = 25;

    /** A part of such a ceiling that is lost in a crash would exceed any limit that the key gets later. */
    static final long NO_REAL_CEILING = 1_000_000_000_000_000_000L;

    private static final int STANDING_IN_RESERVATIONS = 4_096;

    public final SumKey key;

    /** Below 0, it is a debt. */
    final SumCounter credit;

    final SumCounter unreported;
    final AtomicBoolean queued = new AtomicBoolean();
    final Deque<SumLedger.Waiter> waiters = new ArrayDeque<>(1);
    final List<Consumer<Boolean>> flushes = new ArrayList<>(0);

    /** Refunds that go straight back to the log. As credit, they could be used above a ceiling that was lowered. */
    long returning;

    /** The credit of an earlier process, which goes back to the log too. */
    @Nullable
    SumCounter inherited;

    /** The credit was granted under this ceiling. */
    volatile long ceiling;

    /** That of the latest reservation. Standing credit follows a higher one without a request that waits. */
    volatile long latestCeiling;

    /** Those of the latest reservation. */
    volatile SumTerms terms = SumTerms.DEFAULT;

    /** The number of nodes among which standing credit is divided. It never falls, because nodes that are cut off keep theirs. */
    int holders = 1;

    /** Whether the next write asks the other nodes to return their credit. */
    boolean recalls;

    OptionalLong recallNanos = OptionalLong.empty();

    volatile long target;
    volatile long usedNanos;
    volatile long lastAmount;

    /** As of the last write. */
    volatile Seen seen = new Seen(new ClusterState.Sum(0, 0, 0), 0, false);

    /** @param denied whether that write has denied a reservation */
    record Seen(ClusterState.Sum sum, long nanos, boolean denied) {}

    SumAccount(SumKey key, SumCounter.Pair counters) {
        this.key = key;
        credit = counters.credit();
        unreported = counters.unreported();
    }

    /** Leaves a credit from 0 to {@code kept}, and returns the one before. */
    long trimCredit(long kept) {
        long before = credit.get();
        while (!credit.compareAndSet(before, Math.max(0, Math.min(before, kept)))) {
            before = credit.get();
        }
        return before;
    }

    boolean take(long amount, long underCeiling, long nowNanos) {
        for (long left = credit.get(); left > 0 && left >= amount && underCeiling >= ceiling; left = credit.get()) {
            if (credit.compareAndSet(left, left - amount)) {
                usedNanos = nowNanos;
                lastAmount = amount;
                latestCeiling = underCeiling;
                return true;
            }
        }
        return false;
    }

    /** Whether the credit is a debt, or more than this node may keep. */
    boolean isOutOfBounds() {
        long left = credit.get();
        return left < 0 || left > maxCredit();
    }

    long maxCredit() {
        return isStanding() ? target : 2 * target;
    }

    boolean isStanding() {
        return terms.credit() > 0;
    }

    boolean isLow() {
        return credit.get() < target / 2;
    }

    long limit(long underCeiling) {
        return Math.min(Long.MAX_VALUE - seen.sum.added(), underCeiling) + seen.sum.added();
    }

    /** The count up to which credit is granted. */
    long creditLimit() {
        return limit(ceiling) - limit(ceiling) / MARGIN_DIVISOR;
    }

    /**
     * Near the end it shrinks, and leaves room for the other nodes.
     *
     * @param own the credit that this node has within the count
     */
    long standingCredit(long own) {
        long share = Math.round(limit(ceiling) * terms.credit()) / holders;
        if (ceiling >= NO_REAL_CEILING && lastAmount < share / STANDING_IN_RESERVATIONS) {
            share = lastAmount * STANDING_IN_RESERVATIONS;
        }
        long room = (creditLimit() - seen.sum.taken() + own) / 2;
        return room >= share ? share : room >= lastAmount ? room : 0;
    }

    long wantedCredit(int members) {
        long share = limit(ceiling) / CREDIT_DIVISOR / Math.max(1, members);
        long wanted = lastAmount > share / CREDIT_IN_RESERVATIONS ? share : lastAmount * CREDIT_IN_RESERVATIONS;
        // Credit that covers no reservation would only be missing elsewhere.
        return lastAmount > share || wanted > creditLimit() - seen.sum.taken() ? 0 : wanted;
    }
}
