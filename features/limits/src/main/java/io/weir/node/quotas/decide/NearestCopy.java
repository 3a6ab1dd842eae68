package io.weir.node.quotas.decide;

import io.weir.node.quotas.decide.QuotaCredit.Counts;
import io.weir.node.quotas.decide.QuotaLedger.Lookup;
import io.weir.node.quotas.decide.WaitingRequests.Request;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The counts in this node's own copy of the log, or in that of its home. They need no majority. An edge node reads them with one {@link
 * Lookup} at a time. Not thread-safe.
 *
 * <p>Invariant: the copy has reached the index that is noted here. A write begins with no higher minimum index, unless it replies to a
 * recall. So the copy stays usable if the link fails during that write.
 */
final class NearestCopy implements CountSource {
    private static final long PROBE_NANOS = 500_000_000;

    /** A lookup fails after 5 s. With regions, these together outlast the wait of a request. */
    private static final int MAX_FAILURES = 2;

    private static final int MAX_FAILURES_WITH_REGIONS = 3;

    private long index;
    private @Nullable Lookup lookup;
    private long lookupNanos;
    private int failures;
    private boolean regions;
    private boolean isolated;

    void onMembers(boolean hasRegions, boolean isIsolated) {
        regions = hasRegions;
        isolated = isIsolated;
    }

    @Override
    public boolean has(long wanted) {
        return index >= wanted;
    }

    @Override
    public long nextMinIndex(CountView view, long recallIndex) {
        return Math.max(index, recallIndex);
    }

    @Override
    public boolean looksUp(Request request) {
        return request.needsCount();
    }

    @Override
    public boolean outlastsCuts() {
        return true;
    }

    /** Whether so many lookups in a row have failed that requests no longer wait for one. */
    boolean isMissing() {
        return failures >= (regions ? MAX_FAILURES_WITH_REGIONS : MAX_FAILURES);
    }

    /** Begins a lookup for the waiting requests. Without any, it may read some key, to learn the copy's index and whether it replies. */
    Optional<Lookup> nextLookup(
            WaitingRequests waiting, CreditHolder holder, CountView view, Counts local, long nowNanos) {
        if (lookup != null) {
            return Optional.empty();
        }
        note(local.index());
        List<QuotaKey> keys = waiting.keysToLookUp();
        boolean probes = failures > 0 || index < view.recentIndex() && local.index() < 0 && !isolated;
        if (keys.isEmpty() && probes && nowNanos - lookupNanos >= PROBE_NANOS) {
            keys = holder.anyAccount().map(any -> List.of(new QuotaKey(any, 0))).orElse(List.of());
        }
        if (!keys.isEmpty()) {
            lookup = new Lookup(keys, view.minIndex());
            lookupNanos = nowNanos;
        }
        return Optional.ofNullable(lookup);
    }

    /** Returns the lookup that has ended. The index is -1 if it had no reply. */
    Lookup endLookup(long repliedIndex) {
        Lookup ended = Objects.requireNonNull(lookup);
        lookup = null;
        failures = repliedIndex < 0 ? failures + 1 : 0;
        note(repliedIndex);
        return ended;
    }

    boolean isLookingUp() {
        return lookup != null;
    }

    /** A cluster that was formed anew has lower indexes. */
    void onWritten(long writtenIndex) {
        index = Math.min(index, writtenIndex);
    }

    /** A core node that has started without a majority may have entries that are not final, so an isolated node notes no index. */
    private void note(long reached) {
        if (reached >= 0 && !isolated) {
            index = reached;
        }
    }
}
