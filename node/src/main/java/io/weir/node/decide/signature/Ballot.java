package io.weir.node.decide.signature;

import io.weir.node.decide.signature.SeenMarks.Vote;

/**
 * Tallies the nodes' votes on one replay mark. It is new if a majority of all members vote "first" and none has seen
 * it. A node votes "first" only once and majorities overlap, so a mark cannot be new twice. It is also new if all
 * replied, none has seen it and all that did not abstain voted "first"; otherwise a two-node cluster with a new node
 * would reject everything. Not thread-safe.
 */
public final class Ballot {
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
    public Ballot(int members, int asked) {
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
        return awaited > 0 ? Result.OPEN : atLast();
    }

    /** The result once waiting has ended. */
    public Result atLast() {
        if (again > 0) {
            return Result.SEEN;
        }
        boolean allHeard = first > 0 && first + abstained == members;
        return first > members / 2 || allHeard ? Result.NEW : Result.UNDECIDED;
    }
}
