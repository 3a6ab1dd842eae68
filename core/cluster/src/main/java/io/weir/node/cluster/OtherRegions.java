package io.weir.node.cluster;

/**
 * The number of nodes that a region which has started alone assumes in the others, so that it takes only a part of each limit. Not
 * thread-safe.
 */
public final class OtherRegions {
    /** The core nodes of two regions. */
    private static final int LEAST = 2;

    /** The number of members when other regions were last among them. */
    private int known;

    /** Call it with each new view. The result is 0 unless {@link Members#isRegionAlone}. */
    public int absentNodes(Members view) {
        if (view.isRegionAlone()) {
            return Math.max(LEAST, known - view.count());
        }
        if (view.knowsEdges() && !view.cores().stream().allMatch(view::isNear)) {
            known = view.count();
        }
        return 0;
    }
}
