package io.weir.node.quotas.decide;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * What was counted for requests that the gateway then rejected. Any loop may call {@link #add} and {@link #mayHave}, without locks; the rest belongs to
 * the {@link QuotaLedger}.
 *
 * <p>Each refund is spent at most once: it cancels an amount that is not reported yet, admits the next request of its key on this node, or
 * lowers the count in the log. If the result of that write is unknown, the refund is dropped.
 *
 * <p>Nodes that have seen a count above its threshold rely on it staying there. So a refund is a claim whose ceiling applies it only below
 * the threshold. A <b>high</b> one, which the log has refused, must be <b>announced</b> like a reset. That delays the last requests of all
 * keys, so it is done rarely.
 */
public final class QuotaRefunds {
    private static final int SLOTS = 1 << 10;
    /** Bounds the memory of a node that cannot write. */
    private static final int MAX_KEYS = 50_000;

    /** For each member, the time between two writes of this node that announce refunds. */
    private static final long ANNOUNCE_NANOS = 5_000_000_000L;

    /** For each slot of keys, the amount that is queued, held or being written. */
    private final AtomicLongArray unsettled = new AtomicLongArray(SLOTS);

    private final Queue<QuotaKey> queued = new ConcurrentLinkedQueue<>();
    private final Map<QuotaKey, Long> held = new LinkedHashMap<>();
    private final Set<QuotaKey> high = new HashSet<>();
    private final Set<QuotaKey> writing = new HashSet<>();
    private OptionalLong announcedNanos = OptionalLong.empty();

    /** Returns the cost of one request that was admitted. */
    public void add(QuotaKey key) {
        unsettled.addAndGet(slot(key.id()), key.account().cost);
        queued.add(key);
    }

    /** If so, only the ledger can deny a request of this key. */
    boolean mayHave(long id) {
        return unsettled.get(slot(id)) > 0;
    }

    private static int slot(long id) {
        return (int) id & (SLOTS - 1);
    }

    private void settle(QuotaKey key, long amount) {
        unsettled.addAndGet(slot(key.id()), -amount);
    }

    void drain() {
        for (QuotaKey key = queued.poll(); key != null; key = queued.poll()) {
            if (held.size() < MAX_KEYS) {
                held.merge(key, key.account().cost, Long::sum);
            } else {
                settle(key, key.account().cost);
            }
        }
    }

    boolean isEmpty() {
        return held.isEmpty() && queued.isEmpty();
    }

    long held(QuotaKey key) {
        return held.getOrDefault(key, 0L);
    }

    boolean isWriting(QuotaKey key) {
        return writing.contains(key);
    }

    /** @param amount at most what is {@link #held} */
    void spend(QuotaKey key, long amount) {
        settle(key, amount);
        if (held.merge(key, -amount, Long::sum) == 0) {
            held.remove(key);
            high.remove(key);
        }
    }

    /** Cancels what the log does not have yet, and drops the refunds of periods that have ended. */
    void offset(QuotaCredit credit, long nowMillis) {
        for (QuotaKey key : List.copyOf(held.keySet())) {
            long amount = credit.cancel(key, held(key));
            spend(key, nowMillis < key.account().endMillis ? amount : held(key));
        }
    }

    boolean hasLow() {
        return held.size() > high.size();
    }

    boolean isAnnouncementDue(int members, boolean stopping, long nowNanos) {
        return !high.isEmpty()
                && (stopping
                        || announcedNanos.isEmpty()
                        || nowNanos - announcedNanos.getAsLong() >= members * ANNOUNCE_NANOS);
    }

    /** The claims for the next write, with negative amounts. Pass each to {@link #onSpent}, {@link #onRefused} or {@link #takeBack}. */
    List<QuotaLedger.Claim> beginWrite(QuotaGrants grants, boolean announced, long nowNanos) {
        List<QuotaLedger.Claim> claims = new ArrayList<>();
        if (announced) {
            high.clear();
            announcedNanos = OptionalLong.of(nowNanos);
        }
        held.forEach((key, amount) -> {
            long ceiling = announced || !grants.allowsCredit(key.account())
                    ? Long.MAX_VALUE
                    : grants.threshold(key.account()) - 1 - amount;
            if (ceiling < 0) {
                high.add(key);
            } else if (!high.contains(key)) {
                claims.add(new QuotaLedger.Claim(key, -amount, ceiling));
                writing.add(key);
            }
        });
        held.keySet().removeAll(writing);
        return claims;
    }

    /** The claim has taken effect, or may have. */
    void onSpent(QuotaLedger.Claim claim) {
        writing.remove(claim.key());
        settle(claim.key(), -claim.amount());
    }

    void onRefused(QuotaLedger.Claim claim) {
        takeBack(claim);
        high.add(claim.key());
    }

    void takeBack(QuotaLedger.Claim claim) {
        writing.remove(claim.key());
        held.merge(claim.key(), -claim.amount(), Long::sum);
    }
}
