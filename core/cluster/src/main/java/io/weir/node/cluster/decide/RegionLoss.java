package io.weir.node.cluster.decide;

/** What the loss of a region means for requests that need the log. */
public final class RegionLoss {
    /** With regions, they wait this much longer: until the others have noticed the loss, and have a leader again. */
    public static final long ELECTION_NANOS = 8_000_000_000L;

    /** Until a core node that has lost its link again while it joined has started alone, and serves its edge nodes. */
    public static final long REJOIN_NANOS = 20_000_000_000L;

    private RegionLoss() {}
}
