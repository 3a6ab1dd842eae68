package io.weir.node.cluster.decide;

/** What the loss of a region means for requests that need the log. */
public final class RegionLoss {
    /** With regions, they wait this much longer: until the others have noticed the loss, and have a leader again. */
    public static final long ELECTION_NANOS = 8_000_000_000L;

    private RegionLoss() {}
}
