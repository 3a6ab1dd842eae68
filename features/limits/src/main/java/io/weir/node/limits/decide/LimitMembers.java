package io.weir.node.limits.decide;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The members as one node sees them.
 *
 * @param all in any status; shares are sized by them
 * @param joined those that are no longer joining and may hold leases
 * @param serving those that are up or leaving
 * @param edges those without a vote
 * @param neighbours those in this node's zone, if it has one
 * @param ended those that were downed because their process is gone
 * @param departing whether this node is leaving or down
 * @param regional whether they are those of one region, where only the {@link RegionOwner} has a vote
 */
public record LimitMembers(
        Set<String> all,
        Set<String> joined,
        Set<String> serving,
        Set<String> edges,
        Set<String> neighbours,
        Set<String> ended,
        boolean departing,
        boolean regional) {

    static final LimitMembers NONE =
            new LimitMembers(Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), false, false);

    /** The core nodes that are no longer joining. */
    Set<String> cores() {
        return joined.stream().filter(member -> !edges.contains(member)).collect(Collectors.toSet());
    }

    /**
     * For a region that has started while cut off. Core nodes that never reply stand for the others, so that this node finds no
     * majority, and its region takes only a part of each limit.
     */
    public LimitMembers withAbsentCores(int absent) {
        return new LimitMembers(
                with(all, absent), with(joined, absent), serving, edges, neighbours, ended, departing, regional);
    }

    private static Set<String> with(Set<String> members, int absent) {
        Set<String> more = new TreeSet<>(members);
        for (int i = 1; i <= absent; i++) {
            more.add("absent-" + i);
        }
        return more;
    }
}
