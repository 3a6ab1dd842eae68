package io.weir.node.limits.decide.sim;

/**
 * Regions in a row. Round trips grow with the distance, from {@code nearest} to {@code farthest} nanoseconds, and vary by a tenth.
 *
 * @param loss the part of the messages between regions that get lost
 * @param scoped whether the limit has {@code scope: region}
 */
record Regions(int count, long nearest, long farthest, double loss, boolean scoped) {
    static final Regions NONE = new Regions(1, 0, 0, 0, false);

    long roundTrip(SimNode one, SimNode other) {
        int distance = Math.abs(one.region - other.region);
        return distance == 0 ? 0 : nearest + (farthest - nearest) * (distance - 1) / (count - 2);
    }
}
