package io.weir.node.auth.signature.decide;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The marks of single-use signed requests that this node has seen. It votes "first" only once per mark; with a majority
 * vote that makes replay detection exact across the cluster (see {@link ReplayVote}). Not thread-safe.
 */
public final class ReplayCache {
    private static final long SLICE_SECONDS = 16;

    private final Map<Mark, Boolean> marks = new HashMap<>();
    private final TreeMap<Long, List<Mark>> byEnd = new TreeMap<>();
    private final int max;
    private long begunSeconds;
    private long forgotten = Long.MIN_VALUE;

    /** A node's vote on a mark. */
    public enum Vote {
        FIRST,
        AGAIN,
        /** The request may predate this node's records. */
        ABSTAINS,
        /** The store is full, or marks of that age have been dropped. */
        FULL
    }

    private record Mark(long high, long low) {}

    /**
     * @param begunSeconds when recording starts, in Unix time
     * @param max the capacity
     */
    public ReplayCache(long begunSeconds, int max) {
        this.begunSeconds = begunSeconds;
        this.max = max;
    }

    /** Moves the start of recording to now (Unix seconds), since other nodes did not query this one earlier. */
    public void begin(long nowSeconds) {
        begunSeconds = Math.max(begunSeconds, nowSeconds);
    }

    /**
     * Records the mark and votes.
     *
     * @param createdSeconds the request's creation time, on a clock up to {@code latestSeconds} ahead
     * @param untilSeconds how long it must be retained
     */
    public Vote vote(long high, long low, long createdSeconds, long latestSeconds, long untilSeconds) {
        Mark mark = new Mark(high, low);
        if (marks.containsKey(mark)) {
            return Vote.AGAIN;
        }
        // The request may have been admitted as early as created - latest, before this node began recording.
        if (createdSeconds - latestSeconds <= begunSeconds) {
            return Vote.ABSTAINS;
        }
        if (marks.size() >= max || untilSeconds / SLICE_SECONDS < forgotten) {
            return Vote.FULL;
        }
        marks.put(mark, true);
        byEnd.computeIfAbsent(untilSeconds / SLICE_SECONDS, _ -> new ArrayList<>())
                .add(mark);
        return Vote.FIRST;
    }

    /** Drops marks too old to be accepted by this clock; another node's may lag. Call every few seconds. */
    public void forget(long nowSeconds) {
        forgotten = Math.max(forgotten, nowSeconds / SLICE_SECONDS);
        while (!byEnd.isEmpty() && byEnd.firstKey() < nowSeconds / SLICE_SECONDS) {
            byEnd.pollFirstEntry().getValue().forEach(marks::remove);
        }
    }

    public int size() {
        return marks.size();
    }

    /**
     * Tallies the nodes' votes on one replay mark. It is new if a majority of all members vote "first" and none has seen
     * it. A node votes "first" only once and majorities overlap, so a mark cannot be new twice. It is also new if all
     * replied, none has seen it and all that did not abstain voted "first"; otherwise a two-node cluster with a new node
     * would reject everything. Not thread-safe.
     */
    public static final class ReplayVote {
        private final int members;
        private int awaited;
        private int first;
        private int again;
        private int abstained;

        public enum Result {
            OPEN,
            NEW,
            SEEN,
            /** Too few nodes voted. */
            UNDECIDED
        }

        /**
         * @param members the cluster size
         * @param asked the number that can reply
         */
        public ReplayVote(int members, int asked) {
            this.members = members;
            this.awaited = asked;
        }

        public void take(Vote vote) {
            awaited--;
            first += vote == Vote.FIRST ? 1 : 0;
            again += vote == Vote.AGAIN ? 1 : 0;
            abstained += vote == Vote.ABSTAINS ? 1 : 0;
        }

        /** Waits for all reachable nodes, because the early voters may be gone by the next vote. */
        public Result result() {
            if (again > 0) {
                return Result.SEEN;
            }
            return awaited > 0 ? Result.OPEN : finalResult();
        }

        /** The result once waiting has ended. */
        public Result finalResult() {
            if (again > 0) {
                return Result.SEEN;
            }
            boolean allHeard = first > 0 && first + abstained == members;
            return first > members / 2 || allHeard ? Result.NEW : Result.UNDECIDED;
        }
    }
}
