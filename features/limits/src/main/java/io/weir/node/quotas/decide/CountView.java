package io.weir.node.quotas.decide;

import io.weir.node.quotas.decide.QuotaCredit.Counts;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The counts on which this node admits requests. They come from a copy of the log, or from recent replies. Any loop may read the {@link
 * #state}; the rest belongs to the {@link QuotaLedger}.
 *
 * <p>Invariant: each count is from the <b>minimum index</b> of the log or a later one, and includes all that the log has confirmed to
 * this node. A count that cannot meet this is unknown. Each write publishes the minimum index, so that other nodes can tell which counts
 * this node has seen.
 */
final class CountView {
    /** Bounds the memory of a node that is cut off. */
    private static final int MAX_RECENT = 200_000;

    private volatile State state = State.empty(0);

    /** @param recent counts by id from replies, at or after {@code recentIndex} */
    record State(long minIndex, long recentIndex, Map<Long, Long> recent) {
        static State empty(long minIndex) {
            return new State(minIndex, minIndex, new ConcurrentHashMap<>());
        }

        /** Returns {@link QuotaCredit#UNKNOWN} if neither the copy nor a reply is new enough. */
        long count(QuotaAccount account, long id, Counts copy) {
            long index = copy.index();
            if (index < minIndex || index < recentIndex) {
                Long known = recent.get(id);
                if (known != null || index < minIndex) {
                    return known == null ? QuotaCredit.UNKNOWN : known;
                }
            }
            return copy.count(account, id);
        }
    }

    /** A request that was decided with a state that has been replaced is in the next report, or is not admitted. */
    State state() {
        return state;
    }

    /** Replaces the state by an equal one. */
    void renew() {
        state = new State(state.minIndex, state.recentIndex, state.recent);
    }

    long count(QuotaKey key, Counts copy) {
        return state.count(key.account(), key.id(), copy);
    }

    long minIndex() {
        return state.minIndex;
    }

    long recentIndex() {
        return state.recentIndex;
    }

    boolean hasRecent() {
        return !state.recent.isEmpty();
    }

    /** The minimum index that holds without the recent counts. */
    private long latestIndex() {
        return Math.max(state.minIndex, state.recentIndex);
    }

    /** Drops the recent counts, and uses none from before this index. */
    void forget(long index) {
        state = State.empty(Math.max(index, latestIndex()));
    }

    void addFromLeader(QuotaKey key, long count) {
        state.recent.put(key.id(), count);
    }

    /** @param counts by id, at or after that index */
    void addFromCopy(long index, Map<Long, Long> counts) {
        if (index >= latestIndex() && state.recent.size() < MAX_RECENT) {
            state.recent.putAll(counts);
        }
    }

    /** Call before the report is taken. */
    void beginWrite(long minIndex) {
        state = state.recentIndex >= minIndex
                ? new State(minIndex, state.recentIndex, state.recent)
                : State.empty(minIndex);
    }

    /**
     * The counts of this write replace those of the one before, which must come from a copy from now on.
     *
     * @param gains whether this node has more credit or a higher threshold. The others have not left room for that before this index
     */
    void onWritten(long index, Map<Long, Long> counts, boolean gains) {
        // A cluster that was formed anew has lower indexes.
        state = new State(gains ? index : Math.min(index, latestIndex()), index, new ConcurrentHashMap<>(counts));
    }
}
