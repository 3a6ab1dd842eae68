package io.weir.node.quotas.decide;

import io.weir.node.quotas.decide.QuotaGrants.Observation;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Up to which count the log may grant the claims of a key, and the recalls that raise this ceiling. Not thread-safe.
 *
 * <p>Invariant: the ceiling and all credit that nodes may still use for the key do not exceed the quota. A node's credit stops counting
 * once that node has reported with a minimum index at which the key was in the margin. A node that has crashed never does, so its credit
 * is lost.
 *
 * <p>Nodes with standing credit do not report regularly. A node that sees a key enter the margin therefore writes a <b>recall</b>, after
 * which each of them reports once.
 */
final class ClaimCeilings {
    private static final int MAX_OBSERVED = 50_000;

    /** The least time between two recalls of this node. */
    private static final long RECALL_NANOS = 1_000_000_000;

    /** A recall is repeated after this time while claims do not fit. */
    private static final long REPEAT_NANOS = 2_000_000_000;

    private final CreditHolder holder;

    /** Keys that have entered the margin, the oldest first. */
    private final Map<QuotaKey, Observation> observed = new LinkedHashMap<>();

    private boolean needsRecall;
    private OptionalLong recalledNanos = OptionalLong.empty();

    ClaimCeilings(CreditHolder holder) {
        this.holder = holder;
    }

    long of(QuotaKey key, QuotaGrants grants) {
        return key.account().limit - grants.open(key.account(), holder.reachableUids(), observed.get(key));
    }

    /** Whether one more request fits after this count. */
    boolean fits(QuotaKey key, long count, QuotaGrants grants) {
        return count + key.account().cost <= of(key, grants);
    }

    /** The key had this count at that index, under these grants. */
    void observe(QuotaKey key, long count, long index, QuotaGrants grants) {
        if (count >= grants.threshold(key.account()) && count < key.account().limit) {
            boolean isNew = observed.putIfAbsent(key, new Observation(count, index)) == null;
            needsRecall |= isNew && grants.hasMargin(key.account());
            if (observed.size() > MAX_OBSERVED) {
                observed.remove(observed.keySet().iterator().next());
            }
        }
    }

    /** Call when a count may have been lowered, or a margin has changed. */
    void forgetObservations() {
        observed.clear();
    }

    /** A claim of this key does not fit. */
    void onBlocked(QuotaKey key, QuotaGrants grants, long nowNanos) {
        needsRecall |= grants.hasMargin(key.account()) && hasNotRecalledFor(REPEAT_NANOS, nowNanos);
    }

    boolean needsRecall() {
        return needsRecall;
    }

    boolean isRecallDue(long nowNanos) {
        return needsRecall && hasNotRecalledFor(RECALL_NANOS, nowNanos);
    }

    void beginRecall(long nowNanos) {
        needsRecall = false;
        recalledNanos = OptionalLong.of(nowNanos);
    }

    void takeBackRecall() {
        needsRecall = true;
    }

    private boolean hasNotRecalledFor(long nanos, long nowNanos) {
        return recalledNanos.isEmpty() || nowNanos - recalledNanos.getAsLong() >= nanos;
    }
}
